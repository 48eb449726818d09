package dev.quorumgate.metrics.sum;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.ReasonParts;
import java.util.List;

/** Thrown if a push cannot be added to the stored totals. The message is returned to the client. */
public final class NotAddableException extends Exception {
    private static final long serialVersionUID = 1L;

    private static final int SHOWN_MAX = 300;

    private final transient Reason reason;
    private final boolean isTooLarge;

    public NotAddableException(Reason reason) {
        this(reason, false);
    }

    NotAddableException(Reason reason, boolean isTooLarge) {
        super(null, null, false, false);
        this.reason = reason;
        this.isTooLarge = isTooLarge;
    }

    /** Returns the error message prefix that names a metric. */
    static Reason messagePrefix(String metric) {
        return prefixFor(ReasonParts.metric(metric));
    }

    private static Reason prefixFor(Reason subject) {
        return Reason.of("cannot add up %s: ", subject.truncate(SHOWN_MAX));
    }

    /** Returns a new exception whose message also names the affected metric. */
    NotAddableException withMetricName(String metric) {
        return new NotAddableException(Reason.of("%s%s", messagePrefix(metric), reason));
    }

    /** Returns a new exception whose message also names the affected series. */
    public NotAddableException withSeries(String metric, List<Label> labels) {
        Reason series = Reason.of("%s%s", ReasonParts.metric(metric), ReasonParts.labels(labels));
        return new NotAddableException(Reason.of("%s%s", prefixFor(series), reason));
    }

    public Reason reason() {
        return reason;
    }

    @Override
    public String getMessage() {
        return reason.text();
    }

    public boolean isTooLarge() {
        return isTooLarge;
    }
}
