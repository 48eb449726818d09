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
 * Finds the other groups that have a series of a given family. The cost depends on that family, not on the size of the store.
 *
 * <p>There are two exact ways, and neither needs an index of series. {@link DuplicateCandidateFinder} is expensive if the series contain many kinds of
 * grouping keys. A scan of the groups of the job is expensive if there are many. Both run in turn until one is complete.
 */
final class DuplicateSeries extends DuplicateSearch {
    private static final long READ_STEPS = 8;

    /** The look-up begins with this much work for each byte of the family. That is enough for usual labels, which thus need no scan. */
    private static final long HEAD_START_PER_BYTE = 3;

    /** Up to this number of comparisons, the scan costs less than a single look-up. */
    private static final long ONLY_SCANNED_MAX = 4;

    private final GroupsDelta groups;
    private final EntryWorkMeter work;

    DuplicateSeries(GroupsDelta groups, EntryWorkMeter work) {
        this.groups = groups;
        this.work = work;
    }

    /** Only unchecked pushes store a series twice. */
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

    /** Returns the work to get a family from its group, in the bytes of {@link EntryWorkMeter}. Only a small one has to be unpacked. */
    static long workToRead(GroupFamily family) {
        long bytes = family.byteCount();
        return READ_STEPS * EntryWorkMeter.STEP_BYTES + (bytes > PackedFamilies.METRIC_BYTES_MAX ? 0 : bytes);
    }

    /** One search. Its work is in the bytes of {@link EntryWorkMeter}. */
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
            // A removal has no limit to be excused from, and its group may be far larger than one push.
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

        /** Returns whether the scan has to continue. */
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
