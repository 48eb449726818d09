package dev.quorumgate.groups;

import dev.quorumgate.model.GroupingKey;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The next {@link History} while a batch is applied. For one thread. */
final class HistoryDelta {
    private final Groups before;
    private final GroupsDelta groups;
    private final boolean isEnabled;
    private final long timeNanos;
    private final long trashBytesMax;

    /** The jobs that may have lost their last group. */
    private final Set<String> shrunkJobs = new TreeSet<>();

    private History history;

    HistoryDelta(Groups before, GroupsDelta groups, Batch batch, long timeNanos) {
        this.before = before;
        this.history = before.history();
        this.groups = groups;
        this.timeNanos = timeNanos;
        // Once there is a history, all members keep one, whatever format a later entry has.
        this.isEnabled = batch.format() >= Batch.HISTORY_FORMAT || !history.isEmpty();
        this.trashBytesMax = batch.trashBytesMax().orElse(history.trash().bytes());
        // Only a deletion applies the size. Otherwise any entry during a short alarm would empty the trash.
        trimTrash(Long.MAX_VALUE);
        history = history.with(history.keys().trimmed(timeNanos));
    }

    /** Records a push that was accepted. An import says nothing about when the job runs. */
    void pushed(Command.Push push) {
        if (!isEnabled || push.imported().isPresent()) {
            return;
        }
        String job = push.key().job();
        long seconds = TimeUnit.NANOSECONDS.toSeconds(timeNanos);
        PushHistory old = history.jobs().get(job);
        if (old == null || old.last() < seconds) {
            boolean isRepeat = before.byKey().get(push.key()) != null || deleted(push.key()) != null;
            history = history.withJob(job, old == null ? PushHistory.of(seconds) : old.with(seconds, isRepeat));
        }
    }

    /** Puts groups that are about to be deleted into the trash, as far as they fit. Earlier deletions make room for them. Returns how many did not fit. */
    int deleting(List<Group> doomed, long sequence) {
        if (!isEnabled || doomed.isEmpty()) {
            return 0;
        }
        int lost = 0;
        Trash trash = history.trash();
        long room = trashBytesMax;
        for (Group group : doomed) {
            DeletedGroup earlier = trash.byKey().get(group.key());
            if (!group.wasPushed() && earlier != null && earlier.group().wasPushed()) {
                continue; // the mere record of a refused push must not replace metrics
            }
            DeletedGroup deleted = new DeletedGroup(group, sequence, timeNanos);
            long bytes = deleted.bytes();
            if (bytes <= room) {
                room -= bytes;
                trash = trash.with(deleted);
            } else {
                lost++;
                trash = trash.without(group.key());
                shrunkJobs.add(group.key().job());
            }
        }
        history = history.with(trash);
        trimTrash(trashBytesMax);
        return lost;
    }

    @Nullable
    DeletedGroup deleted(GroupingKey key) {
        return history.trash().byKey().get(key);
    }

    void removeFromTrash(GroupingKey key) {
        history = history.with(history.trash().without(key));
    }

    /** Records that a group is gone, which may not be in the trash. */
    void removed(GroupingKey key) {
        shrunkJobs.add(key.job());
    }

    IdempotencyKeys keys() {
        return history.keys();
    }

    void used(IdempotencyKeys.Use use) {
        history = history.with(history.keys().with(use).trimmed(timeNanos));
    }

    AppliedBatches batches() {
        return history.batches();
    }

    void applied(Batch.Origin origin, List<Outcome> outcomes, long sequence) {
        history = history.with(history.batches().with(origin, outcomes, sequence));
    }

    /** Returns the history after the batch. */
    History finish() {
        for (String job : shrunkJobs) {
            if (!Groups.hasJob(groups.byKey(), job)
                    && !Groups.hasJob(history.trash().byKey(), job)) {
                history = history.withoutJob(job);
            }
        }
        return history;
    }

    private void trimTrash(long bytesMax) {
        DeletedGroup oldest = history.trash().oldest();
        while (oldest != null && (oldest.isExpired(timeNanos) || history.trash().bytes() > bytesMax)) {
            removeFromTrash(oldest.key());
            shrunkJobs.add(oldest.key().job());
            oldest = history.trash().oldest();
        }
    }
}
