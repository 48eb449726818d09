package dev.quorumgate.cluster.model;

/**
 * Thrown if another membership change is in progress or has completed concurrently. The caller should check the
 * membership again.
 */
public final class ChangeInProgressException extends NodeException {
    private static final long serialVersionUID = 1;

    public ChangeInProgressException(String message) {
        super(message);
    }
}
