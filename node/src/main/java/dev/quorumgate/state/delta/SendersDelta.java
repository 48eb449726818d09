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
 * The next {@link Senders} while one export is applied. A value is remembered only once its gain is
 * stored, so the next export makes up for a refused one. For one use.
 */
public final class SendersDelta {
    private static final long SENDER_STEPS = 40;
    private static final long POINT_STEPS = 10;
    private static final int DECODED_BYTES_PER_STEP = 4;
    private static final long COPIED_MARK_BYTES_PER_STEP = 8 * EntryWorkMeter.STEP_BYTES;

    /** Notes start again at this size, because each export copies them. */
    private static final long NOTES_BYTES_MAX = 1 << 20;

    /** After the quota was made smaller, each export frees this much more than it has added. */
    private static final long EXTRA_FREED_BYTES = 16 << 10;

    private final HistoryDelta history;
    private final EntryWorkMeter work;
    private final int share;
    private final long timeNanos;
    private final SortedMap<Long, Open> senders = new TreeMap<>();

    /** The senders that the present attempt has used. */
    private final SortedMap<Long, Open> tried = new TreeMap<>();

    private final List<Long> removed = new ArrayList<>();
    private long forgotten;
    private long forgottenInAttempt;

    /** One sender with its changes. */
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

    /** Returns the number of stored points that have added nothing, because their sender may have been forgotten. */
    public long forgotten() {
        return forgotten;
    }

    /** Returns the remembered value of a stream, and counts the work to compare it with one of this size. */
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
     * Returns whether the value of an unknown stream may have counted before. Its gains then count from this value on, unless a higher one may have.
     *
     * @param forgottenNanos the last export of its process before that was forgotten; 0 if it never was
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

    /** See {@link SenderTombstones#seenNanos}. */
    public long markOf(long id) {
        work.spendExcused(
                EntryWorkMeter.Kind.SENDERS, 0, history.senders().marks().pageBytes() / 4);
        return history.senders().marks().seenNanos(id);
    }

    /** Returns a value as it was before this export, and does not renew its sender. */
    public byte @Nullable [] peek(long sender, long key) {
        Sender known = history.senders().byId().get(sender);
        return known == null ? null : known.values().get(key);
    }

    /** Returns {@link Sender#seenNanos} as it was before this export; 0 for an unknown sender. */
    public long seenNanos(long sender) {
        work.spendExcused(EntryWorkMeter.Kind.SENDERS, POINT_STEPS, 0);
        Sender known = history.senders().byId().get(sender);
        return known == null ? 0 : known.seenNanos();
    }

    /** Returns a sender whose values are no streams. See {@link Sender#startNanos}. */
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
        // This is the work to write it again.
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

    /** Keeps or drops the values whose gains were asked for since the previous call. */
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
     * Remembers the stored values, and forgets other senders to make room.
     *
     * @param exportId see {@link Command.Export#id}
     * @param bytesMax see {@link Command.Export#senderBytesMax}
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
