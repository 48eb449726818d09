package dev.quorumgate.http.pages.view;

import dev.quorumgate.gateway.query.SeriesFocus;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.state.select.GroupSelector;
import dev.quorumgate.state.view.GroupFamily;
import dev.quorumgate.state.view.StateView;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The view model of one metric family in a group.
 *
 * @param type the display name of the metric type
 * @param pushTime the time when the family was last pushed
 * @param series the series to display
 * @param seriesCount the total number of series, including omitted series
 * @param isWithheld true if scrapes omit the family because it conflicts with another group's series
 */
public record FamilyView(
        String name,
        String type,
        String help,
        String unit,
        Instant pushTime,
        List<SeriesView> series,
        int seriesCount,
        boolean isWithheld) {
    /**
     * The maximum length of a series selector. A page contains a selector for each series, so long selectors would
     * bloat it.
     */
    private static final int SELECTOR_LENGTH_MAX = 500;

    private static final String INSTANCE = "instance";

    /**
     * Builds the view model with as many series as fit in a line budget.
     *
     * @param linesMax the number of table lines available, which the last series may exceed
     */
    static FamilyView of(StateView view, GroupFamily groupFamily, GroupingKey key, SeriesFocus focus, int linesMax) {
        MetricFamily family = groupFamily.family();
        List<SeriesView> series = new ArrayList<>();
        int remainingLines = linesMax;
        int[] ranks = focus.rankSeries(family);
        int position = 0;
        for (int rank = IntStream.of(ranks).max().orElse(0); rank >= 0; rank--) {
            MetricCursor metric = family.cursor();
            for (int i = 0; remainingLines > 0 && metric.nextMetric(); i++) {
                if (ranks[i] == rank && position++ >= focus.offset()) {
                    SeriesView seriesView =
                            SeriesView.of(family.type(), withoutGroupingLabels(metric.labels(), key), metric);
                    series.add(seriesView);
                    remainingLines -= seriesView.lineCount();
                }
            }
        }
        return fromSeries(view, groupFamily, key, series);
    }

    /**
     * Builds a preview with only the value of the family's first series. Charts are omitted, because they would add
     * megabytes to the group list.
     */
    static FamilyView buildPreview(StateView view, GroupFamily groupFamily, GroupingKey key) {
        MetricFamily family = groupFamily.family();
        MetricCursor metric = family.cursor();
        List<SeriesView> firstSeries = metric.nextMetric()
                ? List.of(SeriesView.buildPreview(family.type(), withoutGroupingLabels(metric.labels(), key), metric))
                : List.of();
        return fromSeries(view, groupFamily, key, firstSeries);
    }

    private static FamilyView fromSeries(
            StateView view, GroupFamily groupFamily, GroupingKey key, List<SeriesView> series) {
        MetricFamily family = groupFamily.family();
        return new FamilyView(
                family.name(),
                family.type().lowerCaseName().replace('_', ' '),
                family.metadata().help().orElse(""),
                family.metadata().unit().orElse(""),
                DisplayFormat.toInstant(groupFamily.pushedAtNanos()),
                series,
                family.metricCount(),
                view.isWithheld(key, groupFamily.name()));
    }

    /**
     * Returns a series' labels without the grouping labels, and without the empty {@code instance} label that the
     * gateway adds to stop Prometheus from setting its own.
     */
    private static List<Label> withoutGroupingLabels(List<Label> labels, GroupingKey key) {
        return labels.stream()
                .filter(label -> !key.hasLabel(label.name()))
                .filter(label ->
                        !(label.name().equals(INSTANCE) && label.value().isEmpty()))
                .toList();
    }

    /** Returns the number of table lines that all series would occupy if each were as long as the first. */
    static long estimateLineCount(MetricFamily family) {
        MetricCursor metric = family.cursor();
        return metric.nextMetric()
                ? (long) SeriesView.of(family.type(), List.of(), metric).lineCount() * family.metricCount()
                : 0;
    }

    /** Returns the number of table lines that the displayed series occupy. */
    int lineCount() {
        return series.stream().mapToInt(SeriesView::lineCount).sum();
    }

    /** Returns the family's only series, or empty if the family has several series or none is displayed. */
    public Optional<SeriesView> singleSeries() {
        return seriesCount == 1 && series.size() == 1 ? Optional.of(series.get(0)) : Optional.empty();
    }

    /**
     * Returns the family's only series if it has no labels besides the grouping labels, in which case the family needs
     * no table.
     */
    public Optional<SeriesView> singleUnlabeledSeries() {
        return singleSeries().filter(series -> series.labels().isEmpty());
    }

    /** Returns the length of a series' bar as a percentage of the family's longest bar. */
    public String barLengthPercent(SeriesView seriesView) {
        double max = series.stream()
                .mapToDouble(SeriesView::numericValue)
                .map(Math::abs)
                .filter(Double::isFinite)
                .max()
                .orElse(0);
        return BarChart.formatPercent(seriesView.numericValue(), max);
    }

    /** Returns the URL of the Prometheus graph of this metric in the given group. */
    public String graphUrl(String prometheusUrl, GroupRow group) {
        return Links.graphUrl(
                prometheusUrl, name, type.equals("summary") || type.endsWith("histogram"), group.labels());
    }

    /**
     * Builds a series selector for this metric and the given labels. Returns empty if the selector is too long to embed
     * in a button, or has too many matchers.
     */
    public Optional<String> buildSelector(List<Label> labels) {
        return Optional.of(Links.buildSelector(name, labels))
                .filter(text -> text.length() <= SELECTOR_LENGTH_MAX && labels.size() < GroupSelector.MATCHERS_MAX);
    }

    public boolean shouldShowBars() {
        return series.size() > 1;
    }

    /**
     * Returns the series' value as an instant, or empty unless the metric name and the value suggest a Unix timestamp.
     */
    public Optional<Instant> valueAsTimestamp(SeriesView seriesView) {
        return Units.detectTimestamp(name, seriesView.numericValue());
    }

    /** Formats the series' value in a human-readable unit if possible, such as {@code 27.6 GiB}. */
    public String formatWithUnit(SeriesView seriesView) {
        return Units.formatWithUnit(name, unit, seriesView.numericValue()).orElse(seriesView.displayValue());
    }

    /** Returns the series' exact value, or an empty string if {@link #formatWithUnit} returns the same text. */
    public String exactValueIfDifferent(SeriesView seriesView) {
        return formatWithUnit(seriesView).equals(seriesView.displayValue()) ? "" : seriesView.displayValue();
    }

    /** Returns whether a summary or histogram is displayed without its quantiles or buckets. */
    public boolean omitsDistribution() {
        return series.stream()
                .anyMatch(each ->
                        each.exactValue().isEmpty() && each.distribution().isEmpty());
    }

    /** Returns the number of series after those displayed, if the page has skipped the given number. */
    public int countRemainingSeries(int offset) {
        return Math.max(0, seriesCount - offset - series.size());
    }
}
