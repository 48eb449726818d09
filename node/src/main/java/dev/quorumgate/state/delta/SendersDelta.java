package dev.quorumgate.state.delta;

import static dev.quorumgate.state.delta.JobSenderTable.SENDER_STEPS;

import dev.quorumgate.metrics.model.StreamIds;
import dev.quorumgate.metrics.sum.CumulativeToDelta;
import dev.quorumgate.proto.client.Metric;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.senders.Row;
import dev.quorumgate.state.senders.SendTime;
import dev.quorumgate.state.senders.Sender;
import dev.quorumgate.state.senders.SenderLimits;
import dev.quorumgate.state.senders.Senders;
import dev.quorumgate.state.senders.StreamValues;
import dev.quorumgate.state.view.EntryWorkLimiter;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The mutable working copy of the {@link Senders} table while one OTLP export is applied. Changes stay pending until
 * {@link #commitOrDiscard}: a cumulative value is tracked only once its delta is stored, so the next export makes up
 * for a rejected one. Single-use.
 */
public final class SendersDelta {
    private static final long POINT_STEPS = 10;
    private static final int DECODED_BYTES_PER_STEP = 4;
    private static final int JOBS_PER_STEP = 64;

    /** The size above which a metadata row is cleared, because each export copies the row. */
    private static final long METADATA_ROW_BYTES_MAX = 1 << 20;

    private static final long INTERVAL_SECONDS_MAX = Duration.ofDays(1).toSeconds();

    private final HistoryDelta history;
    private final EntryWorkLimiter work;
    private final JobSenderTable table;
    private final int job;
    private final long timeNanos;
    private final SortedMap<Long, MutableRow> senders = new TreeMap<>();

    /** The senders used by the current attempt to store data points. */
    private final SortedMap<Long, MutableRow> pending = new TreeMap<>();

    private final SortedSet<Long> removedIds = new TreeSet<>();
    private long skippedPoints;
    private long pendingSkippedPoints;
    private int inheritedInterval;
    private boolean mayGrow = true;

    /** Whether the first value of an unknown stream may already have been counted, before its sender was evicted. */
    public enum Eviction {
        NONE,
        /** The value adds nothing, but later deltas count from it. */
        POSSIBLE,
        /** A higher value may have been counted, so this one cannot be the baseline. */
        DELAYED
    }

    /** A row of the sender table, with the committed and pending changes of the current export. */
    public static final class MutableRow implements Row {
        private final Sender original;
        private final SortedMap<Long, byte[]> committed = new TreeMap<>();
        private final SortedMap<Long, byte[]> pending = new TreeMap<>();
        private boolean isUsed;
        private boolean isMetadata;
        private boolean isExpendable;
        private int intervalMin;

        private MutableRow(Sender original) {
            this.original = original;
        }

        /** Protects the row from eviction as if a process exported at this interval. */
        public MutableRow expectUseEvery(int seconds) {
            intervalMin = seconds;
            return this;
        }

        /** Lets the row grow even if its job has no room, at the price of its protection from eviction. */
        MutableRow expendable() {
            isExpendable = true;
            return this;
        }

        @Override
        public void put(long key, byte[] value) {
            pending.put(key, value);
        }

        @Override
        public byte @Nullable [] get(long key) {
            byte[] changed = pending.getOrDefault(key, committed.get(key));
            return changed != null ? changed : original.values().get(key);
        }
    }

    public SendersDelta(HistoryDelta history, EntryWorkLimiter work, String job, long timeNanos) {
        this.history = history;
        this.work = work;
        this.table = new JobSenderTable(history, work, job);
        this.job = table.jobId();
        this.timeNanos = timeNanos;
    }

    /**
     * Returns the number of stored points that added nothing to their totals, because their sender may have been
     * evicted.
     */
    public long skippedPointCount() {
        return skippedPoints;
    }

    /**
     * Returns a stream's last value, or null if unknown. Charges the work of comparing it with a value of the given
     * size.
     */
    public @Nullable Metric readLastValue(StreamIds stream, int bytes) {
        byte[] existing = openSenderRow(stream).get(stream.id());
        work.spend(
                EntryWorkLimiter.Kind.SENDERS,
                POINT_STEPS + (bytes + (existing == null ? 0 : existing.length)) / DECODED_BYTES_PER_STEP,
                0);
        return existing == null ? null : CumulativeToDelta.decodeValue(existing);
    }

    public void putLastValue(StreamIds stream, Metric value) {
        openSenderRow(stream)
                .put(stream.id(), CumulativeToDelta.stripForStorage(value).toByteArray());
    }

    /**
     * Returns true if an unknown stream may have been evicted, so that its value may already have been counted. The
     * value then becomes the baseline for later deltas, unless a higher value may have been counted.
     *
     * @param evictedNanos the time of the process's last export before its eviction, or 0 if it was never evicted
     */
    public boolean baselineIfEvicted(StreamIds stream, Metric value, long evictedNanos) {
        Eviction eviction = checkEviction(stream, value, evictedNanos);
        if (eviction == Eviction.POSSIBLE) {
            putLastValue(stream, value);
        }
        return eviction != Eviction.NONE;
    }

    /** Classifies the first value of an unknown stream, and counts it as skipped. See {@link #baselineIfEvicted}. */
    public Eviction checkEviction(StreamIds stream, Metric value, long evictedNanos) {
        if (!openSenderRow(stream).original.mayHaveBeenEvicted() && stream.startNanos() > evictedNanos) {
            return Eviction.NONE;
        }
        long lastExportNanos =
                Math.max(Math.max(evictedNanos, tombstoneSeenNanos(stream.sender())), table.exportWatermarkNanos());
        pendingSkippedPoints += CumulativeToDelta.hasPositiveCount(value) ? 1 : 0;
        return stream.timeNanos() > lastExportNanos ? Eviction.POSSIBLE : Eviction.DELAYED;
    }

    /** Charges the work of decoding one value. The size limits of commands and rows bound this work. */
    public void chargeForDecoding(long bytes) {
        work.spendExempt(EntryWorkLimiter.Kind.SENDERS, (POINT_STEPS + 2 * bytes / DECODED_BYTES_PER_STEP) / 2, 0);
    }

    /**
     * Gives the rows of this export the interval of their process.
     *
     * @param processRowIds the rows in which the process may be stored
     * @param evictedNanos the time of the process's last export, if it was evicted since, or else 0
     */
    public void inheritInterval(List<Long> processRowIds, long evictedNanos) {
        inheritedInterval = evictedNanos == 0 ? 0 : nextInterval(1, evictedNanos);
        for (long id : processRowIds) {
            Sender row = history.senders().byId().get(id);
            if (row != null) {
                inheritedInterval = Math.max(inheritedInterval, nextInterval(row.intervalSeconds(), row.seenNanos()));
            }
        }
    }

    /**
     * Returns a row's interval after this export. Exports within one second of the clock count as one, as a flush and
     * the shutdown after it nearly always do, whereas a process that keeps exporting soon reaches the next second.
     */
    private int nextInterval(int interval, long seenNanos) {
        long gap = Math.min(
                TimeUnit.NANOSECONDS.toSeconds(timeNanos) - TimeUnit.NANOSECONDS.toSeconds(seenNanos),
                INTERVAL_SECONDS_MAX);
        return gap <= 0 ? interval : (int) Math.max(gap, interval / 2);
    }

    private int intervalOf(MutableRow row) {
        if (!history.format().remembersEachWriter()) {
            return 0;
        }
        Sender before = history.senders().byId().get(row.original.id());
        if (row.isMetadata) {
            // Many short processes may share such a row, which does not make any of them a repeating sender.
            int interval = before == null ? 0 : before.intervalSeconds();
            return Math.max(
                    row.intervalMin, inheritedInterval == 0 ? interval : Math.max(inheritedInterval, interval / 2));
        }
        if (before != null) {
            return nextInterval(before.intervalSeconds(), before.seenNanos());
        }
        long evictedNanos = row.original.mayHaveBeenEvicted() ? tombstoneSeenNanos(row.original.id()) : 0;
        return evictedNanos == 0 ? inheritedInterval : nextInterval(1, evictedNanos);
    }

    /** Returns when a value of this export was sent. */
    public SendTime sendTimeOf(long nanos) {
        return history.format().correctsFastClocks() ? SendTime.of(nanos, timeNanos) : SendTime.uncorrected(nanos);
    }

    /**
     * Returns how far the clock of a row's last export was ahead, if that makes this export look older. Otherwise,
     * returns 0.
     */
    public long findLead(long id, long lastExportNanos, long exportNanos) {
        Sender row = history.senders().byId().get(id);
        return row == null || !history.format().correctsFastClocks()
                ? 0
                : lastExportNanos
                        - SendTime.of(lastExportNanos, row.seenNanos()).nanosForSameSender(sendTimeOf(exportNanos));
    }

    /** Returns the room that the job has in the table, and restricts this export to it. */
    public SenderLimits.Room claimRoom(long bytesMax) {
        SenderLimits limits = history.quota().senderLimits(bytesMax, timeNanos);
        if (!history.format().sharesTablesAmongJobs()) {
            return limits.roomInFormat13(history.senders());
        }
        work.spendExempt(
                EntryWorkLimiter.Kind.SENDERS, history.senders().shares().jobCount() / JOBS_PER_STEP, 0);
        SenderLimits.Room room = limits.roomFor(history.senders(), job);
        mayGrow = room != SenderLimits.Room.NONE;
        return room;
    }

    /** Returns whether the pending changes enlarge a repeating sender, although its job has no room. */
    public boolean exceedsRoom() {
        return !mayGrow
                && pending.values().stream().anyMatch(row -> !row.isExpendable && grows(row) && intervalOf(row) > 0);
    }

    private boolean grows(MutableRow row) {
        Sender before = history.senders().byId().get(row.original.id());
        return before == null
                ? !row.pending.isEmpty()
                : row.original.bytes() + row.original.values().growthWith(row.pending) > before.bytes();
    }

    /** Discards the pending changes, but keeps their rows from falling silent, because their process is running. */
    public void discardAndRenew() {
        pending.values().forEach(row -> row.isUsed |= history.senders().byId().get(row.original.id()) != null);
        commitOrDiscard(false);
    }

    /** See {@link JobSenderTable#tombstoneSeenNanos}. */
    public long tombstoneSeenNanos(long id) {
        return table.tombstoneSeenNanos(id);
    }

    /** Returns a sender's value as it was before this export, without updating the sender's last-seen time. */
    public byte @Nullable [] peekValue(long sender, long key) {
        Sender existing = history.senders().byId().get(sender);
        return existing == null ? null : existing.values().get(key);
    }

    /** Returns a sender's {@link Sender#seenNanos} from before this export, or 0 if the sender is unknown. */
    public long seenNanos(long sender) {
        work.spendExempt(EntryWorkLimiter.Kind.SENDERS, POINT_STEPS, 0);
        Sender existing = history.senders().byId().get(sender);
        return existing == null ? 0 : existing.seenNanos();
    }

    /**
     * Opens a row of the sender table that holds process metadata instead of stream values. See
     * {@link Sender#startNanos} for the start time.
     */
    public MutableRow openMetadataRow(long id, long startNanos) {
        MutableRow row = senders.computeIfAbsent(id, any -> {
            Sender existing = history.senders().byId().get(id);
            StreamValues values = existing == null || existing.bytes() > METADATA_ROW_BYTES_MAX
                    ? StreamValues.NONE
                    : existing.values();
            work.spendExempt(
                    EntryWorkLimiter.Kind.SENDERS, SENDER_STEPS + values.size() / 4, 3L * values.packedBytes().length);
            return new MutableRow(new Sender(id, job, startNanos, timeNanos, false, 0, values));
        });
        row.isMetadata = true;
        pending.put(id, row);
        return row;
    }

    public void remove(long id) {
        removedIds.add(id);
    }

    /** Opens the row that holds a stream's values. */
    public MutableRow openSenderRow(StreamIds stream) {
        MutableRow sender = senders.computeIfAbsent(stream.sender(), any -> loadOrCreateRow(stream));
        pending.put(stream.sender(), sender);
        return sender;
    }

    private MutableRow loadOrCreateRow(StreamIds stream) {
        Sender existing = history.senders().byId().get(stream.sender());
        // Charge the work of writing the sender back.
        work.spend(
                EntryWorkLimiter.Kind.SENDERS,
                SENDER_STEPS + (existing == null ? 0 : existing.values().size() / 4),
                existing == null ? 0 : 3 * existing.bytes());
        return new MutableRow(
                existing != null
                        ? existing
                        : new Sender(
                                stream.sender(),
                                job,
                                stream.startNanos(),
                                timeNanos,
                                history.senders().mayHaveEvicted(table.partition(), stream, timeNanos)
                                        || tombstoneSeenNanos(stream.sender()) != 0,
                                0,
                                StreamValues.NONE));
    }

    /**
     * Commits the changes made since the previous call if their data points were stored, and discards them otherwise.
     */
    public void commitOrDiscard(boolean isStored) {
        for (MutableRow sender : pending.values()) {
            if (isStored) {
                sender.committed.putAll(sender.pending);
                sender.isUsed = true;
            }
            sender.pending.clear();
        }
        pending.clear();
        skippedPoints += isStored ? pendingSkippedPoints : 0;
        pendingSkippedPoints = 0;
    }

    /**
     * Writes the committed changes to the sender table, and evicts senders that exceed the quota.
     *
     * @param exportId the {@link Command.Export#id} to store for deduplication, or 0 for none
     * @param bytesMax the table's size limit; see {@link Command.Export#senderBytesMax}
     */
    public void flush(long exportId, long bytesMax) {
        Senders next = history.senders();
        long bytesBefore = next.bytes();
        for (long id : removedIds) {
            next = next.without(id);
        }
        for (MutableRow sender : senders.values()) {
            if (sender.isUsed) {
                next = next.with(toSender(sender));
            }
        }
        if (exportId != 0) {
            work.spendExempt(EntryWorkLimiter.Kind.SENDERS, SENDER_STEPS, 0);
            next = next.with(new Sender(exportId, job, 0, timeNanos, false, 0, StreamValues.NONE));
        }
        table.storeWithinQuota(next, bytesBefore, bytesMax);
    }

    /** Returns a row after this export. In a job without room, only a row that has not grown can stay repeating. */
    private Sender toSender(MutableRow row) {
        Sender old = row.original;
        StreamValues values = old.values().with(row.committed);
        Sender before = mayGrow ? null : history.senders().byId().get(old.id());
        boolean fits = mayGrow
                || (before != null
                        && before.isRepeating()
                        && values.packedBytes().length <= before.values().packedBytes().length);
        return new Sender(
                old.id(),
                history.format().sharesTablesAmongJobs() ? job : old.job(),
                old.startNanos(),
                timeNanos,
                old.mayHaveBeenEvicted(),
                fits ? intervalOf(row) : 0,
                values);
    }
}
