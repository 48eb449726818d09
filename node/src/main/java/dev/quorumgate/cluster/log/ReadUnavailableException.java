package dev.quorumgate.cluster.log;

/** No majority has confirmed in time that the view of this node is current. The message has the reason, for people. */
public final class ReadUnavailableException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public ReadUnavailableException(String message) {
        super(message);
    }
}
