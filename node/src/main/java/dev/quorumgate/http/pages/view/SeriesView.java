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
 * One series.
 *
 * @param labels beyond those of the group
 * @param number value of a counter, gauge or untyped metric; NaN for others
 * @param value the number as text, or a short description of a distribution
 * @param exact the number as the API shows it
 * @param distribution of a summary or histogram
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

    /** Returns a series without the table and the chart of its distribution. */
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

    /** A hash of the labels, which distinguishes it from other series of its family. */
    public String key() {
        long hash = labels.size();
        for (Label label : labels) {
            hash = Hash64.mix(Hash64.mix(hash, Hash64.of(label.name())), Hash64.of(label.value()));
        }
        return Long.toHexString(hash);
    }

    /** The number of lines that it takes: one, and one for each quantile or bucket. */
    int lines() {
        return 1 + distribution.map(it -> it.rows().size()).orElse(0);
    }
}
