package dev.quorumgate.state.delta;

import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.state.senders.Row;
import dev.quorumgate.state.senders.SendTime;
import java.nio.ByteBuffer;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The latest times, on the senders' clocks, of the gauge values that a group has received recently. A delayed export
 * looks the same as one from a clock that is behind, so only the current and the previous generation of times are kept.
 * The constants are part of the log format. Single-use.
 */
public final class SendTimes {
    private static final long GENERATION_NANOS = Duration.ofMinutes(15).toNanos();
    private static final long FUTURE_NANOS_MAX = Duration.ofMinutes(5).toNanos();
    private static final long SERIES_PER_ROW = 128;

    /** The key of the generation number, in a row that is written only when a generation begins. */
    private static final long GENERATION = 1;

    private final SendersDelta senders;
    private final long tableId;
    private final long shardMask;
    private final long nowNanos;
    private final long generation;

    /**
     * Opens the times of a group.
     *
     * @param seriesCount the size of the group, by which the times are spread over rows
     */
    public SendTimes(SendersDelta senders, long tableId, long seriesCount, long nowNanos) {
        this.senders = senders;
        this.tableId = tableId;
        this.shardMask = Long.highestOneBit(1 + seriesCount / SERIES_PER_ROW) - 1;
        this.nowNanos = nowNanos;
        long passed = Math.min(2, (nowNanos - senders.seenNanos(tableId)) / GENERATION_NANOS);
        this.generation = decode(senders.peekValue(tableId, GENERATION)) + passed;
        if (passed > 0) {
            senders.openMetadataRow(tableId, 0).expendable().put(GENERATION, encode(generation));
        }
    }

    /**
     * Returns false if a value with the given time is late. Otherwise, makes all values before {@code untilNanos} late.
     */
    public boolean tryAdvance(long key, long timeNanos, long untilNanos) {
        long shardId = Hash64.mix(tableId, key & shardMask);
        Row row = senders.openMetadataRow(Hash64.mix(shardId, generation), 0).expendable();
        byte[] stored = row.get(key);
        if (stored == null) {
            stored = senders.peekValue(Hash64.mix(shardId, generation - 1), key);
            senders.remove(Hash64.mix(shardId, generation - 2));
            senders.remove(Hash64.mix(shardId, generation - 3));
        }
        senders.chargeForDecoding(Long.BYTES);
        SendTime latest = stored == null || decode(stored) - nowNanos > FUTURE_NANOS_MAX
                ? SendTime.NONE
                : SendTime.decode(decode(stored), ByteBuffer.wrap(stored).position(Long.BYTES));
        SendTime sent = senders.sendTimeOf(timeNanos);
        if (latest.isAfter(sent)) {
            return false;
        }
        SendTime next = sent.withNanos(Math.max(latest.nanosOnClockOf(sent), untilNanos));
        row.put(key, next.appendCorrectionTo(encode(next.nanos())));
        return true;
    }

    private static long decode(byte @Nullable [] encoded) {
        return encoded == null ? 0 : ByteBuffer.wrap(encoded).getLong();
    }

    private static byte[] encode(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }
}
