package dev.quorumgate.http.pages.view;

import dev.quorumgate.http.json.Numbers;
import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.metrics.write.StoredDistribution;
import dev.quorumgate.metrics.write.StoredMetric;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The view model of one series.
 *
 * @param labels the series' labels, without the grouping labels
 * @param number the value of a counter, gauge or untyped metric, or NaN for other types
 * @param value the formatted value, or a short description of a summary or histogram
 * @param exact the value as the API formats it, or an empty string for a summary or histogram
 * @param distribution the details of a summary or histogram, or empty for other types and in previews
 */
public record SeriesView(
        List<Label> labels, double number, String value, String exact, Optional<Distribution> distribution) {
    static SeriesView of(MetricType type, List<Label> labels, MetricCursor metric) {
        return read(
                type,
                labels,
                metric,
                stored -> Optional.of(
                        type == MetricType.SUMMARY
                                ? Distribution.ofSummary(stored)
                                : Distribution.ofHistogram(stored)));
    }

    /** Builds a preview of a series, without the table and chart of a summary or histogram. */
    static SeriesView brief(MetricType type, List<Label> labels, MetricCursor metric) {
        return read(type, labels, metric, stored -> Optional.empty());
    }

    private static SeriesView read(
            MetricType type,
            List<Label> labels,
            MetricCursor metric,
            Function<StoredDistribution, Optional<Distribution>> details) {
        return switch (type) {
            case COUNTER, GAUGE, UNTYPED -> plain(labels, StoredMetric.number(type, StoredMetric.decode(metric)));
            case SUMMARY, HISTOGRAM, GAUGE_HISTOGRAM -> {
                StoredDistribution stored = new StoredDistribution(type, metric);
                yield new SeriesView(
                        labels, Double.NaN, Distribution.describe(stored.numbers()), "", details.apply(stored));
            }
        };
    }

    private static SeriesView plain(List<Label> labels, double value) {
        return new SeriesView(labels, value, DisplayFormat.value(value), Numbers.format(value), Optional.empty());
    }

    /** Returns a hash of the labels, which identifies the series within its family. */
    public String key() {
        long hash = labels.size();
        for (Label label : labels) {
            hash = Hash64.mix(Hash64.mix(hash, Hash64.of(label.name())), Hash64.of(label.value()));
        }
        return Long.toHexString(hash);
    }

    /** Returns the number of table lines that the series occupies: one, plus one for each quantile or bucket. */
    int lines() {
        return 1 + distribution.map(it -> it.rows().size()).orElse(0);
    }
}
