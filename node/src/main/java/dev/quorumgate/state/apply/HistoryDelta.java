package dev.quorumgate.state.apply;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.runs.PushHistory;
import dev.quorumgate.state.runs.RefusedGroups;
import dev.quorumgate.state.runs.Run;
import dev.quorumgate.state.senders.Senders;
import dev.quorumgate.state.view.AppliedBatches;
import dev.quorumgate.state.view.DeletedGroup;
import dev.quorumgate.state.view.EntryWork;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.Groups;
import dev.quorumgate.state.view.History;
import dev.quorumgate.state.view.IdempotencyKeys;
import dev.quorumgate.state.view.ImportedKeys;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The next {@link History} while a batch is applied. For one thread. */
final class HistoryDelta {
    /** The work of an entry for groups and keys that have become too old. Later entries drop the rest, which counts as gone meanwhile. */
    private static final long AGED_STEPS_MAX = EntryWork.SLICE_STEPS / 8;

    private static final long KEY_STEPS = 15;
    private static final long JOB_STEPS = 10;
    private static final long TRASH_STEPS = 40;
    private static final long TRASH_FAMILY_STEPS = 3;

    private final Groups before;
    private final GroupsDelta groups;
    private final EntryWork work;
    private final EntryFormat format;
    private final long timeNanos;
    private final long trashBytesMax;

    /** The jobs that may have lost their last group. */
    private final Set<String> shrunkJobs = new TreeSet<>();

    private History history;

    /** The deletion that {@link #bytesOfLaterDeletions} was counted for. */
    private long currentDeletion = -1;

    private long bytesOfLaterDeletions;

    HistoryDelta(Groups before, GroupsDelta groups, Batch batch, long timeNanos) {
        this.before = before;
        this.history = before.history();
        this.groups = groups;
        this.work = groups.work();
        this.timeNanos = timeNanos;
        this.format = groups.format();
        this.trashBytesMax = batch.trashBytesMax().orElse(history.trash().bytes());
        // Only a deletion applies the size. Otherwise any entry during a short alarm would empty the trash.
        trimTrash(Long.MAX_VALUE, AGED_STEPS_MAX);
        while (history.keys().hasExcess(timeNanos) && !work.hasUsed(2 * AGED_STEPS_MAX)) {
            work.spend(KEY_STEPS, 0);
            history = history.with(history.keys().withoutOldest());
        }
    }

    History savepoint() {
        return history;
    }

    void restore(History savepoint) {
        history = savepoint;
    }

    /** Records that a run of a group has ended, with a push or a ping. */
    void ran(GroupingKey key) {
        if (!format.keepsHistory()) {
            return;
        }
        String job = key.job();
        long seconds = TimeUnit.NANOSECONDS.toSeconds(timeNanos);
        PushHistory old = history.jobs().get(job);
        if (old == null || old.last() < seconds) {
            work.spendExcused(JOB_STEPS, 0);
            boolean isRepeat = before.byKey().get(key) != null || deleted(key) != null;

            history = history.withJob(
                    job, old == null ? PushHistory.of(seconds) : old.with(seconds, isRepeat, format.historyDepth()));
        }
    }

    /** Records a ping of a stored group. It ends the refusal of an earlier ping, but not that of a push. */
    void pinged(GroupingKey key, boolean isEnd) {
        RefusedGroups.Entry earlier = history.refused().byKey().get(key);
        if (earlier != null && earlier.refusal().kind() == Run.Kind.PING_REFUSED) {
            forgetRefusal(key);
        }
        if (isEnd) {
            ran(key);
        }
    }

    /** Records a refused push to a group that does not exist. */
    void refused(RefusedGroups.Entry entry) {
        history = history.with(history.refused().admitting(entry));
    }

    void forgetRefusal(GroupingKey key) {
        if (!history.refused().byKey().isEmpty()) {
            history = history.with(history.refused().without(key));
        }
    }

    void forgetRefusals() {
        history = history.with(RefusedGroups.EMPTY);
    }

    /**
     * Records that an import has offered a group, so that its deletions are remembered from now on.
     *
     * @param sequence see {@link ImportedKeys.Entry#sequence}
     */
    void imported(GroupingKey key, long sequence) {
        imported(key, new ImportedKeys.Entry(deletedAtNanos(key), sequence));
    }

    private void imported(GroupingKey key, ImportedKeys.Entry entry) {
        work.spendExcused(JOB_STEPS, 0);
        history = history.with(history.imports().with(key.hash64(), entry));
    }

    ImportedKeys.Entry importOf(GroupingKey key) {
        return Objects.requireNonNullElse(history.imports().byKeyHash().get(key.hash64()), ImportedKeys.Entry.NONE);
    }

    /** Returns when a group was last deleted or expired, as far as that is remembered; otherwise 0. */
    long deletedAtNanos(GroupingKey key) {
        DeletedGroup deleted = deleted(key);
        return Math.max(
                deleted == null ? 0 : deleted.deletedAtNanos(), importOf(key).deletedAtNanos());
    }

    /**
     * Puts a group that is about to be deleted into the trash. Earlier deletions make room for it in {@link #limitTrash}.
     *
     * @param deletion the sequence number of the command that began the deletion
     * @return false if the deletion has filled the trash, so that the group does not fit
     */
    boolean deleting(Group group, long deletion) {
        if (history.imports().byKeyHash().get(group.key().hash64()) != null) {
            imported(
                    group.key(),
                    new ImportedKeys.Entry(timeNanos, importOf(group.key()).sequence()));
        }
        forgetRefusal(group.key());
        DeletedGroup earlier = deleted(group.key());
        boolean hasLess =
                !group.wasPushed() && earlier != null && earlier.group().wasPushed();
        if (!format.keepsHistory() || (hasLess && !(group.isExpired() && format.restoresExpiredGroups()))) {
            return true; // the mere record of a refused push must not replace metrics
        }
        // The metrics of an expired group have the same push time, so they move to this deletion.
        Group kept = hasLess ? Objects.requireNonNull(earlier).group() : group;
        removeFromTrash(group.key());
        spendOn(kept);
        DeletedGroup deleted = new DeletedGroup(kept, deletion, timeNanos);
        boolean fits = deleted.bytes() <= roomFor(deletion);
        if (fits) {
            history = history.with(history.trash().with(deleted));
        } else {
            removed(group.key());
        }
        return fits;
    }

    /** A deletion in steps can be overtaken by later ones, which do not make room for it. */
    private long roomFor(long deletion) {
        if (format.deletesInSteps() && deletion != currentDeletion) {
            currentDeletion = deletion;
            bytesOfLaterDeletions = history.trash().bytesAfter(deletion);
        }
        return trashBytesMax - bytesOfLaterDeletions - history.trash().bytesOf(deletion);
    }

    /** Drops the oldest groups until the trash has the size of this entry. */
    void limitTrash() {
        if (format.keepsHistory()) {
            shrinkTrash(trashBytesMax, EntryWork.SLICE_STEPS / 2);
        }
    }

    /** Continues a {@link #limitTrash} that was too much work. */
    void shrinkTrash() {
        groups.backlog().trashBytesGoal().ifPresent(goal -> shrinkTrash(goal, EntryWork.SLICE_STEPS));
    }

    private void shrinkTrash(long bytesMax, long stepsMax) {
        trimTrash(bytesMax, stepsMax);
        OptionalLong goal = history.trash().bytes() > bytesMax ? OptionalLong.of(bytesMax) : OptionalLong.empty();
        groups.setBacklog(groups.backlog().withTrashBytesGoal(goal));
    }

    /** Returns a group that can be restored; null if there is none. */
    @Nullable
    DeletedGroup deleted(GroupingKey key) {
        DeletedGroup deleted = history.trash().byKey().get(key);
        return deleted == null || deleted.isExpired(timeNanos) ? null : deleted;
    }

    void removeFromTrash(GroupingKey key) {
        DeletedGroup deleted = history.trash().byKey().get(key);
        if (deleted != null) {
            removeFromTrash(deleted);
        }
    }

    void removeFromTrash(DeletedGroup deleted) {
        spendOn(deleted.group());
        history = history.with(history.trash().without(deleted));
    }

    /** Returns the series of a deletion that can be restored; null if there are none. */
    @Nullable
    DeletedGroup deletedSeries(GroupingKey key, long deletion) {
        DeletedGroup deleted = history.trash().series().get(deletion);
        return deleted == null || !deleted.key().equals(key) || deleted.isExpired(timeNanos) ? null : deleted;
    }

    /** Puts deleted series into the trash, in place of those of the same deletion. Returns false if they do not fit. */
    boolean keepSeries(DeletedGroup series) {
        spendOn(series.group());
        boolean fits =
                series.bytes() <= roomFor(series.deletion()) + history.trash().bytesOf(series.deletion());
        if (fits) {
            history = history.with(history.trash().withSeries(series));
        }
        return fits;
    }

    /** Replaces the series of a deletion by some of them. */
    void shrinkSeries(DeletedGroup rest) {
        spendOn(rest.group());
        history = history.with(history.trash().withSeries(rest));
    }

    /** Records that a group is gone, which may not be in the trash. */
    void removed(GroupingKey key) {
        shrunkJobs.add(key.job());
    }

    /** Returns the accepted request with this id. */
    Optional<IdempotencyKeys.Use> use(UUID id) {
        return Optional.ofNullable(history.keys().byId().get(id)).filter(use -> !use.isExpired(timeNanos));
    }

    void used(IdempotencyKeys.Use use) {
        work.spendExcused(2 * KEY_STEPS, 0);
        IdempotencyKeys keys = history.keys().with(use);
        history = history.with(keys.hasExcess(timeNanos) ? keys.withoutOldest() : keys);
    }

    Senders senders() {
        return history.senders();
    }

    void setSenders(Senders next) {
        history = history.with(next);
    }

    AppliedBatches batches() {
        return history.batches();
    }

    void applied(Batch.Origin origin, List<Outcome> outcomes, long sequence) {
        history = history.with(history.batches().with(origin, outcomes, sequence));
    }

    /** Returns the history after the batch. */
    History finish() {
        if (groups.rules().version() != before.rules().version()) {
            shrunkJobs.addAll(before.rules().document().scheduledJobs());
        }
        for (String job : shrunkJobs) {
            if (!groups.rules().document().scheduledJobs().contains(job)
                    && !Groups.hasJob(groups.byKey(), job)
                    && !Groups.hasJob(history.trash().byKey(), job)) {
                history = history.withoutJob(job);
            }
        }
        return history;
    }

    private void trimTrash(long bytesMax, long stepsMax) {
        long pauseAt = format.deletesInSteps() ? work.steps() + stepsMax : Long.MAX_VALUE;
        DeletedGroup oldest = history.trash().oldest();
        while (oldest != null
                && (oldest.isExpired(timeNanos) || history.trash().bytes() > bytesMax)
                && work.steps() < pauseAt) {
            removeFromTrash(oldest);
            removed(oldest.key());
            oldest = history.trash().oldest();
        }
    }

    /** Counts the work to add a group to the trash or to remove it. Its size and its hash need all its families. */
    private void spendOn(Group group) {
        work.spendExcused(
                TRASH_STEPS + TRASH_FAMILY_STEPS * group.families().size(),
                4L * group.key().encoded().length + 3 * group.families().workToUnpack());
    }
}
