package dev.quorumgate.gateway.telemetry;

import io.prometheus.metrics.model.registry.Collector;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.Quantiles;
import io.prometheus.metrics.model.snapshots.SummarySnapshot;
import io.prometheus.metrics.model.snapshots.SummarySnapshot.SummaryDataPointSnapshot;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.HdrHistogram.Histogram;

/**
 * A summary metric by HTTP method, with quantiles over the last ten minutes as in the Pushgateway. The quantiles are
 * accurate to 1% of their value. The Prometheus client library's summary is avoided because it sorts its observations,
 * which costs 5% of a push's CPU time. Thread-safe.
 */
final class PushSummary implements Collector {
    private static final double[] QUANTILES = {0.1, 0.5, 0.9};
    private static final int SIGNIFICANT_DIGITS = 2;

    /**
     * Caps recorded values, because a client can declare any request size, and a histogram's memory grows with its
     * highest value.
     */
    private static final long VALUE_MAX = 1L << 40;

    private static final int PERIODS = 5;
    private static final long PERIOD_NANOS = Duration.ofMinutes(10).toNanos() / PERIODS;

    private final String name;
    private final String help;
    private final double unitDivisor;
    private final LongSupplier nanoTime;
    private final Map<String, Series> byMethod = new HashMap<>();

    /**
     * Creates an empty summary.
     *
     * @param unitDivisor the divisor that converts observed values to the exposed unit, such as 1e9 for nanoseconds to
     *     seconds
     */
    PushSummary(String name, String help, double unitDivisor, LongSupplier nanoTime) {
        this.name = name;
        this.help = help;
        this.unitDivisor = unitDivisor;
        this.nanoTime = nanoTime;
    }

    synchronized void observe(String method, long value) {
        byMethod.computeIfAbsent(method, any -> new Series()).observe(value);
    }

    @Override
    public synchronized SummarySnapshot collect() {
        SummarySnapshot.Builder summary = SummarySnapshot.builder().name(name).help(help);
        byMethod.forEach((method, series) -> summary.dataPoint(series.snapshot(method)));
        return summary.build();
    }

    private final class Series {
        private final Histogram[] periods = new Histogram[PERIODS];
        private long period = Math.floorDiv(nanoTime.getAsLong(), PERIOD_NANOS);
        private long count;
        private double sum;

        Series() {
            for (int i = 0; i < PERIODS; i++) {
                periods[i] = new Histogram(SIGNIFICANT_DIGITS);
            }
        }

        void observe(long value) {
            dropOldPeriods();
            periods[Math.floorMod(period, PERIODS)].recordValue(Math.min(Math.max(0, value), VALUE_MAX));
            count++;
            sum += (double) value;
        }

        SummaryDataPointSnapshot snapshot(String method) {
            dropOldPeriods();
            Histogram recent = new Histogram(SIGNIFICANT_DIGITS);
            for (Histogram histogram : periods) {
                recent.add(histogram);
            }
            Quantiles.Builder quantiles = Quantiles.builder();
            for (double quantile : QUANTILES) {
                double value =
                        recent.getTotalCount() == 0 ? Double.NaN : (double) recent.getValueAtPercentile(100 * quantile);
                quantiles.quantile(quantile, value / unitDivisor);
            }
            return SummaryDataPointSnapshot.builder()
                    .labels(Labels.of("method", method))
                    .count(count)
                    .sum(sum / unitDivisor)
                    .quantiles(quantiles.build())
                    .build();
        }

        private void dropOldPeriods() {
            long currentPeriod = Math.floorDiv(nanoTime.getAsLong(), PERIOD_NANOS);
            for (long next = period + 1; next <= Math.min(currentPeriod, period + PERIODS); next++) {
                periods[Math.floorMod(next, PERIODS)].reset();
            }
            period = currentPeriod;
        }
    }
}
