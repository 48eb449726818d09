package dev.quorumgate.cluster.model;

/** Another membership change is in progress, or has happened meanwhile: check the members again. */
public final class ChangeUnderWayException extends NodeException {
    private static final long serialVersionUID = 1;

    public ChangeUnderWayException(String message) {
        super(message);
    }
}
