package dev.quorumgate.cluster.log;

/**
 * Thrown if a command is not in the Raft log and never will be, so a retry is safe. The message gives a human-readable
 * reason.
 */
public class NotAppendedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public NotAppendedException(String message) {
        super(message);
    }
}
