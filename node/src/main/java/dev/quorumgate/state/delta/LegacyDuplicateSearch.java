package dev.quorumgate.state.delta;

import dev.quorumgate.common.tree.Leaf;
import dev.quorumgate.common.tree.SortedTree;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.command.PushTimeGauges;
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
 * the same groups as {@link DuplicateSeriesSearch}, but its work accounting determines which commands are rejected on
 * replay, so it must not change.
 */
final class LegacyDuplicateSearch extends DuplicateSearch {
    /** The work limit for searching all families that one command adds, equivalent to about a second. */
    private static final long WORK_MAX = 10_000_000;

    static final String LIMIT_EXCEEDED_MESSAGE =
            "too much to compare: the labels of the pushed series contain the grouping labels of too many other kinds of"
                    + " groups, and too many series of the same names are stored; push less at a time, or group by fewer"
                    + " different label names";

    private static final long LOOKUP_STEPS = 10;
    private static final long SERIES_STEPS = 2;
    private static final long TRIAL_STEPS_MIN = 64;

    private final GroupsDelta groups;
    private final WorkBudget budget = new WorkBudget(WORK_MAX);
    private final LabelSubsetCache labelSubsets;

    /**
     * The push time or failure time families of a tree leaf's groups. The leaf caches them, because encoding their
     * labels takes much longer than comparing them, and the labels depend only on the leaf's keys.
     */
    private record CachedTimeFamilies(List<MetricFamily> families) {}

    LegacyDuplicateSearch(GroupsDelta groups) {
        this.groups = groups;
        this.labelSubsets = new LabelSubsetCache(groups::labelNameSets);
    }

    @Override
    boolean isWorkLimitExceeded() {
        return budget.isExceeded();
    }

    /** Always returns true, because each search fills a cache that affects the work count of later searches. */
    @Override
    boolean isRequiredOnRemoval(FamilyIndexEntry indexEntry) {
        return true;
    }

    @Override
    List<GroupingKey> findDuplicates(
            SortedTree<GroupingKey, Integer> holders, GroupingKey key, GroupFamily family, boolean isLimited) {
        return searchWithinBudget(holders, key, family, isLimited ? budget : WorkBudget.unlimited());
    }

    private List<GroupingKey> searchWithinBudget(
            SortedTree<GroupingKey, Integer> holders, GroupingKey key, GroupFamily family, WorkBudget totalBudget) {
        if (totalBudget.isExceeded()) {
            return List.of();
        }
        if (holders.isEmpty() || (holders.size() == 1 && holders.get(key) != null)) {
            return List.of();
        }
        List<String> keyLabelNames = key.labelNames();
        if (groups.labelNameSets().containsOnly(keyLabelNames)) {
            return List.of();
        }
        // Scanning all groups with the family costs at least this budget, so trying the lookup first at most doubles
        // the work.
        WorkBudget lookupBudget = new WorkBudget(Math.max(
                TRIAL_STEPS_MIN,
                SERIES_STEPS * ((long) holders.size() + family.family().metricCount())));
        List<GroupingKey> duplicates = findByLookup(holders, keyLabelNames, family, lookupBudget);
        totalBudget.spend(lookupBudget.unitsSpent(), 0);
        return duplicates == null ? findByScan(holders, key, family, totalBudget) : duplicates;
    }

    /**
     * Finds duplicates by looking up each group that could contain one of the family's series. Returns null if the
     * budget is exceeded.
     */
    private @Nullable List<GroupingKey> findByLookup(
            SortedTree<GroupingKey, Integer> holders,
            List<String> keyLabelNames,
            GroupFamily family,
            WorkBudget lookupBudget) {
        Map<GroupingKey, Set<ByteBuffer>> seriesByCandidate = new TreeMap<>();
        List<String> previousNames = List.of();
        List<LabelNameSets.Subset> sets = List.of();
        for (MetricCursor metric = family.family().cursor(); metric.nextMetric(); ) {
            List<Label> labels = metric.labels();
            List<String> names = labels.stream().map(Label::name).toList();
            lookupBudget.spend(labels.size(), labelBytes(metric));
            if (!names.equals(previousNames)) {
                previousNames = names;
                sets = labelSubsets.findSubsets(names, keyLabelNames, lookupBudget);
            }
            for (LabelNameSets.Subset set : sets) {
                if (lookupBudget.isExceeded()) {
                    return null;
                }
                GroupingKey candidate = set.toGroupingKey(labels);
                lookupBudget.spend(LOOKUP_STEPS + set.size(), candidate.encoded().length);
                if (holders.get(candidate) != null) {
                    lookupBudget.spend(SERIES_STEPS, labelBytes(metric));
                    seriesByCandidate
                            .computeIfAbsent(candidate, any -> new HashSet<>())
                            .add(encodedLabels(metric));
                }
            }
        }
        List<GroupingKey> duplicates = new ArrayList<>();
        seriesByCandidate.forEach((candidate, series) -> {
            if (containsAnySeries(groups.requireFamily(candidate, family.name()).family(), series, lookupBudget)) {
                duplicates.add(candidate);
            }
        });
        return lookupBudget.isExceeded() ? null : duplicates;
    }

    private List<GroupingKey> findByScan(
            SortedTree<GroupingKey, Integer> holders, GroupingKey key, GroupFamily family, WorkBudget totalBudget) {
        Set<ByteBuffer> series = new HashSet<>();
        for (MetricCursor metric = family.family().cursor(); metric.nextMetric(); ) {
            totalBudget.spend(SERIES_STEPS, labelBytes(metric));
            series.add(encodedLabels(metric));
        }
        List<GroupingKey> duplicates = new ArrayList<>();
        for (Leaf<GroupingKey, Integer> leaf : holders) {
            if (totalBudget.isExceeded()) {
                break;
            }
            IntFunction<MetricFamily> others = createFamilyReader(leaf, family.name());
            for (int i = 0; i < leaf.size(); i++) {
                if (!leaf.key(i).equals(key) && containsAnySeries(others.apply(i), series, totalBudget)) {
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
    private IntFunction<MetricFamily> createFamilyReader(Leaf<GroupingKey, Integer> leaf, String name) {
        if (PushTimeGauges.isReservedName(name)) {
            return leaf.computeIfAbsent(CachedTimeFamilies.class, sameLeaf -> readTimeFamilies(sameLeaf, name)).families
                    ::get;
        }
        List<Group> holders = groups.byKey().valuesFor(leaf);
        return position -> holders.get(position).metrics(name);
    }

    private CachedTimeFamilies readTimeFamilies(Leaf<GroupingKey, Integer> leaf, String name) {
        return new CachedTimeFamilies(groups.byKey().valuesFor(leaf).stream()
                .map(group -> group.metrics(name))
                .toList());
    }

    /** Returns whether the family contains any of the given series, or false if the budget is exceeded. */
    private static boolean containsAnySeries(MetricFamily family, Set<ByteBuffer> series, WorkBudget budget) {
        for (MetricCursor metric = family.cursor(); metric.nextMetric(); ) {
            if (!budget.spend(SERIES_STEPS, labelBytes(metric))) {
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
