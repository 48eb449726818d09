package dev.quorumgate.cluster.model;

/** Another membership change is in progress, or has happened meanwhile: check the members again. */
public final class ChangeInProgressException extends NodeException {
    private static final long serialVersionUID = 1;

    public ChangeInProgressException(String message) {
        super(message);
    }
}
