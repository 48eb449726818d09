package dev.quorumgate.state.delta;

import dev.quorumgate.metrics.model.StreamIds;
import dev.quorumgate.metrics.sum.CumulativeToDelta;
import dev.quorumgate.proto.client.Metric;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.senders.Sender;
import dev.quorumgate.state.senders.Senders;
import dev.quorumgate.state.senders.StreamValues;
import dev.quorumgate.state.view.EntryWorkMeter;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The mutable working copy of the {@link Senders} table while one OTLP export is applied. Changes stay pending until
 * {@link #endAttempt}: a cumulative value is tracked only once its delta is stored, so the next export makes up for a
 * rejected one. Single-use.
 */
public final class SendersDelta {
    private static final long SENDER_STEPS = 40;
    private static final long POINT_STEPS = 10;
    private static final int DECODED_BYTES_PER_STEP = 4;
    private static final long COPIED_MARK_BYTES_PER_STEP = 8 * EntryWorkMeter.STEP_BYTES;

    /** The size above which a metadata row is cleared, because each export copies the row. */
    private static final long NOTES_BYTES_MAX = 1 << 20;

    /** The number of bytes that each export frees beyond what it adds, after the quota was lowered. */
    private static final long EXTRA_FREED_BYTES = 16 << 10;

    private final HistoryDelta history;
    private final EntryWorkMeter work;
    private final int share;
    private final long timeNanos;
    private final SortedMap<Long, Open> senders = new TreeMap<>();

    /** The senders used by the current attempt to store data points. */
    private final SortedMap<Long, Open> tried = new TreeMap<>();

    private final List<Long> removed = new ArrayList<>();
    private long forgotten;
    private long forgottenInAttempt;

    /** A row of the sender table, with the committed and pending changes of the current export. */
    public static final class Open {
        private final Sender before;
        private final SortedMap<Long, byte[]> stored = new TreeMap<>();
        private final SortedMap<Long, byte[]> tried = new TreeMap<>();
        private boolean isUsed;

        private Open(Sender before) {
            this.before = before;
        }

        public void put(long key, byte[] value) {
            tried.put(key, value);
        }

        public byte @Nullable [] get(long key) {
            byte[] changed = tried.getOrDefault(key, stored.get(key));
            return changed != null ? changed : before.values().get(key);
        }
    }

    public SendersDelta(HistoryDelta history, EntryWorkMeter work, String job, long timeNanos) {
        this.history = history;
        this.work = work;
        this.share = Senders.shareOf(job);
        this.timeNanos = timeNanos;
    }

    /**
     * Returns the number of stored points that added nothing to their totals, because their sender may have been
     * evicted.
     */
    public long forgotten() {
        return forgotten;
    }

    /**
     * Returns a stream's last value, or null if unknown. Charges the work of comparing it with a value of the given
     * size.
     */
    public @Nullable Metric latest(StreamIds stream, int bytes) {
        byte[] known = use(stream).get(stream.id());
        work.spend(
                EntryWorkMeter.Kind.SENDERS,
                POINT_STEPS + (bytes + (known == null ? 0 : known.length)) / DECODED_BYTES_PER_STEP,
                0);
        return known == null ? null : CumulativeToDelta.decode(known);
    }

    public void remember(StreamIds stream, Metric value) {
        use(stream).put(stream.id(), CumulativeToDelta.toRemember(value).toByteArray());
    }

    /**
     * Returns true if an unknown stream may have been evicted, so that its value may already have been counted. The
     * value then becomes the baseline for later deltas, unless a higher value may have been counted.
     *
     * @param forgottenNanos the time of the process's last export before its eviction, or 0 if it was never evicted
     */
    public boolean isLost(StreamIds stream, Metric value, long forgottenNanos) {
        if (!use(stream).before.hasReturned() && stream.startNanos() > forgottenNanos) {
            return false;
        }
        if (stream.timeNanos()
                > Math.max(
                        Math.max(forgottenNanos, markOf(stream.sender())),
                        history.senders().forgottenUntil(share))) {
            remember(stream, value);
        }
        forgottenInAttempt += CumulativeToDelta.hasCounted(value) ? 1 : 0;
        return true;
    }

    /**
     * Returns the last export time from a sender's tombstone, or 0 if it has no tombstone. See
     * {@link SenderTombstones#seenNanos}.
     */
    public long markOf(long id) {
        work.spendExcused(
                EntryWorkMeter.Kind.SENDERS, 0, history.senders().marks().pageBytes() / 4);
        return history.senders().marks().seenNanos(id);
    }

    /** Returns a sender's value as it was before this export, without updating the sender's last-seen time. */
    public byte @Nullable [] peek(long sender, long key) {
        Sender known = history.senders().byId().get(sender);
        return known == null ? null : known.values().get(key);
    }

    /** Returns a sender's {@link Sender#seenNanos} from before this export, or 0 if the sender is unknown. */
    public long seenNanos(long sender) {
        work.spendExcused(EntryWorkMeter.Kind.SENDERS, POINT_STEPS, 0);
        Sender known = history.senders().byId().get(sender);
        return known == null ? 0 : known.seenNanos();
    }

    /**
     * Opens a row of the sender table that holds process metadata instead of stream values. See
     * {@link Sender#startNanos} for the start time.
     */
    public Open notes(long id, long startNanos) {
        Open notes = senders.computeIfAbsent(id, any -> {
            Sender known = history.senders().byId().get(id);
            StreamValues values = known == null || known.bytes() > NOTES_BYTES_MAX ? StreamValues.NONE : known.values();
            work.spendExcused(
                    EntryWorkMeter.Kind.SENDERS, SENDER_STEPS + values.size() / 4, 3L * values.packed().length);
            return new Open(new Sender(id, share, startNanos, timeNanos, false, values));
        });
        tried.put(id, notes);
        return notes;
    }

    public void remove(long id) {
        removed.add(id);
    }

    private Open use(StreamIds stream) {
        Open sender = senders.computeIfAbsent(stream.sender(), any -> open(stream));
        tried.put(stream.sender(), sender);
        return sender;
    }

    private Open open(StreamIds stream) {
        Sender known = history.senders().byId().get(stream.sender());
        // Charge the work of writing the sender back.
        work.spend(
                EntryWorkMeter.Kind.SENDERS,
                SENDER_STEPS + (known == null ? 0 : known.values().size() / 4),
                known == null ? 0 : 3 * known.bytes());
        return new Open(
                known != null
                        ? known
                        : new Sender(
                                stream.sender(),
                                share,
                                stream.startNanos(),
                                timeNanos,
                                history.senders().mayHaveForgotten(share, stream, timeNanos)
                                        || markOf(stream.sender()) != 0,
                                StreamValues.NONE));
    }

    /**
     * Commits the changes made since the previous call if their data points were stored, and discards them otherwise.
     */
    public void endAttempt(boolean isStored) {
        for (Open sender : tried.values()) {
            if (isStored) {
                sender.stored.putAll(sender.tried);
                sender.isUsed = true;
            }
            sender.tried.clear();
        }
        tried.clear();
        forgotten += isStored ? forgottenInAttempt : 0;
        forgottenInAttempt = 0;
    }

    /**
     * Writes the committed changes to the sender table, and evicts senders that exceed the quota.
     *
     * @param exportId the {@link Command.Export#id} to store for deduplication, or 0 for none
     * @param bytesMax the table's size limit; see {@link Command.Export#senderBytesMax}
     */
    public void store(long exportId, long bytesMax) {
        Senders next = history.senders();
        long bytesBefore = next.bytes();
        for (long id : removed) {
            next = next.without(id);
        }
        for (Open sender : senders.values()) {
            if (sender.isUsed) {
                Sender old = sender.before;
                next = next.with(new Sender(
                        old.id(),
                        old.share(),
                        old.startNanos(),
                        timeNanos,
                        old.hasReturned(),
                        old.values().with(sender.stored)));
            }
        }
        if (exportId != 0) {
            work.spendExcused(EntryWorkMeter.Kind.SENDERS, SENDER_STEPS, 0);
            next = next.with(new Sender(exportId, share, 0, timeNanos, false, StreamValues.NONE));
        }
        long quota = Math.min(bytesMax, history.quota().senderBytes());
        while (next.bytes() > Math.max(quota, Math.max(0, bytesBefore - EXTRA_FREED_BYTES))) {
            long bytes = next.bytes();
            next = history.withoutOne(next);
            work.spendExcused(EntryWorkMeter.Kind.SENDERS, stepsToForgetOne(next), bytes - next.bytes());
        }
        history.setSenders(next);
    }

    static long stepsToForgetOne(Senders senders) {
        return SENDER_STEPS
                + (senders.shares().size() + senders.marks().pages().size()) / 8
                + senders.marks().pageBytes() / COPIED_MARK_BYTES_PER_STEP;
    }
}
