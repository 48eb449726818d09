package dev.quorumgate.http.pages.view;

import dev.quorumgate.http.json.NativeBucketRows;
import dev.quorumgate.http.json.Numbers;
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
 * @param more the number of omitted rows
 */
public record Distribution(
        String kind, String count, String sum, String mean, List<Row> rows, Optional<BarChart> chart, int more) {
    private static final int ROWS_MAX = 200;

    /** A table row for one quantile or bucket. {@code percent} is the length of its bar relative to the longest bar. */
    public record Row(String name, String value, String percent) {}

    static Distribution ofSummary(StoredDistribution stored) {
        Histogram summary = stored.numbers();
        double most = quantiles(stored)
                .mapToDouble(Quantile::getValue)
                .map(Math::abs)
                .filter(Double::isFinite)
                .max()
                .orElse(0);
        List<Row> rows = quantiles(stored)
                .limit(ROWS_MAX)
                .map(quantile -> new Row(
                        Numbers.format(quantile.getQuantile()),
                        DisplayFormat.value(quantile.getValue()),
                        BarChart.percent(quantile.getValue(), most)))
                .toList();
        return new Distribution(
                "summary",
                Long.toUnsignedString(summary.getSampleCount()),
                DisplayFormat.value(summary.getSampleSum()),
                mean(summary),
                rows,
                Optional.empty(),
                (int) quantiles(stored).count() - rows.size());
    }

    private static Stream<Quantile> quantiles(StoredDistribution summary) {
        return StreamSupport.stream(summary.quantiles().spliterator(), false);
    }

    static Distribution ofHistogram(StoredDistribution stored) {
        Histogram histogram = stored.numbers();
        List<Bucket> first = new ArrayList<>();
        DoubleSummaryStatistics counts = new DoubleSummaryStatistics();
        Bucket.forEach(stored, bucket -> {
            counts.accept(bucket.count());
            if (first.size() < ROWS_MAX) {
                first.add(bucket);
            }
        });
        int buckets = (int) counts.getCount();
        double most = counts.getMax();
        List<Row> rows = first.stream()
                .map(bucket -> new Row(
                        bucket.bounds(), DisplayFormat.value(bucket.count()), BarChart.percent(bucket.count(), most)))
                .toList();
        boolean isNative = NativeBucketRows.isNative(stored);
        return new Distribution(
                isNative ? "native histogram, resolution " + histogram.getSchema() : "histogram",
                Numbers.formatCount(histogram.getSampleCountFloat(), histogram.getSampleCount()),
                DisplayFormat.value(histogram.getSampleSum()),
                mean(histogram),
                rows,
                buckets == 0 ? Optional.empty() : Optional.of(BarChart.of(stored, buckets)),
                buckets - rows.size());
    }

    /** Describes the observation count and mean, such as {@code 12 observations, mean 0.5}. */
    static String describe(Histogram numbers) {
        String mean = mean(numbers);
        return Numbers.formatCount(numbers.getSampleCountFloat(), numbers.getSampleCount()) + " observations"
                + (mean.isEmpty() ? "" : ", mean " + mean);
    }

    private static String mean(Histogram numbers) {
        double sum = numbers.getSampleSum();
        double count = Bucket.count(numbers.getSampleCountFloat(), numbers.getSampleCount());
        return count > 0 && Double.isFinite(sum) ? DisplayFormat.rounded(sum / count) : "";
    }

    public boolean isSummary() {
        return kind.equals("summary");
    }
}
