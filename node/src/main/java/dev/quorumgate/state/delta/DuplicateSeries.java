package dev.quorumgate.state.delta;

import dev.quorumgate.common.tree.SortedTree;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.state.view.EntryWorkMeter;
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
final class DuplicateSeries extends DuplicateSearch {
    private static final long READ_STEPS = 8;

    /**
     * The work that the candidate lookup may do before the scan starts, per byte of the family. This suffices for
     * typical labels, which therefore need no scan.
     */
    private static final long HEAD_START_PER_BYTE = 3;

    /** The maximum number of comparisons for which a scan is cheaper than a single lookup. */
    private static final long ONLY_SCANNED_MAX = 4;

    private final GroupsDelta groups;
    private final EntryWorkMeter work;

    DuplicateSeries(GroupsDelta groups, EntryWorkMeter work) {
        this.groups = groups;
        this.work = work;
    }

    /** Returns true only if duplicate series are stored, which requires a push without the consistency check. */
    @Override
    boolean isNeededToRemoveFrom(FamilyIndexEntry named) {
        return named.hasDuplicateSeries();
    }

    @Override
    boolean isExceeded() {
        return false; // EntryWorkMeter throws instead
    }

    @Override
    List<GroupingKey> among(
            SortedTree<GroupingKey, Integer> holders, GroupingKey key, GroupFamily held, boolean isLimited) {
        boolean isAlone = holders.isEmpty() || (holders.size() == 1 && holders.get(key) != null);
        if (isAlone || !groups.labelNameSets().areMixedIn(key.job())) {
            return List.of();
        }
        return new Search(holders, key, held, isLimited).run();
    }

    /**
     * Returns the cost of reading a family from its group, in bytes as counted by {@link EntryWorkMeter}. Only small
     * families must be unpacked.
     */
    static long workToRead(GroupFamily family) {
        long bytes = family.byteCount();
        return READ_STEPS * EntryWorkMeter.STEP_BYTES + (bytes > PackedFamilies.METRIC_BYTES_MAX ? 0 : bytes);
    }

    /** The state of one interleaved lookup and scan. Work is measured in bytes, as in {@link EntryWorkMeter}. */
    private final class Search {
        private final SortedTree<GroupingKey, Integer> holders;
        private final GroupingKey key;
        private final GroupFamily held;
        private final boolean isLimited;
        private final long headStart;
        private final boolean isOnlyScanned;
        private final DuplicateCandidateFinder lookUp;
        private final List<GroupingKey> scannedDuplicates = new ArrayList<>();
        private long scanWork;

        Search(SortedTree<GroupingKey, Integer> holders, GroupingKey key, GroupFamily held, boolean isLimited) {
            this.holders = holders;
            this.key = key;
            this.held = held;
            this.isLimited = isLimited;
            // A removal has no work limit to be exempt from, and its group may be far larger than one push.
            this.headStart = isLimited ? HEAD_START_PER_BYTE * held.byteCount() : 0;
            this.isOnlyScanned = (long) holders.size() * held.metricCount() <= ONLY_SCANNED_MAX;
            this.lookUp = new DuplicateCandidateFinder(groups, holders, key, held);
        }

        List<GroupingKey> run() {
            work.spendExcused(EntryWorkMeter.Kind.COMPARISONS, READ_STEPS, 0);
            String job = key.job();
            holders.visitFrom(
                    GroupingKey.ofJob(job), (other, duplicates) -> other.job().equals(job) && visit(other));
            return lookUp.isComplete() ? lookUp.duplicates() : scannedDuplicates;
        }

        /** Lets the lookup catch up with the scan, and then scans one group. Returns whether the scan must continue. */
        private boolean visit(GroupingKey other) {
            if (other.equals(key)) {
                return true;
            }
            while (!isOnlyScanned && !lookUp.isComplete() && lookUp.work() <= headStart + scanWork) {
                long before = lookUp.work();
                lookUp.advance();
                spend(lookUp.work() - before, isLimited && lookUp.work() > headStart);
            }
            if (!lookUp.isComplete() && sharesSeries(groups.held(other, held.name()))) {
                scannedDuplicates.add(other);
            }
            return !lookUp.isComplete();
        }

        private boolean sharesSeries(GroupFamily other) {
            scanned(workToRead(other));
            boolean isSmaller = other.metricCount() < held.metricCount();
            SeriesFinder larger = new SeriesFinder(isSmaller ? held : other);
            MetricCursor smaller = (isSmaller ? other : held).family().cursor();
            boolean isShared = false;
            while (!isShared && !larger.isAtEnd() && smaller.nextMetric()) {
                isShared = larger.has(smaller);
                scanned(larger.takeWork());
            }
            return isShared;
        }

        private void scanned(long bytes) {
            scanWork += bytes;
            spend(bytes, isLimited);
        }

        private void spend(long bytes, boolean canFail) {
            if (canFail) {
                work.spend(EntryWorkMeter.Kind.COMPARISONS, 0, bytes);
            } else {
                work.spendExcused(EntryWorkMeter.Kind.COMPARISONS, 0, bytes);
            }
        }
    }
}
