package dev.quorumgate.cluster.log;

/**
 * The command is not in the log and will not be, because it would store data while the disks of too many members are nearly full.
 * The message names these members, for people.
 */
public final class StoreFullException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public StoreFullException(String message) {
        super(message);
    }
}
