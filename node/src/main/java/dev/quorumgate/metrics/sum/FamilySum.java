package dev.quorumgate.metrics.sum;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.quorumgate.common.text.Utf16;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.proto.client.Metric;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;

/** Merges the sorted series of a pushed family into those of the stored one. Series that were not pushed are copied without decoding. */
final class FamilySum {
    /** Each push copies its families. Above this size, a family gets no new series; the existing ones may grow to twice as much. */
    private static final int BYTES_MAX = 1 << 20;

    private static final int SHOWN_MAX = 300;

    // The work of a sum. It decides which pushes are refused, so it belongs to the format of the log.
    private static final int FAMILY_STEPS = 10;
    private static final int COPIED_BYTES_PER_STEP = 64;
    private static final int SERIES_STEPS = 10;
    private static final int DECODED_BYTES_PER_STEP = 2;

    private FamilySum() {}

    static MetricFamily of(
            Optional<MetricFamily> before,
            MetricFamily pushed,
            Aggregation aggregation,
            long timeNanos,
            LongConsumer work)
            throws NotAddableException {
        MetricFamily stored = before.orElseGet(() -> new MetricFamily.Builder().build(pushed.metadata()));
        work.accept(FAMILY_STEPS + stored.metricCount() + stored.metrics().length / COPIED_BYTES_PER_STEP);
        MetricType storedType = aggregation.isCounter(stored) ? MetricType.COUNTER : stored.type();
        if (!storedType.fits(pushed.type())) {
            throw new NotAddableException(
                    subject(pushed.name()) + "it is pushed as " + pushed.type().word() + " and stored as "
                            + storedType.word() + "; use another name, or delete the group to start again");
        }
        MetricType type = pushed.type() == MetricType.UNTYPED ? storedType : pushed.type();
        MetricFamily added = pushed.as(type);
        MetricFamily total = type == MetricType.COUNTER ? KnownCounters.add(stored, added) : null;
        if (total == null) {
            total = merge(
                    stored.as(type), added, new SeriesSum(type, aggregation.modeOf(pushed.name()), timeNanos), work);
        }
        int limit = total.metricCount() > stored.metricCount() ? BYTES_MAX : 2 * BYTES_MAX;
        if (total.metrics().length > limit) {
            throw new NotAddableException(
                    subject(pushed.name()) + "its " + total.metricCount() + " series would take "
                            + total.metrics().length + " bytes, and the limit is " + limit
                            + "; use fewer label values, or spread them over several groups",
                    true);
        }
        return total;
    }

    private static MetricFamily merge(MetricFamily stored, MetricFamily pushed, SeriesSum sum, LongConsumer work)
            throws NotAddableException {
        MetricFamily.Builder total = new MetricFamily.Builder();
        MetricCursor old = stored.cursor();
        boolean hasOld = old.nextMetric();
        for (MetricCursor added = pushed.cursor(); added.nextMetric(); ) {
            while (hasOld && !old.hasLabelsOf(added) && old.compareLabels(added) < 0) {
                total.add(old);
                hasOld = old.nextMetric();
            }
            boolean isKnown = hasOld && old.hasLabelsOf(added);
            work.accept(SERIES_STEPS + (valueBytes(added) + (isKnown ? valueBytes(old) : 0)) / DECODED_BYTES_PER_STEP);
            List<Label> labels = added.labels();
            try {
                requireNoClearMode(labels);
                total.add(
                        labels,
                        sum.add(isKnown ? Optional.of(value(old)) : Optional.empty(), value(added))
                                .toByteArray());
            } catch (NotAddableException e) {
                throw new NotAddableException(subject(pushed.name() + Label.format(labels)) + e.getMessage());
            }
            if (isKnown) {
                hasOld = old.nextMetric();
            }
        }
        for (; hasOld; hasOld = old.nextMetric()) {
            total.add(old);
        }
        return total.build(pushed.metadata());
    }

    /** Clients of Gravel Gateway choose the aggregation with this label. Ignoring it would give them wrong totals. */
    private static void requireNoClearMode(List<Label> labels) throws NotAddableException {
        for (Label label : labels) {
            if (label.name().equals("clearmode")) {
                throw new NotAddableException(
                        "the label clearmode is not supported; remove it, and set 'gauges' in the rule, as docs/aggregation.md shows");
            }
        }
    }

    private static Metric value(MetricCursor metric) throws NotAddableException {
        try {
            return Metric.parser().parseFrom(metric.bytes(), metric.valueStart(), valueBytes(metric));
        } catch (InvalidProtocolBufferException e) {
            throw new NotAddableException("its value is not valid protobuf");
        }
    }

    private static int valueBytes(MetricCursor metric) {
        return metric.metricEnd() - metric.valueStart();
    }

    private static String subject(String metric) {
        return "cannot add up " + Utf16.cut(metric, SHOWN_MAX) + ": ";
    }
}
