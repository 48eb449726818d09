package dev.quorumgate.state.select;

/** Thrown when a selector's pattern is malformed or too large. The message names the pattern and the reason. */
public final class InvalidSelectorException extends Exception {
    private static final long serialVersionUID = 1L;

    InvalidSelectorException(String message) {
        super(message);
    }
}
