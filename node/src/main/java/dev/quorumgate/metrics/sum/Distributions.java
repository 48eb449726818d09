package dev.quorumgate.metrics.sum;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.metrics.model.FamilyMetadata;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.proto.client.Histogram;
import dev.quorumgate.proto.client.Metric;
import dev.quorumgate.proto.client.Summary;

/**
 * Converts between summaries and histograms. A total has no quantiles, so an aggregated summary is equivalent to a
 * histogram without finite buckets.
 */
public final class Distributions {
    private Distributions() {}

    /** Returns whether any series of a histogram family has buckets that conversion to a summary would lose. */
    public static boolean hasBuckets(MetricFamily family) throws NotAddableException {
        for (MetricCursor series = family.cursor(); series.nextMetric(); ) {
            Histogram histogram = CheckedArithmetic.decodeValue(series).getHistogram();
            if (HistogramSum.isNative(histogram)
                    || !HistogramSum.classicBounds(histogram).isEmpty()) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether any series of a summary family has quantiles that conversion to a histogram would lose. */
    public static boolean hasQuantiles(MetricFamily family) throws NotAddableException {
        for (MetricCursor series = family.cursor(); series.nextMetric(); ) {
            if (CheckedArithmetic.decodeValue(series).getSummary().getQuantileCount() > 0) {
                return true;
            }
        }
        return false;
    }

    /** Returns the histogram type for a summary, and the summary type for a histogram. */
    public static MetricType convertedType(MetricType type) {
        return type == MetricType.SUMMARY ? MetricType.HISTOGRAM : MetricType.SUMMARY;
    }

    /** Converts a summary family to a histogram family, or vice versa. */
    public static MetricFamily convertType(MetricFamily family) throws NotAddableException {
        boolean isSummary = family.type() == MetricType.SUMMARY;
        MetricFamily.Builder converted = new MetricFamily.Builder();
        for (MetricCursor series = family.cursor(); series.nextMetric(); ) {
            Metric value = CheckedArithmetic.decodeValue(series);
            converted.add(
                    series,
                    (isSummary ? toHistogram(value.getSummary()) : toSummary(value.getHistogram())).toByteArray());
            if (series.labels().stream().anyMatch(label -> label.name().equals(isSummary ? "le" : "quantile"))) {
                throw new NotAddableException(
                                Reason.of(
                                        "it is both a summary and a histogram, so it can have neither le nor quantile as a label"))
                        .withMetricName(family.name());
            }
        }
        FamilyMetadata metadata = family.metadata();
        return converted.build(
                new FamilyMetadata(metadata.name(), convertedType(metadata.type()), metadata.help(), metadata.unit()));
    }

    private static Metric toHistogram(Summary summary) {
        Histogram.Builder histogram = Histogram.newBuilder()
                .setSampleCount(summary.getSampleCount())
                .setSampleSum(summary.getSampleSum())
                .addBucket(Rebucketing.newBucket(Double.POSITIVE_INFINITY, (double) summary.getSampleCount()));
        if (summary.hasCreatedTimestamp()) {
            histogram.setCreatedTimestamp(summary.getCreatedTimestamp());
        }
        return Metric.newBuilder().setHistogram(histogram).build();
    }

    private static Metric toSummary(Histogram histogram) {
        Summary.Builder summary =
                Summary.newBuilder().setSampleCount(histogram.getSampleCount()).setSampleSum(histogram.getSampleSum());
        if (histogram.hasCreatedTimestamp()) {
            summary.setCreatedTimestamp(histogram.getCreatedTimestamp());
        }
        return Metric.newBuilder().setSummary(summary).build();
    }
}
