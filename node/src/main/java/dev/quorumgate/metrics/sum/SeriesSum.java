package dev.quorumgate.metrics.sum;

import com.google.protobuf.Timestamp;
import dev.quorumgate.common.text.Reason;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.metrics.model.Warning;
import dev.quorumgate.proto.client.Counter;
import dev.quorumgate.proto.client.Histogram;
import dev.quorumgate.proto.client.Metric;
import dev.quorumgate.proto.client.Summary;
import java.time.Instant;
import java.util.Optional;

/**
 * Adds one pushed series to its total. The total has its own creation time, because Prometheus would interpret each
 * sender's different creation time as a reset.
 *
 * @param timeNanos the creation time for new totals
 */
record SeriesSum(
        MetricType type,
        GaugeMode mode,
        Increment.Origin origin,
        long timeNanos,
        Optional<BucketMergePolicy> mergePolicy) {
    /** The native bucket limit for OTLP totals: twice the OpenTelemetry SDK default. Part of the log format. */
    private static final int EXPORTED_BUCKETS_MAX = 320;

    Metric add(Optional<Metric> stored, Metric pushed) throws NotAddableException {
        if (stored.isPresent()
                && origin == Increment.Origin.TOTALS
                && mode.keepsLastValue()
                && !GaugeMode.isIgnoredFor(type)) {
            return stored.get();
        }
        if (origin == Increment.Origin.LEVEL && type.hasSumAndCount()) {
            return replaceDistribution(stored, pushed);
        }
        Metric.Builder total = Metric.newBuilder();
        switch (type) {
            case COUNTER -> total.setCounter(addCounter(stored.map(Metric::getCounter), pushed.getCounter()));
            case SUMMARY -> total.setSummary(addSummary(stored.map(Metric::getSummary), pushed.getSummary()));
            case HISTOGRAM -> total.setHistogram(addHistogram(stored.map(Metric::getHistogram), pushed.getHistogram()));
            case GAUGE_HISTOGRAM ->
                total.setHistogram(
                        mode.isSum()
                                ? addBuckets(stored.map(Metric::getHistogram), pushed.getHistogram())
                                        .build()
                                : pushed.getHistogram());
            case GAUGE ->
                total.getGaugeBuilder()
                        .setValue(combineGauge(
                                stored.map(old -> old.getGauge().getValue()),
                                pushed.getGauge().getValue()));
            case UNTYPED ->
                total.getUntypedBuilder()
                        .setValue(combineGauge(
                                stored.map(old -> old.getUntyped().getValue()),
                                pushed.getUntyped().getValue()));
        }
        return total.build();
    }

    /**
     * Returns the new value of a last-value summary or histogram. Like a last-value counter, it has no creation time.
     */
    private Metric replaceDistribution(Optional<Metric> stored, Metric pushed) throws NotAddableException {
        if (stored.filter(old -> CumulativeToDelta.hasHigherCount(old, pushed)).isPresent()) {
            mergePolicy.ifPresent(policy -> policy.warnings().accept(Warning.Kind.LEVEL_FELL));
        }
        return type == MetricType.SUMMARY
                ? Metric.newBuilder()
                        .setSummary(addSummary(Optional.empty(), pushed.getSummary())
                                .clearCreatedTimestamp())
                        .build()
                : Metric.newBuilder()
                        .setHistogram(addBuckets(Optional.empty(), pushed.getHistogram()))
                        .build();
    }

    private double combineGauge(Optional<Double> stored, double pushed) throws NotAddableException {
        double value = stored.isPresent() ? mode.combine(stored.get(), pushed) : pushed;
        if (mode.isSum()) {
            return stored.isPresent() ? checkedAdd(stored.get(), pushed) : CheckedArithmetic.requireFinite(value);
        }
        return Double.isNaN(value) ? Double.NaN : value; // CPUs may change the bits of other NaNs
    }

    private Counter.Builder addCounter(Optional<Counter> stored, Counter pushed) throws NotAddableException {
        if (pushed.getValue() < 0) {
            throw new NotAddableException(Reason.of("the value is negative, and a counter cannot go down"));
        }
        if (origin == Increment.Origin.LEVEL) {
            if (stored.filter(old -> old.getValue() > pushed.getValue()).isPresent()) {
                mergePolicy.ifPresent(policy -> policy.warnings().accept(Warning.Kind.LEVEL_FELL));
            }
            return pushed.toBuilder(); // with a creation time, its whole value would look like an increase
        }
        Counter.Builder total = stored.map(Counter::toBuilder)
                .orElseGet(() -> Counter.newBuilder()
                        .setCreatedTimestamp(
                                chooseCreationTime(pushed.hasCreatedTimestamp(), pushed.getCreatedTimestamp())));
        if (pushed.hasExemplar()) {
            total.setExemplar(pushed.getExemplar());
        }
        return total.setValue(checkedAdd(total.getValue(), pushed.getValue()));
    }

    /** Adds a summary's count and sum to the total. Quantiles cannot be aggregated, so they are dropped. */
    private Summary.Builder addSummary(Optional<Summary> stored, Summary pushed) throws NotAddableException {
        Summary.Builder total = stored.map(Summary::toBuilder)
                .orElseGet(() -> Summary.newBuilder()
                        .setCreatedTimestamp(
                                chooseCreationTime(pushed.hasCreatedTimestamp(), pushed.getCreatedTimestamp())));
        if (shouldValidate()) {
            DistributionCheck.validateSummary(pushed, total.getSampleSum());
        }
        return total.clearQuantile()
                .setSampleCount((long)
                        CheckedArithmetic.addCounts((double) total.getSampleCount(), (double) pushed.getSampleCount()))
                .setSampleSum(checkedAdd(total.getSampleSum(), pushed.getSampleSum()));
    }

    private Histogram.Builder addHistogram(Optional<Histogram> previous, Histogram pushed) throws NotAddableException {
        Optional<Histogram> stored = previous.filter(
                old -> mergePolicy.isEmpty() || !newMixedHistogramSum().shouldResetTotal(old, pushed));
        Histogram.Builder total = addBuckets(stored, pushed);
        if (stored.isEmpty()) {
            total.setCreatedTimestamp(chooseCreationTime(pushed.hasCreatedTimestamp(), pushed.getCreatedTimestamp()));
        } else if (stored.get().hasCreatedTimestamp()) {
            total.setCreatedTimestamp(stored.get().getCreatedTimestamp());
        }
        return total;
    }

    private Histogram.Builder addBuckets(Optional<Histogram> stored, Histogram pushed) throws NotAddableException {
        if (!shouldValidate()) {
            return HistogramSum.of(stored, pushed);
        }
        double storedSum = stored.map(Histogram::getSampleSum).orElse(0.0);
        CheckedArithmetic.requirePrecision(storedSum, pushed.getSampleSum());
        Histogram complete = DistributionCheck.validateHistogram(pushed, storedSum);
        return stored.isPresent() && mergePolicy.isPresent()
                ? newMixedHistogramSum().add(stored.get(), complete)
                : HistogramSum.limitNativeBuckets(HistogramSum.of(stored, complete), nativeBucketsMax());
    }

    private MixedHistogramSum newMixedHistogramSum() {
        return new MixedHistogramSum(mergePolicy.orElseThrow(), timeNanos, nativeBucketsMax());
    }

    private int nativeBucketsMax() {
        return origin == Increment.Origin.EXPORT ? EXPORTED_BUCKETS_MAX : Integer.MAX_VALUE;
    }

    private double checkedAdd(double stored, double pushed) throws NotAddableException {
        double total = CheckedArithmetic.requireFinite(stored + pushed);
        if (shouldValidate()) {
            CheckedArithmetic.requirePrecision(stored, pushed);
        }
        return total;
    }

    private boolean shouldValidate() {
        return origin != Increment.Origin.LEGACY_PUSH;
    }

    private Timestamp chooseCreationTime(boolean hasPushedTime, Timestamp pushedTime) {
        if (hasPushedTime && origin == Increment.Origin.TOTALS) {
            return pushedTime;
        }
        Instant time = Instant.ofEpochSecond(0, timeNanos);
        return Timestamp.newBuilder()
                .setSeconds(time.getEpochSecond())
                .setNanos(time.getNano())
                .build();
    }
}
