package dev.quorumgate.cluster.log;

/**
 * Thrown if it is unknown whether a command is, or will be, in the Raft log. The message gives a human-readable reason.
 */
public final class OutcomeUnknownException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public OutcomeUnknownException(String message) {
        super(message);
    }
}
