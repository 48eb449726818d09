package dev.quorumgate.gateway.query;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.PushTimeGauges;
import dev.quorumgate.state.command.SeriesChangeBuilder;
import dev.quorumgate.state.select.GroupSelector;
import dev.quorumgate.state.select.InvalidParameterException;
import dev.quorumgate.state.select.LabelMatcher;
import dev.quorumgate.state.select.Selection;
import dev.quorumgate.state.select.SelectorParser;
import dev.quorumgate.state.select.SelectorTooExpensiveException;
import dev.quorumgate.state.view.DeletedGroup;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.GroupFamily;
import dev.quorumgate.state.view.StateView;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Selects the series to delete from one group, using a PromQL selector. A histogram or summary with one label set
 * counts as one series.
 */
public final class SeriesQuery {
    private static final int METRICS_LISTED_MAX = 100;
    private static final int SERIES_LISTED_MAX = 20;

    private final GroupingKey key;
    private final String selectorText;
    private final GroupSelector nameSelector;
    private final GroupSelector labelSelector;
    private final Set<String> labelNames;
    private final boolean isExact;

    /** A metric with its matching and total series counts. */
    public record Metric(String name, int matchCount, int seriesCount) {}

    /** A series with all its labels. */
    public record Series(String name, List<Label> labels) {}

    /**
     * The series that match the query, and the command that deletes them.
     *
     * @param metrics the first few metrics with matching series
     * @param series the first few matching series
     * @param bytes the approximate space that the matching series need in the trash
     */
    public record Result(long count, List<Metric> metrics, List<Series> series, long bytes, Command deleteCommand) {}

    private SeriesQuery(GroupingKey key, String selectorText, GroupSelector selector, boolean isExact) {
        this.key = key;
        this.selectorText = selectorText;
        this.nameSelector = selector.filterMatchers(matcher -> matcher.name().equals(SelectorParser.METRIC_NAME));
        this.labelSelector = selector.filterMatchers(matcher -> !matcher.name().equals(SelectorParser.METRIC_NAME));
        this.labelNames =
                labelSelector.matchers().stream().map(LabelMatcher::name).collect(Collectors.toSet());
        this.isExact = isExact;
    }

    /**
     * Parses a series selector for a group.
     *
     * @param isExact true if a series must have exactly the selector's labels, apart from its grouping labels. PromQL
     *     can neither express this, nor distinguish an empty label from a missing label
     */
    public static SeriesQuery of(GroupingKey key, String selector, boolean isExact) throws InvalidParameterException {
        GroupSelector parsed = SelectorParser.parseSeriesSelector(selector);
        if (parsed.matchers().stream().allMatch(matcher -> matcher.matches(""))) {
            throw invalidSelectorError(
                    "the selector needs a metric name, or a matcher that does not match the empty value, as in"
                            + " views_total or {release=\"1.0\"}");
        }
        SeriesQuery query = new SeriesQuery(key, selector, parsed, isExact);
        if (query.metricName().filter(PushTimeGauges::isReservedName).isPresent()) {
            throw invalidSelectorError(query.metricName().orElseThrow()
                    + " is kept by the gateway for each group, and is deleted only with the whole group");
        }
        return query;
    }

    public GroupingKey key() {
        return key;
    }

    @Override
    public String toString() {
        return selectorText + " in " + key;
    }

    /** Returns the matching series, or empty if the group does not exist. */
    public Optional<Result> find(StateView view) throws InvalidParameterException {
        for (GroupingKey candidateKey : key.lookupCandidates()) {
            Group group = view.byKey().get(candidateKey);
            if (group != null) {
                rejectBucketOrSumName(group);
                try {
                    boolean hasPatterns = nameSelector.programSize() + labelSelector.programSize() > 0;
                    return Optional.of(hasPatterns ? SelectorExecutor.runExclusively(() -> find(group)) : find(group));
                } catch (SelectorTooExpensiveException e) {
                    throw invalidSelectorError(
                            "the patterns take too long to match the series of this group; use simpler patterns, or add a metric name or an equality matcher, which are evaluated first");
                }
            }
        }
        return Optional.empty();
    }

    private Result find(Group group) throws SelectorTooExpensiveException, InvalidParameterException {
        Selection byName = Selection.forRead(nameSelector);
        Selection byLabels = Selection.forRead(labelSelector);
        boolean selectsWholeFamily = labelNames.isEmpty() && !isExact;
        SeriesChangeBuilder change = new SeriesChangeBuilder(group.key());
        List<Metric> metrics = new ArrayList<>();
        List<Series> series = new ArrayList<>();
        long bytes = 0;
        for (String name : group.familyNames()) {
            if (!byName.isSelected(List.of(new Label(SelectorParser.METRIC_NAME, name)))) {
                continue;
            }
            MetricFamily family = group.metrics(name);
            rejectBucketMatcher(family);
            BitSet selected = new BitSet();
            int position = 0;
            for (MetricCursor metric = family.cursor(); metric.nextMetric(); position++) {
                List<Label> labels = metric.labels();
                if ((!isExact || hasExactLabelNames(labels, group.key())) && byLabels.isSelected(labels)) {
                    selected.set(position);
                    bytes += DeletedGroup.SERIES_BYTES + metric.metricEnd() - metric.metricStart();
                    if (series.size() < SERIES_LISTED_MAX) {
                        series.add(new Series(name, labels));
                    }
                }
            }
            if (selectsWholeFamily) {
                change.addFamily(family);
            } else {
                int[] next = {0};
                change.addMatching(family, any -> selected.get(next[0]++));
            }
            if (!selected.isEmpty() && metrics.size() < METRICS_LISTED_MAX) {
                metrics.add(new Metric(name, selected.cardinality(), family.metricCount()));
            }
        }
        return new Result(change.seriesCount(), metrics, series, bytes, change.build(Command.SeriesAction.DELETE));
    }

    private boolean hasExactLabelNames(List<Label> labels, GroupingKey group) {
        int matchedNames = 0;
        for (Label label : labels) {
            if (labelNames.contains(label.name())) {
                matchedNames++;
            } else if (!group.hasLabel(label.name()) && !label.equals(GroupingKey.NO_INSTANCE)) {
                return false;
            }
        }
        return matchedNames == labelNames.size();
    }

    /**
     * Rejects a histogram or summary component such as {@code x_bucket}. Users copy these names from Prometheus, but
     * they match no stored metric.
     */
    private void rejectBucketOrSumName(Group group) throws InvalidParameterException {
        String name = metricName().orElse("");
        String baseName = name.replaceFirst("_(bucket|g?sum|g?count)$", "");
        GroupFamily family = group.families().get(baseName);
        if (family != null
                && group.families().get(name) == null
                && bucketOrQuantileLabel(family.metadata().type()).isPresent()) {
            throw invalidSelectorError(
                    name + " is a part of " + baseName + ", and cannot be deleted alone; select " + baseName);
        }
    }

    /**
     * Rejects a matcher on {@code le} or {@code quantile}. Stored series lack these labels, so {@code le!="1"} would
     * delete all buckets.
     */
    private void rejectBucketMatcher(MetricFamily family) throws InvalidParameterException {
        Optional<String> label = bucketOrQuantileLabel(family.type()).filter(labelNames::contains);
        if (label.isPresent()) {
            throw invalidSelectorError("single buckets or quantiles of " + family.name()
                    + " cannot be deleted; remove the matcher for " + label.get() + ", or name another metric");
        }
    }

    private static Optional<String> bucketOrQuantileLabel(MetricType type) {
        return switch (type) {
            case HISTOGRAM, GAUGE_HISTOGRAM -> Optional.of("le");
            case SUMMARY -> Optional.of("quantile");
            case COUNTER, GAUGE, UNTYPED -> Optional.empty();
        };
    }

    private Optional<String> metricName() {
        return nameSelector.matchers().stream()
                .filter(matcher -> matcher.operator() == LabelMatcher.Operator.EQUAL)
                .map(LabelMatcher::value)
                .findFirst();
    }

    private static InvalidParameterException invalidSelectorError(String message) {
        return new InvalidParameterException(SelectorParser.PARAMETER, message);
    }
}
