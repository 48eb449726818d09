package dev.quorumgate.state.delta;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.view.DeletedGroup;
import dev.quorumgate.state.view.EntryWorkMeter;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.Trash;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The mutable working copy of the {@link Trash} while a batch is applied. Not thread-safe. */
public final class TrashDelta {
    private static final long GROUP_STEPS = 40;
    private static final long FAMILY_STEPS = 3;

    private final GroupsDelta groups;
    private final EntryFormat format;
    private final EntryWorkMeter work;
    private final long timeNanos;
    private final long bytesMax;
    private final Consumer<GroupingKey> afterDrop;
    private Trash trash;

    /** The ID of the deletion for which {@link #bytesOfLaterDeletions} was computed. */
    private long currentDeletion = -1;

    private long bytesOfLaterDeletions;

    /**
     * Creates a working copy of the trash.
     *
     * @param afterDrop called with the key of each group that can no longer be restored
     */
    TrashDelta(
            Trash trash, GroupsDelta groups, OptionalLong bytesMax, long timeNanos, Consumer<GroupingKey> afterDrop) {
        this.trash = trash;
        this.groups = groups;
        this.format = groups.format();
        this.work = groups.work();
        this.bytesMax = bytesMax.orElse(trash.bytes());
        this.timeNanos = timeNanos;
        this.afterDrop = afterDrop;
    }

    Trash current() {
        return trash;
    }

    void restore(Trash savepoint) {
        trash = savepoint;
    }

    /** Returns the deleted group with the given key, or null if it is not in the trash or has expired. */
    public @Nullable DeletedGroup group(GroupingKey key) {
        DeletedGroup deleted = trash.byKey().get(key);
        return deleted == null || deleted.isExpired(timeNanos) ? null : deleted;
    }

    /** Returns the series that a deletion removed from the given group, or null if they cannot be restored. */
    public @Nullable DeletedGroup series(GroupingKey key, long deletion) {
        DeletedGroup deleted = series(deletion);
        return deleted == null || !deleted.key().equals(key) ? null : deleted;
    }

    /** Returns the series that a deletion removed, or null if they cannot be restored. */
    public @Nullable DeletedGroup series(long deletion) {
        DeletedGroup deleted = trash.series().get(deletion);
        return deleted == null || deleted.isExpired(timeNanos) ? null : deleted;
    }

    /**
     * Adds a group that is about to be deleted. {@link #shrink} later evicts older deletions to free the space.
     *
     * @param deletion the sequence number of the command that started the deletion
     * @return false if the group does not fit, because this deletion has filled the trash
     */
    public boolean add(Group group, DeletedGroup.Remains remains, long deletion) {
        DeletedGroup earlier = group(group.key());
        boolean hasLess =
                !group.wasPushed() && earlier != null && earlier.group().wasPushed();
        if (!format.keepsHistory() || (hasLess && !(group.isExpired() && format.restoresExpiredGroups()))) {
            return true; // a refused push's record must not replace metrics
        }
        // The metrics of an expired group have the same push time, so they move to this deletion.
        Group kept = hasLess ? Objects.requireNonNull(earlier).group() : group;
        Optional.ofNullable(trash.byKey().get(group.key())).ifPresent(this::remove);
        spendOn(kept);
        DeletedGroup deleted = new DeletedGroup(kept, deletion, timeNanos, remains);
        boolean fits = deleted.bytes() <= roomFor(deletion);
        if (fits) {
            trash = trash.with(deleted);
        } else {
            afterDrop.accept(group.key());
        }
        return fits;
    }

    /** Adds deleted series, replacing any series stored for the same deletion. Returns false if they do not fit. */
    public boolean addSeries(DeletedGroup series) {
        spendOn(series.group());
        boolean fits = series.bytes() <= roomFor(series.deletion()) + trash.bytesOf(series.deletion());
        if (fits) {
            trash = trash.withSeries(series);
        }
        return fits;
    }

    /** Returns the restorable series deletions of one group. */
    public List<DeletedGroup> seriesOf(GroupingKey key) {
        work.spendExcused(trash.series().size(), 0);
        List<DeletedGroup> found = new ArrayList<>();
        trash.series().forEachEntry((id, deleted) -> {
            if (groups.presentKey(deleted.key()).equals(key) && !deleted.isExpired(timeNanos)) {
                found.add(deleted);
            }
        });
        return found;
    }

    /** Replaces a deleted group or a series deletion with the portion that remains in the trash. */
    public void reduce(DeletedGroup rest) {
        spendOn(rest.group());
        trash = trash.series().get(rest.deletion()) == null ? trash.with(rest) : trash.withSeries(rest);
    }

    public void remove(DeletedGroup deleted) {
        spendOn(deleted.group());
        trash = trash.without(deleted);
    }

    /**
     * Returns the bytes still available to a deletion. Later deletions can overtake a deletion that spans several
     * entries, and are not evicted for it.
     */
    private long roomFor(long deletion) {
        if (format.deletesInSteps() && deletion != currentDeletion) {
            currentDeletion = deletion;
            bytesOfLaterDeletions = trash.bytesAfter(deletion);
        }
        return bytesMax - bytesOfLaterDeletions - trash.bytesOf(deletion);
    }

    /**
     * Evicts the oldest groups until the trash fits the log entry's size limit. Only deletions call this; otherwise any
     * entry during a brief alarm would empty the trash.
     */
    public void shrink() {
        if (format.keepsHistory()) {
            shrinkTo(bytesMax, EntryWorkMeter.SLICE_STEPS / 2);
        }
    }

    /** Resumes a {@link #shrink} that paused at its work limit. */
    public void continueShrinking() {
        groups.backlog().trashBytesGoal().ifPresent(goal -> shrinkTo(goal, EntryWorkMeter.SLICE_STEPS));
    }

    private void shrinkTo(long bytes, long stepsMax) {
        dropOldest(bytes, stepsMax);
        OptionalLong goal = trash.bytes() > bytes ? OptionalLong.of(bytes) : OptionalLong.empty();
        groups.setBacklog(groups.backlog().withTrashBytesGoal(goal));
    }

    /** Evicts expired groups, and the oldest groups while the trash exceeds the target size. */
    void dropOldest(long bytesLeft, long stepsMax) {
        long pauseAt = format.deletesInSteps() ? work.steps() + stepsMax : Long.MAX_VALUE;
        DeletedGroup oldest = trash.oldest();
        while (oldest != null && (oldest.isExpired(timeNanos) || trash.bytes() > bytesLeft) && work.steps() < pauseAt) {
            remove(oldest);
            afterDrop.accept(oldest.key());
            oldest = trash.oldest();
        }
    }

    /** Charges the work of adding or removing a group. Computing the group's size and hash reads all its families. */
    private void spendOn(Group group) {
        work.spendExcused(
                GROUP_STEPS + FAMILY_STEPS * group.families().size(),
                4L * group.key().encoded().length + 3 * group.families().workToUnpack());
    }
}
