package dev.quorumgate.cluster.log;

/**
 * Thrown if a command exceeds the maximum log entry size, so a retry cannot succeed. The human-readable message
 * includes the sizes.
 */
public final class CommandTooLargeException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public CommandTooLargeException(String message) {
        super(message);
    }
}
