package dev.quorumgate.metrics.sum;

import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.MetricType;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/**
 * Adds a push to existing counters, the typical case, by updating a copy of the stored bytes without decoding them.
 * This saves about 8 µs (4% of the push) for ten counters, and about 90 µs for a hundred.
 *
 * <p>Unlike the general path, the fast path charges no work units per series. The set of cases that it handles is
 * therefore part of the log format.
 */
final class CounterFastPath {
    private static final VarHandle DOUBLES =
            MethodHandles.byteArrayViewVarHandle(double[].class, ByteOrder.LITTLE_ENDIAN);

    private static final byte VALUE_TAG = (1 << 3) | 1;
    private static final byte CREATED_TAG = (3 << 3) | 2;

    /** The bytes that precede a counter's value: the counter's tag and length, and the value's tag. */
    private static final int HEAD_BYTES = 3;

    private CounterFastPath() {}

    /**
     * Returns the new totals, or null if the push needs the general path because it has a new series, an exemplar, or a
     * value that requires validation.
     */
    static @Nullable MetricFamily tryAdd(MetricFamily stored, MetricFamily pushed, Increment.Origin origin) {
        double totalMax =
                origin == Increment.Origin.LEGACY_PUSH ? Double.POSITIVE_INFINITY : CheckedArithmetic.COUNT_MAX;
        byte[] totals = stored.metrics().clone();
        MetricCursor storedCursor = new MetricCursor(totals);
        for (MetricCursor pushedCursor = pushed.cursor(); pushedCursor.nextMetric(); ) {
            if (!advanceToSeries(pushedCursor, storedCursor)
                    || !isSimpleCounter(storedCursor)
                    || !isSimpleCounter(pushedCursor)) {
                return null;
            }
            double total = readCounterValue(storedCursor) + readCounterValue(pushedCursor);
            if (readCounterValue(pushedCursor) < 0 || !(Math.abs(total) < totalMax)) {
                return null;
            }
            DOUBLES.set(totals, storedCursor.valueStart() + HEAD_BYTES, total);
        }
        return MetricFamily.ofCanonical(pushed.metadata(), totals);
    }

    /**
     * Advances {@code stored} to the next series with the labels of {@code wanted}. Returns false if there is no such
     * series.
     */
    static boolean advanceToSeries(MetricCursor wanted, MetricCursor stored) {
        while (stored.nextMetric()) {
            if (stored.hasSameLabels(wanted)) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether the metric is a counter with only a value and, optionally, a creation time. */
    private static boolean isSimpleCounter(MetricCursor metric) {
        byte[] bytes = metric.bytes();
        int start = metric.valueStart();
        int valueEnd = start + HEAD_BYTES + Double.BYTES;
        return valueEnd <= metric.metricEnd()
                && isLastField(metric, start, MetricType.COUNTER.valueTag())
                && bytes[start + 2] == VALUE_TAG
                && (valueEnd == metric.metricEnd() || isLastField(metric, valueEnd, CREATED_TAG));
    }

    private static boolean isLastField(MetricCursor metric, int offset, byte tag) {
        int length = metric.metricEnd() - offset - 2;
        return length >= 0 && metric.bytes()[offset] == tag && metric.bytes()[offset + 1] == length;
    }

    private static double readCounterValue(MetricCursor metric) {
        return (double) DOUBLES.get(metric.bytes(), metric.valueStart() + HEAD_BYTES);
    }
}
