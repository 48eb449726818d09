package dev.quorumgate.metrics.sum;

import dev.quorumgate.common.text.Utf16;

/** Thrown if a push cannot be added to the stored totals. The message is returned to the client. */
public final class NotAddableException extends Exception {
    private static final long serialVersionUID = 1L;

    private static final int SHOWN_MAX = 300;

    private final boolean isTooLarge;

    public NotAddableException(String reason) {
        this(reason, false);
    }

    NotAddableException(String reason, boolean isTooLarge) {
        super(reason, null, false, false);
        this.isTooLarge = isTooLarge;
    }

    /** Returns the error message prefix that names a metric or series. */
    static String messagePrefix(String metric) {
        return "cannot add up " + Utf16.truncate(metric, SHOWN_MAX) + ": ";
    }

    /** Returns a new exception whose message also names the affected metric or series. */
    public NotAddableException withMetricName(String metric) {
        return new NotAddableException(messagePrefix(metric) + getMessage());
    }

    public boolean isTooLarge() {
        return isTooLarge;
    }
}
