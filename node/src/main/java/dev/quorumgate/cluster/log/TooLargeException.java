package dev.quorumgate.cluster.log;

/** The command is larger than a log entry may be. It is useless to send it again. The message has the sizes, for people. */
public final class TooLargeException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public TooLargeException(String message) {
        super(message);
    }
}
