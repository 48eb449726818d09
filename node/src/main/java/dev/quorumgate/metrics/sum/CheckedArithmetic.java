package dev.quorumgate.metrics.sum;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.proto.client.Metric;

/** Adds numbers. A total lasts until it is deleted, so a value that would spoil it is refused. */
final class CheckedArithmetic {
    /** Below this, a double has each whole number. */
    static final double COUNT_MAX = 0x1p53;

    private CheckedArithmetic() {}

    static double finite(double total) throws NotAddableException {
        if (!Double.isFinite(total)) {
            throw new NotAddableException("the total would be " + total + " from now on");
        }
        return total;
    }

    /** Refuses a sum that is so large that the pushed value is lost in it, or is off by more than a percent. */
    static void requireEffect(double stored, double pushed) throws NotAddableException {
        double total = stored + pushed;
        if (Math.abs(stored) >= COUNT_MAX && Math.abs(total - stored - pushed) > Math.abs(pushed) / 100) {
            throw new NotAddableException("the total " + shown(stored) + " has too few digits to grow by "
                    + shown(pushed) + "; delete the series to start again");
        }
    }

    /** Returns the fields of the current metric of a cursor, except its labels. */
    static Metric value(MetricCursor metric) throws NotAddableException {
        try {
            return Metric.parser()
                    .parseFrom(metric.bytes(), metric.valueStart(), metric.metricEnd() - metric.valueStart());
        } catch (InvalidProtocolBufferException e) {
            throw new NotAddableException("its value is not valid protobuf");
        }
    }

    /** Returns the value of a gauge or of an untyped metric. */
    static double number(MetricCursor metric) throws NotAddableException {
        Metric value = value(metric);
        return value.hasGauge()
                ? value.getGauge().getValue()
                : value.getUntyped().getValue();
    }

    static double addCounts(double stored, double pushed) throws NotAddableException {
        if (!(stored >= 0 && pushed >= 0 && stored + pushed < COUNT_MAX)) {
            throw new NotAddableException("a count would not be between 0 and 2^53");
        }
        return stored + pushed;
    }

    static String shown(double number) {
        if (number == Double.POSITIVE_INFINITY) {
            return "+Inf";
        }
        return number == (double) (long) number ? Long.toString((long) number) : Double.toString(number);
    }

    /** The client model has two fields for each count. */
    static double count(double fractional, long whole) {
        return fractional > 0 ? fractional : (double) whole;
    }
}
