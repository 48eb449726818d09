package dev.quorumgate.cluster.log;

/**
 * Thrown if a command that would store data is rejected because members are low on disk space or memory. The command
 * never reaches the Raft log. The human-readable message names the members.
 */
public final class StoreFullException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public StoreFullException(String message) {
        super(message);
    }
}
