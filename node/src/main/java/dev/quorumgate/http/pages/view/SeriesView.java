package dev.quorumgate.http.pages.view;

import dev.quorumgate.http.json.SampleValueFormat;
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
 * @param numericValue the value of a counter, gauge or untyped metric, or NaN for other types
 * @param displayValue the formatted value, or a short description of a summary or histogram
 * @param exactValue the value as the API formats it, or an empty string for a summary or histogram
 * @param distribution the details of a summary or histogram, or empty for other types and in previews
 */
public record SeriesView(
        List<Label> labels,
        double numericValue,
        String displayValue,
        String exactValue,
        Optional<DistributionView> distribution) {
    static SeriesView of(MetricType type, List<Label> labels, MetricCursor metric) {
        return fromCursor(
                type,
                labels,
                metric,
                stored -> Optional.of(
                        type == MetricType.SUMMARY
                                ? DistributionView.ofSummary(stored)
                                : DistributionView.ofHistogram(stored)));
    }

    /** Builds a preview of a series, without the table and chart of a summary or histogram. */
    static SeriesView buildPreview(MetricType type, List<Label> labels, MetricCursor metric) {
        return fromCursor(type, labels, metric, stored -> Optional.empty());
    }

    private static SeriesView fromCursor(
            MetricType type,
            List<Label> labels,
            MetricCursor metric,
            Function<StoredDistribution, Optional<DistributionView>> detailsBuilder) {
        return switch (type) {
            case COUNTER, GAUGE, UNTYPED -> ofScalar(labels, StoredMetric.scalarValue(type, metric));
            case SUMMARY, HISTOGRAM, GAUGE_HISTOGRAM -> {
                StoredDistribution stored = new StoredDistribution(type, metric);
                yield new SeriesView(
                        labels,
                        Double.NaN,
                        DistributionView.describeCountAndMean(stored.scalarFields()),
                        "",
                        detailsBuilder.apply(stored));
            }
        };
    }

    private static SeriesView ofScalar(List<Label> labels, double value) {
        return new SeriesView(
                labels, value, DisplayFormat.formatValue(value), SampleValueFormat.format(value), Optional.empty());
    }

    /** Returns a hash of the labels, which identifies the series within its family. */
    public String labelsHash() {
        long hash = labels.size();
        for (Label label : labels) {
            hash = Hash64.mix(Hash64.mix(hash, Hash64.of(label.name())), Hash64.of(label.value()));
        }
        return Long.toHexString(hash);
    }

    /** Returns the number of table lines that the series occupies: one, plus one for each quantile or bucket. */
    int lineCount() {
        return 1 + distribution.map(view -> view.rows().size()).orElse(0);
    }
}
