package dev.quorumgate.state.delta;

import dev.quorumgate.common.tree.SortedTree;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.state.view.EntryWorkLimiter;
import dev.quorumgate.state.view.FamilyIndexEntry;
import dev.quorumgate.state.view.GroupFamily;
import dev.quorumgate.state.view.PackedFamilies;
import dev.quorumgate.state.view.SeriesFinder;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds the other groups that share a series with a given family. The cost depends on that family, not on the size of
 * the store.
 *
 * <p>There are two exact strategies, and neither needs a series index. A candidate lookup
 * ({@link DuplicateCandidateFinder}) is expensive if the series' labels contain many sets of grouping label names. A
 * scan of the job's groups is expensive if the job has many groups. The two are interleaved until either completes.
 */
final class DuplicateSeriesSearch extends DuplicateSearch {
    private static final long READ_STEPS = 8;

    /**
     * The work that the candidate lookup may do before the scan starts, per byte of the family. This suffices for
     * typical labels, which therefore need no scan.
     */
    private static final long HEAD_START_PER_BYTE = 3;

    /** The maximum number of comparisons for which a scan is cheaper than a single lookup. */
    private static final long SCAN_ONLY_COMPARISONS_MAX = 4;

    private final GroupsDelta groups;
    private final EntryWorkLimiter work;

    DuplicateSeriesSearch(GroupsDelta groups, EntryWorkLimiter work) {
        this.groups = groups;
        this.work = work;
    }

    /** Returns true only if duplicate series are stored, which requires a push without the consistency check. */
    @Override
    boolean isRequiredOnRemoval(FamilyIndexEntry indexEntry) {
        return indexEntry.hasDuplicateSeries();
    }

    @Override
    boolean isWorkLimitExceeded() {
        return false; // EntryWorkLimiter throws instead
    }

    @Override
    List<GroupingKey> findDuplicates(
            SortedTree<GroupingKey, Integer> holders, GroupingKey key, GroupFamily family, boolean isLimited) {
        boolean hasNoOtherHolder = holders.isEmpty() || (holders.size() == 1 && holders.get(key) != null);
        if (hasNoOtherHolder || !groups.labelNameSets().hasMixedLabelNames(key.job())) {
            return List.of();
        }
        return new InterleavedSearch(holders, key, family, isLimited).run();
    }

    /**
     * Returns the cost of reading a family from its group, in bytes as counted by {@link EntryWorkLimiter}. Only small
     * families must be unpacked.
     */
    static long estimateReadCost(GroupFamily family) {
        long bytes = family.byteCount();
        return READ_STEPS * EntryWorkLimiter.BYTES_PER_UNIT + (bytes > PackedFamilies.METRIC_BYTES_MAX ? 0 : bytes);
    }

    /** The state of one interleaved lookup and scan. Work is measured in bytes, as in {@link EntryWorkLimiter}. */
    private final class InterleavedSearch {
        private final SortedTree<GroupingKey, Integer> holders;
        private final GroupingKey key;
        private final GroupFamily family;
        private final boolean isLimited;
        private final long headStart;
        private final boolean isScanOnly;
        private final DuplicateCandidateFinder lookup;
        private final List<GroupingKey> scannedDuplicates = new ArrayList<>();
        private long scanWork;

        InterleavedSearch(
                SortedTree<GroupingKey, Integer> holders, GroupingKey key, GroupFamily family, boolean isLimited) {
            this.holders = holders;
            this.key = key;
            this.family = family;
            this.isLimited = isLimited;
            // A removal has no work limit to be exempt from, and its group may be far larger than one push.
            this.headStart = isLimited ? HEAD_START_PER_BYTE * family.byteCount() : 0;
            this.isScanOnly = (long) holders.size() * family.metricCount() <= SCAN_ONLY_COMPARISONS_MAX;
            this.lookup = new DuplicateCandidateFinder(groups, holders, key, family);
        }

        List<GroupingKey> run() {
            work.spendExempt(EntryWorkLimiter.Kind.COMPARISONS, READ_STEPS, 0);
            String job = key.job();
            holders.visitFrom(
                    GroupingKey.ofJob(job), (other, duplicates) -> other.job().equals(job) && visitGroup(other));
            return lookup.isComplete() ? lookup.duplicates() : scannedDuplicates;
        }

        /** Lets the lookup catch up with the scan, and then scans one group. Returns whether the scan must continue. */
        private boolean visitGroup(GroupingKey other) {
            if (other.equals(key)) {
                return true;
            }
            while (!isScanOnly && !lookup.isComplete() && lookup.workBytes() <= headStart + scanWork) {
                long before = lookup.workBytes();
                lookup.advance();
                spendWork(lookup.workBytes() - before, isLimited && lookup.workBytes() > headStart);
            }
            if (!lookup.isComplete() && sharesSeries(groups.requireFamily(other, family.name()))) {
                scannedDuplicates.add(other);
            }
            return !lookup.isComplete();
        }

        private boolean sharesSeries(GroupFamily other) {
            recordScanWork(estimateReadCost(other));
            boolean isSmaller = other.metricCount() < family.metricCount();
            SeriesFinder larger = new SeriesFinder(isSmaller ? family : other);
            MetricCursor smaller = (isSmaller ? other : family).family().cursor();
            boolean isShared = false;
            while (!isShared && !larger.isAtEnd() && smaller.nextMetric()) {
                isShared = larger.contains(smaller);
                recordScanWork(larger.getAndResetWork());
            }
            return isShared;
        }

        private void recordScanWork(long bytes) {
            scanWork += bytes;
            spendWork(bytes, isLimited);
        }

        private void spendWork(long bytes, boolean canFail) {
            if (canFail) {
                work.spend(EntryWorkLimiter.Kind.COMPARISONS, 0, bytes);
            } else {
                work.spendExempt(EntryWorkLimiter.Kind.COMPARISONS, 0, bytes);
            }
        }
    }
}
