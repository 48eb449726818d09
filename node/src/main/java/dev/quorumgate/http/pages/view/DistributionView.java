package dev.quorumgate.http.pages.view;

import dev.quorumgate.http.json.NativeBucketRows;
import dev.quorumgate.http.json.SampleValueFormat;
import dev.quorumgate.metrics.write.StoredDistribution;
import dev.quorumgate.proto.client.Histogram;
import dev.quorumgate.proto.client.Quantile;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * The view model of one summary or histogram series.
 *
 * @param kind the display name of the type, such as {@code summary}
 * @param mean the formatted mean, or an empty string if there are no observations or their sum is not finite
 * @param rows the quantiles, or the buckets with their non-cumulative counts
 * @param chart the bucket chart, or empty for a summary or a histogram without buckets
 * @param omittedRowCount the number of omitted rows
 */
public record DistributionView(
        String kind,
        String count,
        String sum,
        String mean,
        List<Row> rows,
        Optional<BarChart> chart,
        int omittedRowCount) {
    /** The maximum number of rows in the table. */
    private static final int ROWS_MAX = 200;

    /** A table row for one quantile or bucket. {@code percent} is the length of its bar relative to the longest bar. */
    public record Row(String name, String value, String percent) {}

    static DistributionView ofSummary(StoredDistribution stored) {
        Histogram summary = stored.scalarFields();
        double max = streamQuantiles(stored)
                .mapToDouble(Quantile::getValue)
                .map(Math::abs)
                .filter(Double::isFinite)
                .max()
                .orElse(0);
        List<Row> rows = streamQuantiles(stored)
                .limit(ROWS_MAX)
                .map(quantile -> new Row(
                        SampleValueFormat.format(quantile.getQuantile()),
                        DisplayFormat.formatValue(quantile.getValue()),
                        BarChart.formatPercent(quantile.getValue(), max)))
                .toList();
        return new DistributionView(
                "summary",
                Long.toUnsignedString(summary.getSampleCount()),
                DisplayFormat.formatValue(summary.getSampleSum()),
                formatMean(summary),
                rows,
                Optional.empty(),
                (int) streamQuantiles(stored).count() - rows.size());
    }

    private static Stream<Quantile> streamQuantiles(StoredDistribution summary) {
        return StreamSupport.stream(summary.quantiles().spliterator(), false);
    }

    static DistributionView ofHistogram(StoredDistribution stored) {
        Histogram histogram = stored.scalarFields();
        List<Bucket> visibleBuckets = new ArrayList<>();
        DoubleSummaryStatistics counts = new DoubleSummaryStatistics();
        Bucket.forEach(stored, bucket -> {
            counts.accept(bucket.count());
            if (visibleBuckets.size() < ROWS_MAX) {
                visibleBuckets.add(bucket);
            }
        });
        int bucketCount = (int) counts.getCount();
        double max = counts.getMax();
        List<Row> rows = visibleBuckets.stream()
                .map(bucket -> new Row(
                        bucket.formatBounds(),
                        DisplayFormat.formatValue(bucket.count()),
                        BarChart.formatPercent(bucket.count(), max)))
                .toList();
        boolean isNative = NativeBucketRows.isNative(stored);
        return new DistributionView(
                isNative ? "native histogram, resolution " + histogram.getSchema() : "histogram",
                SampleValueFormat.formatCount(histogram.getSampleCountFloat(), histogram.getSampleCount()),
                DisplayFormat.formatValue(histogram.getSampleSum()),
                formatMean(histogram),
                rows,
                bucketCount == 0 ? Optional.empty() : Optional.of(BarChart.of(stored, bucketCount)),
                bucketCount - rows.size());
    }

    /** Describes the observation count and mean, such as {@code 12 observations, mean 0.5}. */
    static String describeCountAndMean(Histogram scalars) {
        String mean = formatMean(scalars);
        return SampleValueFormat.formatCount(scalars.getSampleCountFloat(), scalars.getSampleCount()) + " observations"
                + (mean.isEmpty() ? "" : ", mean " + mean);
    }

    private static String formatMean(Histogram scalars) {
        double sum = scalars.getSampleSum();
        double count = Bucket.countAsDouble(scalars.getSampleCountFloat(), scalars.getSampleCount());
        return count > 0 && Double.isFinite(sum) ? DisplayFormat.formatRounded(sum / count) : "";
    }

    public boolean isSummary() {
        return kind.equals("summary");
    }
}
