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
 * A metric family of a group.
 *
 * @param type short name of the type
 * @param pushed time of the push
 * @param series the series shown
 * @param seriesCount number of all series
 * @param isWithheld whether scrapes omit the family because of another group's series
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
    /** Each series of a page has its selector, so long ones would make the page large. */
    private static final int SELECTOR_LENGTH_MAX = 500;

    private static final String INSTANCE = "instance";

    /**
     * @param room how many lines the series may take; the last series may exceed it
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

    /** Returns a family with only the value of its first series. The charts of a whole list of groups would take megabytes. */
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
     * Each series has the labels of the group. It also gets an empty {@code instance} unless it has one, so that Prometheus
     * adds none.
     */
    private static List<Label> ownLabels(List<Label> all, GroupingKey key) {
        return all.stream()
                .filter(label -> !key.has(label.name()))
                .filter(label ->
                        !(label.name().equals(INSTANCE) && label.value().isEmpty()))
                .toList();
    }

    /** The number of lines that the series take. */
    int lines() {
        return series.stream().mapToInt(SeriesView::lines).sum();
    }

    /** The value of the only series; empty if there are several. */
    public Optional<SeriesView> only() {
        return seriesCount == 1 && series.size() == 1 ? Optional.of(series.get(0)) : Optional.empty();
    }

    /** The only series, if it has no labels beyond those of the group. It then needs no table. */
    public Optional<SeriesView> unlabelled() {
        return only().filter(series -> series.labels().isEmpty());
    }

    /** Length of a bar in percent of the longest one. */
    public String percent(SeriesView one) {
        double most = series.stream()
                .mapToDouble(SeriesView::number)
                .map(Math::abs)
                .filter(Double::isFinite)
                .max()
                .orElse(0);
        return BarChart.percent(one.number(), most);
    }

    /** The address of the graph of this metric for a group. */
    public String graph(String prometheus, GroupRow group) {
        return Links.graph(prometheus, name, type.equals("summary") || type.endsWith("histogram"), group.labels());
    }

    /** The selector of this metric with these labels; empty if it is too long for a button. */
    public Optional<String> selector(List<Label> labels) {
        return Optional.of(Links.selector(name, labels))
                .filter(text -> text.length() <= SELECTOR_LENGTH_MAX && labels.size() < GroupSelector.MATCHERS_MAX);
    }

    public boolean hasBars() {
        return series.size() > 1;
    }

    /** The point in time that a value stands for, if the name of the family says that it is one. */
    public Optional<Instant> time(SeriesView one) {
        return Units.time(name, one.number());
    }

    /** The value as people say it: {@code 27.6 GiB}. */
    public String spoken(SeriesView one) {
        return Units.text(name, unit, one.number()).orElse(one.value());
    }

    /** The exact value, if {@link #spoken} is another text; otherwise empty. */
    public String exact(SeriesView one) {
        return spoken(one).equals(one.value()) ? "" : one.value();
    }

    public int hiddenCount() {
        return seriesCount - series.size();
    }
}
