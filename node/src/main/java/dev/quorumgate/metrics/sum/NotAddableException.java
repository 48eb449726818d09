package dev.quorumgate.metrics.sum;

/** A push cannot be added to the stored values. The message is for the client. */
public final class NotAddableException extends Exception {
    private static final long serialVersionUID = 1L;

    private final boolean isTooLarge;

    NotAddableException(String reason) {
        this(reason, false);
    }

    NotAddableException(String reason, boolean isTooLarge) {
        super(reason, null, false, false);
        this.isTooLarge = isTooLarge;
    }

    public boolean isTooLarge() {
        return isTooLarge;
    }
}
