package dev.quorumgate.cluster.log;

/** The command is not in the log and will not be. It is safe to send it again. The message has the reason, for people. */
public class NotAppendedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public NotAppendedException(String message) {
        super(message);
    }
}
