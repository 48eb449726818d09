package dev.quorumgate.state.delta;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.quorumgate.metrics.model.PointStream;
import dev.quorumgate.metrics.sum.Gains;
import dev.quorumgate.metrics.sum.NotAddableException;
import dev.quorumgate.proto.client.Metric;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.senders.Sender;
import dev.quorumgate.state.senders.Senders;
import dev.quorumgate.state.senders.StreamValues;
import dev.quorumgate.state.view.EntryWork;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The next {@link Senders} while one export is applied. It turns cumulative values into gains. A value is remembered only once its gain is
 * stored, so the next export makes up for a refused one. For one use.
 */
public final class SendersDelta {
    private static final long SENDER_STEPS = 40;
    private static final long POINT_STEPS = 10;
    private static final int DECODED_BYTES_PER_STEP = 4;

    /** After the room was made smaller, each export frees this much more than it has added. */
    private static final long EXTRA_FREED_BYTES = 16 << 10;

    private final HistoryDelta history;
    private final EntryWork work;
    private final int share;
    private final long timeNanos;
    private final SortedMap<Long, Open> senders = new TreeMap<>();

    /** The senders that the present attempt has used. */
    private final SortedMap<Long, Open> tried = new TreeMap<>();

    private long forgotten;
    private long forgottenInAttempt;

    private static final class Open {
        final Sender before;
        final SortedMap<Long, byte[]> stored = new TreeMap<>();
        final SortedMap<Long, byte[]> tried = new TreeMap<>();
        boolean isUsed;

        Open(Sender before) {
            this.before = before;
        }

        void remember(PointStream stream, Metric value) {
            tried.put(stream.id(), Gains.toRemember(value).toByteArray());
        }

        byte @Nullable [] latest(long stream) {
            byte[] changed = tried.getOrDefault(stream, stored.get(stream));
            return changed != null ? changed : before.values().get(stream);
        }
    }

    public SendersDelta(HistoryDelta history, EntryWork work, String job, long timeNanos) {
        this.history = history;
        this.work = work;
        this.share = Senders.shareOf(job);
        this.timeNanos = timeNanos;
    }

    /** Returns the number of stored points that have added nothing, because their sender may have been forgotten. */
    public long forgotten() {
        return forgotten;
    }

    /** Returns what a cumulative value adds to its total. For a repeated or a late one, that is a value of zero. */
    public byte[] gain(PointStream stream, byte[] fields) throws NotAddableException {
        Open sender = senders.computeIfAbsent(stream.sender(), any -> open(stream));
        tried.put(stream.sender(), sender);
        byte[] known = sender.latest(stream.id());
        work.spend(
                EntryWork.Kind.SENDERS,
                POINT_STEPS + (fields.length + (known == null ? 0 : known.length)) / DECODED_BYTES_PER_STEP,
                0);
        Metric value = decode(fields);
        if (known == null && sender.before.hasReturned()) {
            // Its gains count from this value on, unless a higher one may have counted before.
            if (!history.senders().mayBeLate(share, stream)) {
                sender.remember(stream, value);
            }
            forgottenInAttempt += Gains.isAhead(value, Metric.getDefaultInstance()) ? 1 : 0;
            return Gains.between(value, value).toByteArray();
        }
        if (known == null) {
            sender.remember(stream, value);
            return fields;
        }
        Metric earlier = decode(known);
        if (!Gains.isAhead(value, earlier)) {
            return Gains.between(value, value).toByteArray();
        }
        sender.remember(stream, value);
        return Gains.between(earlier, value).toByteArray();
    }

    private Open open(PointStream stream) {
        Sender known = history.senders().byId().get(stream.sender());
        // This is the work to write it again.
        work.spend(
                EntryWork.Kind.SENDERS,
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
                                history.senders().mayHaveForgotten(share, stream, timeNanos),
                                StreamValues.NONE));
    }

    private static Metric decode(byte[] fields) {
        try {
            return Metric.parseFrom(fields);
        } catch (InvalidProtocolBufferException e) {
            return Metric.getDefaultInstance(); // no node writes that
        }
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

    /** Remembers the stored values and the id of the export, and forgets other senders to make room. */
    public void finish(Command.Export export) {
        Senders next = history.senders();
        long bytesBefore = next.bytes();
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
        if (export.id() != 0) {
            work.spendExcused(EntryWork.Kind.SENDERS, SENDER_STEPS, 0);
            next = next.with(new Sender(export.id(), share, 0, timeNanos, false, StreamValues.NONE));
        }
        long room = Math.min(export.senderBytesMax(), history.room().senderBytes());
        while (next.bytes() > Math.max(room, Math.max(0, bytesBefore - EXTRA_FREED_BYTES))) {
            long bytes = next.bytes();
            next = next.withoutOne(timeNanos);
            work.spendExcused(EntryWork.Kind.SENDERS, stepsToForgetOne(next), bytes - next.bytes());
        }
        history.setSenders(next);
    }

    static long stepsToForgetOne(Senders senders) {
        return SENDER_STEPS + senders.shares().size() / 8;
    }
}
