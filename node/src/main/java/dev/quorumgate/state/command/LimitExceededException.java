package dev.quorumgate.state.command;

/**
 * Thrown if a push exceeds one of the receiving node's limits. The message names the actual size, the limit and its
 * flag.
 */
public final class LimitExceededException extends Exception {
    private static final long serialVersionUID = 1L;

    LimitExceededException(String message) {
        super(message);
    }
}
