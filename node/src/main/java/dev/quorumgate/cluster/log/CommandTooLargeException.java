package dev.quorumgate.cluster.log;

/** The command is larger than a log entry may be. It is useless to send it again. The message has the sizes, for people. */
public final class CommandTooLargeException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public CommandTooLargeException(String message) {
        super(message);
    }
}
