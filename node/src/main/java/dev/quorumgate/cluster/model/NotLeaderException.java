package dev.quorumgate.cluster.model;

/** Only the leader can do this, and this node does not lead (any more). */
public final class NotLeaderException extends NodeException {
    private static final long serialVersionUID = 1;

    public NotLeaderException(String message) {
        super(message);
    }
}
