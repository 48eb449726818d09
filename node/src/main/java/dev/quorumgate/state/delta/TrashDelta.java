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

/** The next {@link Trash} while a batch is applied. For one thread. */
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

    /** The deletion that {@link #bytesOfLaterDeletions} was counted for. */
    private long currentDeletion = -1;

    private long bytesOfLaterDeletions;

    /** @param afterDrop gets the key of each group that can no longer be restored */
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

    /** Returns a group that can be restored; null if there is none. */
    public @Nullable DeletedGroup group(GroupingKey key) {
        DeletedGroup deleted = trash.byKey().get(key);
        return deleted == null || deleted.isExpired(timeNanos) ? null : deleted;
    }

    /** Returns the series of a deletion that can be restored; null if there are none. */
    public @Nullable DeletedGroup series(GroupingKey key, long deletion) {
        DeletedGroup deleted = series(deletion);
        return deleted == null || !deleted.key().equals(key) ? null : deleted;
    }

    /** The same for any group. */
    public @Nullable DeletedGroup series(long deletion) {
        DeletedGroup deleted = trash.series().get(deletion);
        return deleted == null || deleted.isExpired(timeNanos) ? null : deleted;
    }

    /**
     * Adds a group that is about to be deleted. Earlier deletions make room for it in {@link #shrink}.
     *
     * @param deletion the sequence number of the command that began the deletion
     * @return false if the deletion has filled the trash, so that the group does not fit
     */
    public boolean add(Group group, DeletedGroup.Remains remains, long deletion) {
        DeletedGroup earlier = group(group.key());
        boolean hasLess =
                !group.wasPushed() && earlier != null && earlier.group().wasPushed();
        if (!format.keepsHistory() || (hasLess && !(group.isExpired() && format.restoresExpiredGroups()))) {
            return true; // the mere record of a refused push must not replace metrics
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

    /** Adds deleted series, in place of those of the same deletion. Returns false if they do not fit. */
    public boolean addSeries(DeletedGroup series) {
        spendOn(series.group());
        boolean fits = series.bytes() <= roomFor(series.deletion()) + trash.bytesOf(series.deletion());
        if (fits) {
            trash = trash.withSeries(series);
        }
        return fits;
    }

    /** Returns the deletions of series from one group. */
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

    /** Replaces a deleted group, or the series of a deletion, by a part of them. */
    public void reduce(DeletedGroup rest) {
        spendOn(rest.group());
        trash = trash.series().get(rest.deletion()) == null ? trash.with(rest) : trash.withSeries(rest);
    }

    public void remove(DeletedGroup deleted) {
        spendOn(deleted.group());
        trash = trash.without(deleted);
    }

    /** A deletion in steps can be overtaken by later ones, which do not make room for it. */
    private long roomFor(long deletion) {
        if (format.deletesInSteps() && deletion != currentDeletion) {
            currentDeletion = deletion;
            bytesOfLaterDeletions = trash.bytesAfter(deletion);
        }
        return bytesMax - bytesOfLaterDeletions - trash.bytesOf(deletion);
    }

    /** Drops the oldest groups until the trash has the size of this entry. Only deletions call it, or any entry during a short alarm would empty the trash. */
    public void shrink() {
        if (format.keepsHistory()) {
            shrinkTo(bytesMax, EntryWorkMeter.SLICE_STEPS / 2);
        }
    }

    /** Continues a {@link #shrink} that was too much work. */
    public void continueShrinking() {
        groups.backlog().trashBytesGoal().ifPresent(goal -> shrinkTo(goal, EntryWorkMeter.SLICE_STEPS));
    }

    private void shrinkTo(long bytes, long stepsMax) {
        dropOldest(bytes, stepsMax);
        OptionalLong goal = trash.bytes() > bytes ? OptionalLong.of(bytes) : OptionalLong.empty();
        groups.setBacklog(groups.backlog().withTrashBytesGoal(goal));
    }

    /** Drops the groups that have expired, and the oldest ones beyond this size. */
    void dropOldest(long bytesLeft, long stepsMax) {
        long pauseAt = format.deletesInSteps() ? work.steps() + stepsMax : Long.MAX_VALUE;
        DeletedGroup oldest = trash.oldest();
        while (oldest != null && (oldest.isExpired(timeNanos) || trash.bytes() > bytesLeft) && work.steps() < pauseAt) {
            remove(oldest);
            afterDrop.accept(oldest.key());
            oldest = trash.oldest();
        }
    }

    /** Counts the work to add a group or to remove it. Its size and its hash need all its families. */
    private void spendOn(Group group) {
        work.spendExcused(
                GROUP_STEPS + FAMILY_STEPS * group.families().size(),
                4L * group.key().encoded().length + 3 * group.families().workToUnpack());
    }
}
