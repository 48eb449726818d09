package dev.quorumgate.state.delta;

import dev.quorumgate.common.tree.Leaf;
import dev.quorumgate.common.tree.SortedTree;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.command.TimeFamilies;
import dev.quorumgate.state.view.FamilyIndexEntry;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.GroupFamily;
import dev.quorumgate.state.view.LabelNameSets;
import dev.quorumgate.state.view.LabelSubsetCache;
import dev.quorumgate.state.view.WorkBudget;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The duplicate series search for one push or restore in an entry older than {@link LogFormat#BOUNDED_WORK}. It finds
 * the same groups as {@link DuplicateSeries}, but its work accounting determines which commands are rejected on replay,
 * so it must not change.
 */
final class LegacyDuplicateSearch extends DuplicateSearch {
    /** The work limit for searching all families that one command adds, equivalent to about a second. */
    private static final long WORK_MAX = 10_000_000;

    static final String TOO_MUCH =
            "too much to compare: the labels of the pushed series contain the grouping labels of too many other kinds of"
                    + " groups, and too many series of the same names are stored; push less at a time, or group by fewer"
                    + " different label names";

    private static final long LOOK_UP_STEPS = 10;
    private static final long SERIES_STEPS = 2;
    private static final long TRIAL_STEPS_MIN = 64;

    private final GroupsDelta groups;
    private final WorkBudget effort = new WorkBudget(WORK_MAX);
    private final LabelSubsetCache containedSets;

    /**
     * The push time or failure time families of a tree leaf's groups. The leaf caches them, because encoding their
     * labels takes much longer than comparing them, and the labels depend only on the leaf's keys.
     */
    private record TimeSeries(List<MetricFamily> families) {}

    LegacyDuplicateSearch(GroupsDelta groups) {
        this.groups = groups;
        this.containedSets = new LabelSubsetCache(groups::labelNameSets);
    }

    @Override
    boolean isExceeded() {
        return effort.isExceeded();
    }

    /** Always returns true, because each search fills a cache that affects the work count of later searches. */
    @Override
    boolean isNeededToRemoveFrom(FamilyIndexEntry named) {
        return true;
    }

    @Override
    List<GroupingKey> among(
            SortedTree<GroupingKey, Integer> holders, GroupingKey key, GroupFamily held, boolean isLimited) {
        return of(holders, key, held, isLimited ? effort : WorkBudget.unlimited());
    }

    private List<GroupingKey> of(
            SortedTree<GroupingKey, Integer> holders, GroupingKey key, GroupFamily held, WorkBudget total) {
        if (total.isExceeded()) {
            return List.of();
        }
        if (holders.isEmpty() || (holders.size() == 1 && holders.get(key) != null)) {
            return List.of();
        }
        List<String> ownNames = key.names();
        if (groups.labelNameSets().hasOnly(ownNames)) {
            return List.of();
        }
        // Scanning all groups with the family costs at least this budget, so trying the lookup first at most doubles
        // the work.
        WorkBudget trial = new WorkBudget(Math.max(
                TRIAL_STEPS_MIN,
                SERIES_STEPS * ((long) holders.size() + held.family().metricCount())));
        List<GroupingKey> duplicates = byLookUp(holders, ownNames, held, trial);
        total.spend(trial.spent(), 0);
        return duplicates == null ? byScan(holders, key, held, total) : duplicates;
    }

    /**
     * Finds duplicates by looking up each group that could contain one of the family's series. Returns null if the
     * budget is exceeded.
     */
    private @Nullable List<GroupingKey> byLookUp(
            SortedTree<GroupingKey, Integer> holders, List<String> ownNames, GroupFamily held, WorkBudget trial) {
        Map<GroupingKey, Set<ByteBuffer>> seriesByCandidate = new TreeMap<>();
        List<String> knownNames = List.of();
        List<LabelNameSets.Contained> sets = List.of();
        for (MetricCursor metric = held.family().cursor(); metric.nextMetric(); ) {
            List<Label> labels = metric.labels();
            List<String> names = labels.stream().map(Label::name).toList();
            trial.spend(labels.size(), labelBytes(metric));
            if (!names.equals(knownNames)) {
                knownNames = names;
                sets = containedSets.of(names, ownNames, trial);
            }
            for (LabelNameSets.Contained set : sets) {
                if (trial.isExceeded()) {
                    return null;
                }
                GroupingKey candidate = set.keyFrom(labels);
                trial.spend(LOOK_UP_STEPS + set.size(), candidate.encoded().length);
                if (holders.get(candidate) != null) {
                    trial.spend(SERIES_STEPS, labelBytes(metric));
                    seriesByCandidate
                            .computeIfAbsent(candidate, any -> new HashSet<>())
                            .add(encodedLabels(metric));
                }
            }
        }
        List<GroupingKey> duplicates = new ArrayList<>();
        seriesByCandidate.forEach((candidate, series) -> {
            if (holdsAny(groups.held(candidate, held.name()).family(), series, trial)) {
                duplicates.add(candidate);
            }
        });
        return trial.isExceeded() ? null : duplicates;
    }

    private List<GroupingKey> byScan(
            SortedTree<GroupingKey, Integer> holders, GroupingKey key, GroupFamily held, WorkBudget total) {
        Set<ByteBuffer> series = new HashSet<>();
        for (MetricCursor metric = held.family().cursor(); metric.nextMetric(); ) {
            total.spend(SERIES_STEPS, labelBytes(metric));
            series.add(encodedLabels(metric));
        }
        List<GroupingKey> duplicates = new ArrayList<>();
        for (Leaf<GroupingKey, Integer> leaf : holders) {
            if (total.isExceeded()) {
                break;
            }
            IntFunction<MetricFamily> others = seriesIn(leaf, held.name());
            for (int i = 0; i < leaf.size(); i++) {
                if (!leaf.key(i).equals(key) && holdsAny(others.apply(i), series, total)) {
                    duplicates.add(leaf.key(i));
                }
            }
        }
        return duplicates;
    }

    /**
     * Returns a function from a position in a name index leaf to that group's family, whose values may be outdated.
     * Families are read lazily, because the group being modified may already have lost the family.
     */
    private IntFunction<MetricFamily> seriesIn(Leaf<GroupingKey, Integer> leaf, String name) {
        if (TimeFamilies.reserves(name)) {
            return leaf.derived(TimeSeries.class, same -> timeSeriesIn(same, name)).families::get;
        }
        List<Group> holders = groups.byKey().valuesFor(leaf);
        return position -> holders.get(position).metrics(name);
    }

    private TimeSeries timeSeriesIn(Leaf<GroupingKey, Integer> leaf, String name) {
        return new TimeSeries(groups.byKey().valuesFor(leaf).stream()
                .map(group -> group.metrics(name))
                .toList());
    }

    /** Returns whether the family contains any of the given series, or false if the budget is exceeded. */
    private static boolean holdsAny(MetricFamily held, Set<ByteBuffer> series, WorkBudget effort) {
        for (MetricCursor metric = held.cursor(); metric.nextMetric(); ) {
            if (!effort.spend(SERIES_STEPS, labelBytes(metric))) {
                return false;
            }
            if (series.contains(encodedLabels(metric))) {
                return true;
            }
        }
        return false;
    }

    private static int labelBytes(MetricCursor metric) {
        return metric.valueStart() - metric.labelsStart();
    }

    private static ByteBuffer encodedLabels(MetricCursor metric) {
        return ByteBuffer.wrap(metric.bytes(), metric.labelsStart(), labelBytes(metric));
    }
}
