package dev.quorumgate.state.delta;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.runs.PingGauges;
import dev.quorumgate.state.view.DeletedGroup;
import dev.quorumgate.state.view.EntryWorkLimiter;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.Trash;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The mutable working copy of the {@link Trash} while a batch is applied. Not thread-safe. */
public final class TrashDelta {
    private static final long GROUP_STEPS = 40;
    private static final long FAMILY_STEPS = 3;

    private final GroupsDelta groups;
    private final EntryFormat format;
    private final EntryWorkLimiter work;
    private final long timeNanos;
    private final long bytesMax;
    private final Consumer<GroupingKey> onEvicted;
    private Trash trash;

    /** The ID of the deletion for which {@link #bytesOfLaterDeletions} was computed. */
    private long currentDeletion = -1;

    private long bytesOfLaterDeletions;

    /**
     * Creates a working copy of the trash.
     *
     * @param onEvicted called with the key of each group that can no longer be restored
     */
    TrashDelta(
            Trash trash, GroupsDelta groups, OptionalLong bytesMax, long timeNanos, Consumer<GroupingKey> onEvicted) {
        this.trash = trash;
        this.groups = groups;
        this.format = groups.format();
        this.work = groups.workMeter();
        this.bytesMax = bytesMax.orElse(trash.bytes());
        this.timeNanos = timeNanos;
        this.onEvicted = onEvicted;
    }

    Trash snapshot() {
        return trash;
    }

    void rollBackTo(Trash savepoint) {
        trash = savepoint;
    }

    /** Returns the deleted group with the given key, or null if it is not in the trash or has expired. */
    public @Nullable DeletedGroup findGroup(GroupingKey key) {
        DeletedGroup deleted = trash.byKey().get(key);
        return deleted == null || deleted.isExpired(timeNanos) ? null : deleted;
    }

    /** Returns the group as the given deletion removed it, or null if it cannot be restored. */
    public @Nullable DeletedGroup findGroup(GroupingKey key, long deletion) {
        DeletedGroup earlier = trash.earlier().get(new Trash.Id(key, deletion));
        DeletedGroup deleted = earlier == null ? trash.byKey().get(key) : earlier;
        return deleted == null || deleted.deletion() != deletion || deleted.isExpired(timeNanos) ? null : deleted;
    }

    /** Returns the IDs of the deletions that hold a version of the group, oldest first. */
    public List<Long> findGroupDeletions(GroupingKey key) {
        return Stream.concat(
                        trash
                                .earlier()
                                .valuesFrom(new Trash.Id(key, 0), id -> id.key().equals(key))
                                .stream(),
                        Stream.ofNullable(findGroup(key)))
                .map(DeletedGroup::deletion)
                .toList();
    }

    /** Returns whether the group was deleted again after this deletion. */
    public boolean isEarlier(DeletedGroup deleted) {
        return trash.isEarlier(deleted);
    }

    /** Returns the series that a deletion removed from the given group, or null if they cannot be restored. */
    public @Nullable DeletedGroup findDeletedSeries(GroupingKey key, long deletion) {
        DeletedGroup deleted = findDeletedSeries(deletion);
        return deleted == null || !deleted.key().equals(key) ? null : deleted;
    }

    /** Returns the series that a deletion removed, or null if they cannot be restored. */
    public @Nullable DeletedGroup findDeletedSeries(long deletion) {
        DeletedGroup deleted = trash.series().get(deletion);
        return deleted == null || deleted.isExpired(timeNanos) ? null : deleted;
    }

    /**
     * Adds a group that is about to be deleted. {@link #shrink} later evicts older deletions to free the space.
     *
     * @param deletion the sequence number of the command that started the deletion
     * @return false if the group does not fit, because this deletion has filled the trash
     */
    public boolean add(Group group, DeletedGroup.UndoState undoState, long deletion) {
        DeletedGroup earlier = findGroup(group.key());
        boolean wouldLoseMetrics =
                !group.wasPushed() && earlier != null && earlier.group().wasPushed();
        if (!format.supportsHistoryAndTrash()
                || (wouldLoseMetrics && !(group.isExpired() && format.restoresExpiredGroups()))) {
            return true; // a refused push's record must not replace metrics
        }
        // The metrics of an expired group have the same push time, so they move to this deletion.
        Group kept = wouldLoseMetrics ? Objects.requireNonNull(earlier).group() : group;
        Optional.ofNullable(trash.byKey().get(group.key())).ifPresent(this::remove);
        if (earlier != null && earlier.deletion() != deletion && wouldLoseTotals(earlier.group(), kept)) {
            chargeGroupWork(earlier.group());
            trash = trash.withEarlier(earlier);
        }
        chargeGroupWork(kept);
        DeletedGroup deleted = new DeletedGroup(kept, deletion, timeNanos, undoState);
        boolean fits = deleted.bytes() <= availableBytesFor(deletion);
        if (fits) {
            trash = trash.with(deleted);
        } else {
            onEvicted.accept(group.key());
        }
        return fits;
    }

    /**
     * Returns whether a group in the trash holds totals that the group's next version does not take over. Other groups
     * are replaced, so that a job that deletes its group after each run does not fill the trash.
     */
    @SuppressWarnings("ReferenceEquality") // equal values may be different counts
    private boolean wouldLoseTotals(Group trashed, Group next) {
        return format.keepsEachDeletionOfTotals()
                && trashed.families() != next.families()
                && !trashed.familyNames().stream().allMatch(PingGauges::isPingGauge)
                && (trashed.hasExports()
                        || (groups.checkKeyLength(trashed.key()).isEmpty()
                                && groups.aggregationOf(trashed.key()).isPresent()));
    }

    /** Adds deleted series, replacing any series stored for the same deletion. Returns false if they do not fit. */
    public boolean addSeries(DeletedGroup series) {
        chargeGroupWork(series.group());
        boolean fits =
                series.bytes() <= availableBytesFor(series.deletion()) + trash.bytesOfDeletion(series.deletion());
        if (fits) {
            trash = trash.withSeries(series);
        }
        return fits;
    }

    /** Returns the restorable series deletions of one group. */
    public List<DeletedGroup> findSeriesDeletions(GroupingKey key) {
        work.spendExempt(trash.series().size(), 0);
        List<DeletedGroup> found = new ArrayList<>();
        trash.series().forEachEntry((id, deleted) -> {
            if (groups.resolveKey(deleted.key()).equals(key) && !deleted.isExpired(timeNanos)) {
                found.add(deleted);
            }
        });
        return found;
    }

    /** Replaces a deleted group or a series deletion with the portion that remains in the trash. */
    public void replaceWithRemainder(DeletedGroup remainder) {
        chargeGroupWork(remainder.group());
        if (trash.series().get(remainder.deletion()) != null) {
            trash = trash.withSeries(remainder);
        } else {
            trash = trash.isEarlier(remainder) ? trash.withEarlier(remainder) : trash.with(remainder);
        }
    }

    public void remove(DeletedGroup deleted) {
        chargeGroupWork(deleted.group());
        trash = trash.without(deleted);
    }

    /**
     * Returns the bytes still available to a deletion. Later deletions can overtake a deletion that spans several
     * entries, and are not evicted for it.
     */
    private long availableBytesFor(long deletion) {
        if (format.supportsMultiEntryDeletion() && deletion != currentDeletion) {
            currentDeletion = deletion;
            bytesOfLaterDeletions = trash.bytesOfLaterDeletions(deletion);
        }
        return bytesMax - bytesOfLaterDeletions - trash.bytesOfDeletion(deletion);
    }

    /**
     * Evicts the oldest groups until the trash fits the log entry's size limit. Only deletions call this, so a leader
     * with a smaller limit evicts nothing until then.
     */
    public void shrink() {
        if (format.supportsHistoryAndTrash()) {
            shrinkTo(bytesMax, EntryWorkLimiter.SLICE_UNITS / 2);
        }
    }

    /** Resumes a {@link #shrink} that paused at its work limit. */
    public void continueShrinking() {
        groups.backlog().trashBytesGoal().ifPresent(goal -> shrinkTo(goal, EntryWorkLimiter.SLICE_UNITS));
    }

    private void shrinkTo(long bytes, long stepsMax) {
        evictOldest(bytes, stepsMax);
        OptionalLong goal = trash.bytes() > bytes ? OptionalLong.of(bytes) : OptionalLong.empty();
        groups.setBacklog(groups.backlog().withTrashBytesGoal(goal));
    }

    /** Evicts expired groups, and the oldest groups while the trash exceeds the target size. */
    void evictOldest(long targetBytes, long stepsMax) {
        long pauseAt = format.supportsMultiEntryDeletion() ? work.unitsUsed() + stepsMax : Long.MAX_VALUE;
        DeletedGroup oldest = trash.oldestEntry();
        while (oldest != null
                && (oldest.isExpired(timeNanos) || trash.bytes() > targetBytes)
                && work.unitsUsed() < pauseAt) {
            remove(oldest);
            onEvicted.accept(oldest.key());
            oldest = trash.oldestEntry();
        }
    }

    /** Charges the work of adding or removing a group. Computing the group's size and hash reads all its families. */
    private void chargeGroupWork(Group group) {
        work.spendExempt(
                GROUP_STEPS + FAMILY_STEPS * group.families().size(),
                4L * group.key().encoded().length + 3 * group.families().workToUnpack());
    }
}
