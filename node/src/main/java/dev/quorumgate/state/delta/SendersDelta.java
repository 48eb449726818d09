package dev.quorumgate.state.delta;

import dev.quorumgate.metrics.model.StreamIds;
import dev.quorumgate.metrics.sum.CumulativeToDelta;
import dev.quorumgate.proto.client.Metric;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.senders.Sender;
import dev.quorumgate.state.senders.Senders;
import dev.quorumgate.state.senders.StreamValues;
import dev.quorumgate.state.view.EntryWorkLimiter;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The mutable working copy of the {@link Senders} table while one OTLP export is applied. Changes stay pending until
 * {@link #commitOrDiscard}: a cumulative value is tracked only once its delta is stored, so the next export makes up
 * for a rejected one. Single-use.
 */
public final class SendersDelta {
    private static final long SENDER_STEPS = 40;
    private static final long POINT_STEPS = 10;
    private static final int DECODED_BYTES_PER_STEP = 4;
    private static final long TOMBSTONE_BYTES_PER_STEP = 8 * EntryWorkLimiter.BYTES_PER_UNIT;

    /** The size above which a metadata row is cleared, because each export copies the row. */
    private static final long METADATA_ROW_BYTES_MAX = 1 << 20;

    /** The number of bytes that each export frees beyond what it adds, after the quota was lowered. */
    private static final long EXTRA_FREED_BYTES = 16 << 10;

    private final HistoryDelta history;
    private final EntryWorkLimiter work;
    private final int partition;
    private final long timeNanos;
    private final SortedMap<Long, MutableRow> senders = new TreeMap<>();

    /** The senders used by the current attempt to store data points. */
    private final SortedMap<Long, MutableRow> pending = new TreeMap<>();

    private final List<Long> removedIds = new ArrayList<>();
    private long skippedPoints;
    private long pendingSkippedPoints;

    /** A row of the sender table, with the committed and pending changes of the current export. */
    public static final class MutableRow {
        private final Sender original;
        private final SortedMap<Long, byte[]> committed = new TreeMap<>();
        private final SortedMap<Long, byte[]> pending = new TreeMap<>();
        private boolean isUsed;

        private MutableRow(Sender original) {
            this.original = original;
        }

        public void put(long key, byte[] value) {
            pending.put(key, value);
        }

        public byte @Nullable [] get(long key) {
            byte[] changed = pending.getOrDefault(key, committed.get(key));
            return changed != null ? changed : original.values().get(key);
        }
    }

    public SendersDelta(HistoryDelta history, EntryWorkLimiter work, String job, long timeNanos) {
        this.history = history;
        this.work = work;
        this.partition = Senders.partitionOf(job);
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
        if (!openSenderRow(stream).original.mayHaveBeenEvicted() && stream.startNanos() > evictedNanos) {
            return false;
        }
        if (stream.timeNanos()
                > Math.max(
                        Math.max(evictedNanos, tombstoneSeenNanos(stream.sender())),
                        history.senders().exportWatermarkNanos(partition))) {
            putLastValue(stream, value);
        }
        pendingSkippedPoints += CumulativeToDelta.hasPositiveCount(value) ? 1 : 0;
        return true;
    }

    /**
     * Returns the last export time from a sender's tombstone, or 0 if it has no tombstone. See
     * {@link SenderTombstones#lastExportNanos}.
     */
    public long tombstoneSeenNanos(long id) {
        work.spendExempt(
                EntryWorkLimiter.Kind.SENDERS, 0, history.senders().tombstones().averagePageBytes() / 4);
        return history.senders().tombstones().lastExportNanos(id);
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
            return new MutableRow(new Sender(id, partition, startNanos, timeNanos, false, values));
        });
        pending.put(id, row);
        return row;
    }

    public void remove(long id) {
        removedIds.add(id);
    }

    private MutableRow openSenderRow(StreamIds stream) {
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
                                partition,
                                stream.startNanos(),
                                timeNanos,
                                history.senders().mayHaveEvicted(partition, stream, timeNanos)
                                        || tombstoneSeenNanos(stream.sender()) != 0,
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
                Sender old = sender.original;
                next = next.with(new Sender(
                        old.id(),
                        old.partition(),
                        old.startNanos(),
                        timeNanos,
                        old.mayHaveBeenEvicted(),
                        old.values().with(sender.committed)));
            }
        }
        if (exportId != 0) {
            work.spendExempt(EntryWorkLimiter.Kind.SENDERS, SENDER_STEPS, 0);
            next = next.with(new Sender(exportId, partition, 0, timeNanos, false, StreamValues.NONE));
        }
        long quota = Math.min(bytesMax, history.quota().senderBytes());
        while (next.bytes() > Math.max(quota, Math.max(0, bytesBefore - EXTRA_FREED_BYTES))) {
            long bytes = next.bytes();
            next = history.evictOneSender(next);
            work.spendExempt(EntryWorkLimiter.Kind.SENDERS, estimateEvictionCost(next), bytes - next.bytes());
        }
        history.setSenders(next);
    }

    static long estimateEvictionCost(Senders senders) {
        return SENDER_STEPS
                + (senders.partitions().size() + senders.tombstones().pages().size()) / 8
                + senders.tombstones().averagePageBytes() / TOMBSTONE_BYTES_PER_STEP;
    }
}
