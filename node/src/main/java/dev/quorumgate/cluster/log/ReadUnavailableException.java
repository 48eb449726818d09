package dev.quorumgate.cluster.log;

/**
 * Thrown if no quorum confirms in time that this node's state is current. The message gives a human-readable reason.
 */
public final class ReadUnavailableException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public ReadUnavailableException(String message) {
        super(message);
    }
}
