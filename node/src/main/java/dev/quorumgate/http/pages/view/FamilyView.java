package dev.quorumgate.http.pages.view;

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

/**
 * The view model of one metric family in a group.
 *
 * @param type the display name of the metric type
 * @param pushed the time when the family was last pushed
 * @param series the series to display
 * @param seriesCount the total number of series, including omitted series
 * @param isWithheld true if scrapes omit the family because it conflicts with another group's series
 */
public record FamilyView(
        String name,
        String type,
        String help,
        String unit,
        Instant pushed,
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
     * @param room the number of table lines available, which the last series may exceed
     */
    static FamilyView of(StateView view, GroupFamily held, GroupingKey key, int room) {
        MetricFamily family = held.family();
        List<SeriesView> series = new ArrayList<>();
        int left = room;
        for (MetricCursor metric = family.cursor(); left > 0 && metric.nextMetric(); ) {
            SeriesView one = SeriesView.of(family.type(), ownLabels(metric.labels(), key), metric);
            series.add(one);
            left -= one.lines();
        }
        return with(view, held, key, series);
    }

    /**
     * Builds a preview with only the value of the family's first series. Charts are omitted, because they would add
     * megabytes to the group list.
     */
    static FamilyView preview(StateView view, GroupFamily held, GroupingKey key) {
        MetricFamily family = held.family();
        MetricCursor metric = family.cursor();
        List<SeriesView> first = metric.nextMetric()
                ? List.of(SeriesView.brief(family.type(), ownLabels(metric.labels(), key), metric))
                : List.of();
        return with(view, held, key, first);
    }

    private static FamilyView with(StateView view, GroupFamily held, GroupingKey key, List<SeriesView> series) {
        MetricFamily family = held.family();
        return new FamilyView(
                family.name(),
                family.type().word().replace('_', ' '),
                family.metadata().help().orElse(""),
                family.metadata().unit().orElse(""),
                DisplayFormat.instant(held.pushedAtNanos()),
                series,
                family.metricCount(),
                view.isWithheld(key, held.name()));
    }

    /**
     * Returns a series' labels without the grouping labels, and without the empty {@code instance} label that the
     * gateway adds to stop Prometheus from setting its own.
     */
    private static List<Label> ownLabels(List<Label> all, GroupingKey key) {
        return all.stream()
                .filter(label -> !key.has(label.name()))
                .filter(label ->
                        !(label.name().equals(INSTANCE) && label.value().isEmpty()))
                .toList();
    }

    /** Returns the number of table lines that the displayed series occupy. */
    int lines() {
        return series.stream().mapToInt(SeriesView::lines).sum();
    }

    /** Returns the family's only series, or empty if the family has several series or none is displayed. */
    public Optional<SeriesView> only() {
        return seriesCount == 1 && series.size() == 1 ? Optional.of(series.get(0)) : Optional.empty();
    }

    /**
     * Returns the family's only series if it has no labels besides the grouping labels, in which case the family needs
     * no table.
     */
    public Optional<SeriesView> unlabelled() {
        return only().filter(series -> series.labels().isEmpty());
    }

    /** Returns the length of a series' bar as a percentage of the family's longest bar. */
    public String percent(SeriesView one) {
        double most = series.stream()
                .mapToDouble(SeriesView::number)
                .map(Math::abs)
                .filter(Double::isFinite)
                .max()
                .orElse(0);
        return BarChart.percent(one.number(), most);
    }

    /** Returns the URL of the Prometheus graph of this metric in the given group. */
    public String graph(String prometheus, GroupRow group) {
        return Links.graph(prometheus, name, type.equals("summary") || type.endsWith("histogram"), group.labels());
    }

    /**
     * Builds a series selector for this metric and the given labels. Returns empty if the selector is too long to embed
     * in a button, or has too many matchers.
     */
    public Optional<String> selector(List<Label> labels) {
        return Optional.of(Links.selector(name, labels))
                .filter(text -> text.length() <= SELECTOR_LENGTH_MAX && labels.size() < GroupSelector.MATCHERS_MAX);
    }

    public boolean hasBars() {
        return series.size() > 1;
    }

    /**
     * Returns the series' value as an instant, or empty unless the metric name and the value suggest a Unix timestamp.
     */
    public Optional<Instant> time(SeriesView one) {
        return Units.time(name, one.number());
    }

    /** Formats the series' value in a human-readable unit if possible, such as {@code 27.6 GiB}. */
    public String spoken(SeriesView one) {
        return Units.text(name, unit, one.number()).orElse(one.value());
    }

    /** Returns the series' exact value, or an empty string if {@link #spoken} returns the same text. */
    public String exact(SeriesView one) {
        return spoken(one).equals(one.value()) ? "" : one.value();
    }

    public int hiddenCount() {
        return seriesCount - series.size();
    }
}
