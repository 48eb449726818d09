package dev.quorumgate.metrics.sum;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.quorumgate.common.text.Reason;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.proto.client.Metric;

/**
 * Decodes and adds metric values with range checks. A total persists until it is deleted, so a value that would corrupt
 * it is rejected.
 */
final class CheckedArithmetic {
    /** The exclusive limit for counts. A double represents every integer below it exactly. */
    static final double COUNT_MAX = 0x1p53;

    private CheckedArithmetic() {}

    static double requireFinite(double total) throws NotAddableException {
        if (!Double.isFinite(total)) {
            throw new NotAddableException(Reason.of("the total would be %s from now on", total));
        }
        return total;
    }

    /**
     * Rejects an addition to a total so large that rounding would lose the pushed value, or change it by more than 1%.
     */
    static void requirePrecision(double stored, double pushed) throws NotAddableException {
        double total = stored + pushed;
        if (Math.abs(stored) >= COUNT_MAX && Math.abs(total - stored - pushed) > Math.abs(pushed) / 100) {
            throw new NotAddableException(Reason.of(
                    "the total %s has too few digits to grow by %s; delete the series to start again",
                    formatNumber(stored), formatNumber(pushed)));
        }
    }

    /** Decodes all fields of the cursor's current metric except its labels. */
    static Metric decodeValue(MetricCursor metric) throws NotAddableException {
        try {
            return Metric.parser()
                    .parseFrom(metric.bytes(), metric.valueStart(), metric.metricEnd() - metric.valueStart());
        } catch (InvalidProtocolBufferException e) {
            throw new NotAddableException(Reason.of("its value is not valid protobuf"));
        }
    }

    /** Decodes the numeric value of a gauge or untyped metric. */
    static double decodeNumber(MetricCursor metric) throws NotAddableException {
        Metric value = decodeValue(metric);
        return value.hasGauge()
                ? value.getGauge().getValue()
                : value.getUntyped().getValue();
    }

    static double addCounts(double stored, double pushed) throws NotAddableException {
        if (!(stored >= 0 && pushed >= 0 && stored + pushed < COUNT_MAX)) {
            throw new NotAddableException(Reason.of("a count would not be between 0 and 2^53"));
        }
        return stored + pushed;
    }

    static String formatNumber(double number) {
        if (number == Double.POSITIVE_INFINITY) {
            return "+Inf";
        }
        return number == (double) (long) number ? Long.toString((long) number) : Double.toString(number);
    }

    /**
     * Returns the float count if it is positive, or else the integer count. The Prometheus client model has both fields
     * for each count.
     */
    static double selectCount(double floatCount, long integerCount) {
        return floatCount > 0 ? floatCount : (double) integerCount;
    }
}
