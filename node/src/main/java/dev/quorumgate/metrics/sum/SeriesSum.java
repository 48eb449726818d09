package dev.quorumgate.metrics.sum;

import com.google.protobuf.Timestamp;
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
        Optional<BucketMergePolicy> leniency) {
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
            return level(stored, pushed);
        }
        Metric.Builder total = Metric.newBuilder();
        switch (type) {
            case COUNTER -> total.setCounter(counter(stored.map(Metric::getCounter), pushed.getCounter()));
            case SUMMARY -> total.setSummary(summary(stored.map(Metric::getSummary), pushed.getSummary()));
            case HISTOGRAM -> total.setHistogram(histogram(stored.map(Metric::getHistogram), pushed.getHistogram()));
            case GAUGE_HISTOGRAM ->
                total.setHistogram(
                        mode.isSum()
                                ? buckets(stored.map(Metric::getHistogram), pushed.getHistogram())
                                        .build()
                                : pushed.getHistogram());
            case GAUGE ->
                total.getGaugeBuilder()
                        .setValue(gauge(
                                stored.map(old -> old.getGauge().getValue()),
                                pushed.getGauge().getValue()));
            case UNTYPED ->
                total.getUntypedBuilder()
                        .setValue(gauge(
                                stored.map(old -> old.getUntyped().getValue()),
                                pushed.getUntyped().getValue()));
        }
        return total.build();
    }

    /**
     * Returns the new value of a last-value summary or histogram. Like a last-value counter, it has no creation time.
     */
    private Metric level(Optional<Metric> stored, Metric pushed) throws NotAddableException {
        if (stored.filter(old -> CumulativeToDelta.isAhead(old, pushed)).isPresent()) {
            leniency.ifPresent(lenient -> lenient.warnings().accept(Warning.Kind.LEVEL_FELL));
        }
        return type == MetricType.SUMMARY
                ? Metric.newBuilder()
                        .setSummary(
                                summary(Optional.empty(), pushed.getSummary()).clearCreatedTimestamp())
                        .build()
                : Metric.newBuilder()
                        .setHistogram(buckets(Optional.empty(), pushed.getHistogram()))
                        .build();
    }

    private double gauge(Optional<Double> stored, double pushed) throws NotAddableException {
        double value = stored.isPresent() ? mode.combine(stored.get(), pushed) : pushed;
        if (mode.isSum()) {
            return stored.isPresent() ? sum(stored.get(), pushed) : CheckedArithmetic.finite(value);
        }
        return Double.isNaN(value) ? Double.NaN : value; // CPUs may change the bits of other NaNs
    }

    private Counter.Builder counter(Optional<Counter> stored, Counter pushed) throws NotAddableException {
        if (pushed.getValue() < 0) {
            throw new NotAddableException("the value is negative, and a counter cannot go down");
        }
        if (origin == Increment.Origin.LEVEL) {
            if (stored.filter(old -> old.getValue() > pushed.getValue()).isPresent()) {
                leniency.ifPresent(lenient -> lenient.warnings().accept(Warning.Kind.LEVEL_FELL));
            }
            return pushed.toBuilder(); // with a creation time, its whole value would look like an increase
        }
        Counter.Builder total = stored.map(Counter::toBuilder)
                .orElseGet(() -> Counter.newBuilder()
                        .setCreatedTimestamp(created(pushed.hasCreatedTimestamp(), pushed.getCreatedTimestamp())));
        if (pushed.hasExemplar()) {
            total.setExemplar(pushed.getExemplar());
        }
        return total.setValue(sum(total.getValue(), pushed.getValue()));
    }

    /** Adds a summary's count and sum to the total. Quantiles cannot be aggregated, so they are dropped. */
    private Summary.Builder summary(Optional<Summary> stored, Summary pushed) throws NotAddableException {
        Summary.Builder total = stored.map(Summary::toBuilder)
                .orElseGet(() -> Summary.newBuilder()
                        .setCreatedTimestamp(created(pushed.hasCreatedTimestamp(), pushed.getCreatedTimestamp())));
        if (isChecked()) {
            DistributionCheck.check(pushed, total.getSampleSum());
        }
        return total.clearQuantile()
                .setSampleCount((long)
                        CheckedArithmetic.addCounts((double) total.getSampleCount(), (double) pushed.getSampleCount()))
                .setSampleSum(sum(total.getSampleSum(), pushed.getSampleSum()));
    }

    private Histogram.Builder histogram(Optional<Histogram> before, Histogram pushed) throws NotAddableException {
        Optional<Histogram> stored = before.filter(old -> leniency.isEmpty() || !mixed().restarts(old, pushed));
        Histogram.Builder total = buckets(stored, pushed);
        if (stored.isEmpty()) {
            total.setCreatedTimestamp(created(pushed.hasCreatedTimestamp(), pushed.getCreatedTimestamp()));
        } else if (stored.get().hasCreatedTimestamp()) {
            total.setCreatedTimestamp(stored.get().getCreatedTimestamp());
        }
        return total;
    }

    private Histogram.Builder buckets(Optional<Histogram> stored, Histogram pushed) throws NotAddableException {
        if (!isChecked()) {
            return HistogramSum.of(stored, pushed);
        }
        double storedSum = stored.map(Histogram::getSampleSum).orElse(0.0);
        CheckedArithmetic.requireEffect(storedSum, pushed.getSampleSum());
        Histogram complete = DistributionCheck.completed(pushed, storedSum);
        return stored.isPresent() && leniency.isPresent()
                ? mixed().add(stored.get(), complete)
                : HistogramSum.within(HistogramSum.of(stored, complete), nativeBucketsMax());
    }

    private MixedHistogramSum mixed() {
        return new MixedHistogramSum(leniency.orElseThrow(), timeNanos, nativeBucketsMax());
    }

    private int nativeBucketsMax() {
        return origin == Increment.Origin.EXPORT ? EXPORTED_BUCKETS_MAX : Integer.MAX_VALUE;
    }

    private double sum(double stored, double pushed) throws NotAddableException {
        double total = CheckedArithmetic.finite(stored + pushed);
        if (isChecked()) {
            CheckedArithmetic.requireEffect(stored, pushed);
        }
        return total;
    }

    private boolean isChecked() {
        return origin != Increment.Origin.LEGACY_PUSH;
    }

    private Timestamp created(boolean hasOwn, Timestamp own) {
        if (hasOwn && origin == Increment.Origin.TOTALS) {
            return own;
        }
        Instant time = Instant.ofEpochSecond(0, timeNanos);
        return Timestamp.newBuilder()
                .setSeconds(time.getEpochSecond())
                .setNanos(time.getNano())
                .build();
    }
}
