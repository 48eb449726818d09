package dev.quorumgate.metrics.sum;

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
            Histogram histogram = CheckedArithmetic.value(series).getHistogram();
            if (HistogramSum.isNative(histogram)
                    || !HistogramSum.bounds(histogram).isEmpty()) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether any series of a summary family has quantiles that conversion to a histogram would lose. */
    public static boolean hasQuantiles(MetricFamily family) throws NotAddableException {
        for (MetricCursor series = family.cursor(); series.nextMetric(); ) {
            if (CheckedArithmetic.value(series).getSummary().getQuantileCount() > 0) {
                return true;
            }
        }
        return false;
    }

    /** Returns the histogram type for a summary, and the summary type for a histogram. */
    public static MetricType otherType(MetricType type) {
        return type == MetricType.SUMMARY ? MetricType.HISTOGRAM : MetricType.SUMMARY;
    }

    /** Converts a summary family to a histogram family, or vice versa. */
    public static MetricFamily asTheOther(MetricFamily family) throws NotAddableException {
        boolean isSummary = family.type() == MetricType.SUMMARY;
        MetricFamily.Builder other = new MetricFamily.Builder();
        for (MetricCursor series = family.cursor(); series.nextMetric(); ) {
            Metric value = CheckedArithmetic.value(series);
            other.add(
                    series, (isSummary ? histogram(value.getSummary()) : summary(value.getHistogram())).toByteArray());
            if (series.labels().stream().anyMatch(label -> label.name().equals(isSummary ? "le" : "quantile"))) {
                throw new NotAddableException(
                                "it is both a summary and a histogram, so it can have neither le nor quantile as a label")
                        .about(family.name());
            }
        }
        FamilyMetadata old = family.metadata();
        return other.build(new FamilyMetadata(old.name(), otherType(old.type()), old.help(), old.unit()));
    }

    private static Metric histogram(Summary summary) {
        Histogram.Builder histogram = Histogram.newBuilder()
                .setSampleCount(summary.getSampleCount())
                .setSampleSum(summary.getSampleSum())
                .addBucket(Rebucketing.bucket(Double.POSITIVE_INFINITY, (double) summary.getSampleCount()));
        if (summary.hasCreatedTimestamp()) {
            histogram.setCreatedTimestamp(summary.getCreatedTimestamp());
        }
        return Metric.newBuilder().setHistogram(histogram).build();
    }

    private static Metric summary(Histogram histogram) {
        Summary.Builder summary =
                Summary.newBuilder().setSampleCount(histogram.getSampleCount()).setSampleSum(histogram.getSampleSum());
        if (histogram.hasCreatedTimestamp()) {
            summary.setCreatedTimestamp(histogram.getCreatedTimestamp());
        }
        return Metric.newBuilder().setSummary(summary).build();
    }
}
