package dev.quorumgate.metrics.sum;

import dev.quorumgate.common.text.Utf16;

/** A push cannot be added to the stored values. The message is for the client. */
public final class NotAddableException extends Exception {
    private static final long serialVersionUID = 1L;

    private static final int SHOWN_MAX = 300;

    private final boolean isTooLarge;

    NotAddableException(String reason) {
        this(reason, false);
    }

    NotAddableException(String reason, boolean isTooLarge) {
        super(reason, null, false, false);
        this.isTooLarge = isTooLarge;
    }

    /** Returns the beginning of the message for a metric or a series. */
    static String subject(String metric) {
        return "cannot add up " + Utf16.cut(metric, SHOWN_MAX) + ": ";
    }

    /** Returns the same refusal with the metric or the series that it concerns. */
    public NotAddableException about(String metric) {
        return new NotAddableException(subject(metric) + getMessage());
    }

    public boolean isTooLarge() {
        return isTooLarge;
    }
}
