package dev.quorumgate.cluster.log;

/** The command may be in the log, now or later, which is not known yet. The message has the reason, for people. */
public final class OutcomeUnknownException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public OutcomeUnknownException(String message) {
        super(message);
    }
}
