package dev.quorumgate.cluster.model;

/** Thrown if an operation requires the leader, and this node is not, or is no longer, the leader. */
public final class NotLeaderException extends NodeException {
    private static final long serialVersionUID = 1;

    public NotLeaderException(String message) {
        super(message);
    }
}
