package dev.quorumgate.state.select;

/** Thrown when matching a selector would take too long. The message gives the cause and a remedy. */
public final class SelectorTooExpensiveException extends Exception {
    private static final long serialVersionUID = 1L;

    SelectorTooExpensiveException(String message) {
        super(message);
    }
}
