package dev.quorumgate.state.senders;

import dev.quorumgate.metrics.model.Hash64;
import java.util.Comparator;
import java.util.concurrent.TimeUnit;

/**
 * The last values of the cumulative OTLP streams that one process started together. Delta exports, a
 * {@link KnownProcess} and its gauge values are stored in the same form. Times are Unix nanoseconds. Immutable.
 *
 * @param job the job's {@linkplain JobShares#idOf ID}, or only its partition in a row from before log format 14
 * @param startNanos the streams' start time by the process's clock, or 0 if eviction needs no tombstone
 * @param seenNanos the timestamp of the log entry that contained the last export
 * @param mayHaveBeenEvicted true if the sender may have been evicted before, so a stream without a stored value may
 *     already have been counted
 * @param intervalSeconds the usual time between the sender's exports, or 0 if it has exported only once
 */
public record Sender(
        long id,
        int job,
        long startNanos,
        long seenNanos,
        boolean mayHaveBeenEvicted,
        int intervalSeconds,
        StreamValues values) {
    static final Comparator<Sender> FIRST_SILENT_FIRST =
            Comparator.comparingLong(Sender::silentAtNanos).thenComparingLong(Sender::id);

    static final Comparator<Sender> OLDEST_FIRST =
            Comparator.comparingLong(Sender::seenNanos).thenComparingLong(Sender::id);

    /** The estimated overhead of a sender's objects and its entries in two trees. */
    private static final long OVERHEAD_BYTES = 160;

    /** The shortest silence that may mean that a process has ended. SDKs export every minute by default. */
    private static final long SILENCE_SECONDS_MIN = 150;

    private static final long MISSED_EXPORTS = 3;

    public int partition() {
        return job % Senders.PARTITIONS;
    }

    /** Returns whether the row has cumulative streams. A {@link KnownProcess} also has a start time, but the key 0. */
    public boolean hasStreams() {
        return startNanos != 0 && values.get(0) == null;
    }

    public boolean isRepeating() {
        return intervalSeconds > 0;
    }

    /** Returns the time after which the sender counts as silent, unless it exports again. */
    long silentAtNanos() {
        return seenNanos + TimeUnit.SECONDS.toNanos(Math.max(SILENCE_SECONDS_MIN, MISSED_EXPORTS * intervalSeconds));
    }

    /**
     * Estimates the size in memory. The estimate determines which senders are evicted, so it is part of the log format.
     */
    public long bytes() {
        return OVERHEAD_BYTES + values.packedBytes().length;
    }

    long hash() {
        long hash = Hash64.mix(Hash64.mix(Hash64.mix(id, job), startNanos), seenNanos);
        return Hash64.mix(
                Hash64.mix(hash, 2L * intervalSeconds + (mayHaveBeenEvicted ? 1 : 0)), Hash64.of(values.packedBytes()));
    }
}
