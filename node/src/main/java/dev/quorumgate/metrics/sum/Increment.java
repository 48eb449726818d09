package dev.quorumgate.metrics.sum;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.proto.client.Metric;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;

/**
 * A pushed metric family that is to be added to the stored totals.
 *
 * @param family the pushed series; adjacent series with equal labels are added to the same total
 * @param isGaugeByRule true if the aggregation rule lists the family under {@code gauges}
 */
public record Increment(MetricFamily family, GaugeMode mode, boolean isGaugeByRule) {
    // The cost of an addition, in work units. It determines which pushes are rejected, so it is part of the log format.
    private static final int FAMILY_STEPS = 10;
    private static final int COPIED_BYTES_PER_STEP = 64;
    private static final int SERIES_STEPS = 10;
    private static final int DECODED_BYTES_PER_STEP = 2;

    /** The source of an increment's values, which affects how they are added. */
    public enum Origin {
        PUSH,
        /**
         * An OTLP export. The total limits its number of native buckets, because each process with few observations
         * sends the highest resolution.
         */
        EXPORT,
        /** An OTLP last-value metric, whose value predates the exporting process. It replaces the stored value. */
        LEVEL,
        /** A push in a format 6 log entry, which {@link LegacySums} applies. */
        LEGACY_PUSH,
        /**
         * Existing totals that are imported or moved from another group. They keep their creation times, and do not
         * replace the last value of a gauge.
         */
        TOTALS
    }

    /** Creates the increment for a family, leaving its labels unchanged. */
    public static Increment of(MetricFamily family, Aggregation aggregation) {
        Optional<String> key = aggregation.findGaugeKey(family.name());
        // A pattern such as process_* is not meant for the counters among its metrics.
        boolean isGauge = key.filter(gaugeKey ->
                        !Aggregation.isPattern(gaugeKey) || !family.name().endsWith("_total"))
                .isPresent();
        return new Increment(family, aggregation.gaugeModeOf(key), isGauge);
    }

    /**
     * Adds this increment to a stored family, and returns the new totals. Stored series that were not pushed are copied
     * without decoding.
     *
     * @param timeNanos the creation time for new series
     * @param work called before each operation with its cost, in work units of about 0.1 µs; may throw to abort
     */
    public MetricFamily addTo(
            MetricFamily stored,
            Origin origin,
            long timeNanos,
            Optional<BucketMergePolicy> mergePolicy,
            LongConsumer work)
            throws NotAddableException {
        work.accept(FAMILY_STEPS + stored.metricCount() + stored.byteCount() / COPIED_BYTES_PER_STEP);
        MetricType storedType = isCounter(stored) ? MetricType.COUNTER : stored.type();
        if (!storedType.isCompatibleWith(family.type())) {
            throw new NotAddableException(Reason.of(
                    "%sit is pushed as %s and stored as %s; use another name, or delete the metric to start again",
                    NotAddableException.messagePrefix(family.name()),
                    Reason.ofPublic(family.type().lowerCaseName()),
                    Reason.ofPublic(storedType.lowerCaseName())));
        }
        MetricType type = family.type() == MetricType.UNTYPED ? storedType : family.type();
        MetricFamily added = family.withType(type);
        MetricFamily total = type == MetricType.COUNTER && origin != Origin.LEVEL
                ? CounterFastPath.tryAdd(stored, added, origin)
                : null;
        return total != null
                ? total
                : mergeSeries(
                        stored.withType(type), added, new SeriesSum(type, mode, origin, timeNanos, mergePolicy), work);
    }

    /** Returns whether stored series that are missing from this increment must be removed. */
    public boolean replacesAllSeries(MetricFamily stored) {
        return mode.removesMissingSeries() && !GaugeMode.isIgnoredFor(family.type()) && !isCounter(stored);
    }

    /** Returns whether pushed values are added to this stored family, instead of replacing its values. */
    public static boolean isSummed(MetricFamily stored, Aggregation aggregation) {
        Increment increment = of(stored, aggregation);
        return increment.mode.isSum() || GaugeMode.isIgnoredFor(stored.type()) || increment.isCounter(stored);
    }

    /**
     * Returns whether a stored family is a counter. An untyped family is a counter if its name ends with
     * {@code _total}, unless the rule lists it as a gauge.
     */
    private boolean isCounter(MetricFamily stored) {
        return stored.type() == MetricType.COUNTER
                || (stored.type() == MetricType.UNTYPED && stored.name().endsWith("_total") && !isGaugeByRule);
    }

    private static MetricFamily mergeSeries(MetricFamily stored, MetricFamily pushed, SeriesSum sum, LongConsumer work)
            throws NotAddableException {
        MetricFamily.Builder totals = new MetricFamily.Builder();
        MetricCursor storedCursor = stored.cursor();
        MetricCursor pushedCursor = pushed.cursor();
        MetricCursor currentSeries = new MetricCursor();
        boolean hasStored = storedCursor.nextMetric();
        boolean hasPushed = pushedCursor.nextMetric();
        while (hasPushed) {
            while (hasStored
                    && !storedCursor.hasSameLabels(pushedCursor)
                    && storedCursor.compareLabels(pushedCursor) < 0) {
                totals.add(storedCursor);
                hasStored = storedCursor.nextMetric();
            }
            currentSeries.moveTo(pushedCursor);
            List<Label> labels = pushedCursor.labels();
            try {
                requireNoClearMode(labels);
                Optional<Metric> total = Optional.empty();
                if (hasStored && storedCursor.hasSameLabels(pushedCursor)) {
                    total = Optional.of(CheckedArithmetic.decodeValue(storedCursor));
                    hasStored = storedCursor.nextMetric();
                }
                for (; hasPushed && pushedCursor.hasSameLabels(currentSeries); hasPushed = pushedCursor.nextMetric()) {
                    int bytes = pushedCursor.metricEnd()
                            - pushedCursor.valueStart()
                            + total.map(Metric::getSerializedSize).orElse(0);
                    work.accept(SERIES_STEPS + bytes / DECODED_BYTES_PER_STEP);
                    total = Optional.of(sum.add(total, CheckedArithmetic.decodeValue(pushedCursor)));
                }
                totals.add(labels, total.orElseThrow().toByteArray());
            } catch (NotAddableException e) {
                throw e.withSeries(pushed.name(), labels);
            }
        }
        for (; hasStored; hasStored = storedCursor.nextMetric()) {
            totals.add(storedCursor);
        }
        return totals.build(pushed.metadata());
    }

    /**
     * Rejects the {@code clearmode} label. Gravel Gateway clients select the aggregation mode with this label, so
     * ignoring it would give them wrong totals.
     */
    private static void requireNoClearMode(List<Label> labels) throws NotAddableException {
        for (Label label : labels) {
            if (label.name().equals("clearmode")) {
                throw new NotAddableException(
                        Reason.of(
                                "the label clearmode is not supported; remove it, and set 'gauges' in the rule, as docs/aggregation.md shows"));
            }
        }
    }
}
