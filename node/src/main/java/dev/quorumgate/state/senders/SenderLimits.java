package dev.quorumgate.state.senders;

import java.time.Duration;
import java.util.Optional;

/**
 * Decides which senders are evicted, and whether there is room for new ones. Evicting a sender loses counts if it
 * exports again, so a sender that keeps exporting is never evicted. The constants are part of the log format.
 *
 * <ol>
 *   <li>Up to the reserved size, all senders stay.
 *   <li>Above it, senders that have been silent for long are evicted. The others borrow free heap.
 *   <li>Above the maximum size, silent senders are evicted, and then those that have exported only once.
 * </ol>
 *
 * <p>Memory that repeating senders hold cannot be taken back, so no job may fill the table. The last eighth is
 * headroom, which a job above its fair share cannot use for new processes. Its known processes may grow into half of
 * it, because their values do so without new series. A job below its fair share may use nearly all of it. A job that is
 * so small that it would also fit into its share of the headroom alone is never rejected, even if the maximum has
 * fallen below what the large jobs already use. A sender becomes repeating only while its job has room.
 *
 * @param reservedBytes the size that the table may always have
 * @param bytesMax the size including borrowed heap
 */
public record SenderLimits(long reservedBytes, long bytesMax, long nowNanos) {
    private static final long LONG_SILENCE_NANOS = Duration.ofHours(1).toNanos();

    /** The silence after which the busiest job's single exports stop borrowing, which bounds them in a large heap. */
    private static final long FLOOD_SILENCE_NANOS = Duration.ofMinutes(10).toNanos();

    /**
     * Tombstones, and senders that have exported once, each keep this fraction of the reserved size. Without the
     * latter, a full table could not deduplicate retried deltas.
     */
    private static final int SHARE_DIVISOR = 4;

    /** The fraction of the maximum size that is kept for jobs below their fair share. */
    private static final int HEADROOM_DIVISOR = 8;

    /** What the senders of a job may do. */
    public enum Room {
        ANY,
        /** Known processes may grow, but new ones are rejected. */
        GROWTH,
        NONE
    }

    public Room roomFor(Senders senders, int job) {
        long freeBytes = bytesMax - senders.repeatingBytes();
        JobShares shares = senders.shares();
        if (freeBytes > headroomBytes()
                || isCrowdedBySilent(senders)
                || shares.isWithinFairShare(
                        job, freeBytes > headroomBytes() / 4 ? bytesMax - headroomBytes() : headroomBytes())) {
            return Room.ANY;
        }
        return freeBytes > headroomBytes() / 2 ? Room.GROWTH : Room.NONE;
    }

    /** Returns the room of every job up to log format 13, which rejects new processes only when the table is full. */
    public Room roomInFormat13(Senders senders) {
        return senders.repeatingBytes() >= bytesMax
                        && findSilent(senders.firstToFallSilent(), 0).isEmpty()
                ? Room.GROWTH
                : Room.ANY;
    }

    /** Returns whether a silent sender must be evicted, because it keeps the large jobs from adding processes. */
    public boolean isCrowdedBySilent(Senders senders) {
        return bytesMax - senders.repeatingBytes() <= headroomBytes()
                && findSilent(senders.firstToFallSilent(), 0).isPresent();
    }

    private long headroomBytes() {
        return bytesMax / HEADROOM_DIVISOR;
    }

    /** Returns the table after the next eviction, or empty if nothing needs to be, or may be, evicted. */
    public Optional<Senders> evictOne(Senders senders) {
        if (senders.bytes() <= reservedBytes) {
            return Optional.empty();
        }
        if (senders.tombstones().bytes() > reservedBytes / SHARE_DIVISOR) {
            return Optional.of(senders.withoutOldestTombstone());
        }
        boolean isOverMax = senders.bytes() > bytesMax;
        long onceBytes = senders.bytes() - senders.tombstones().bytes() - senders.repeatingBytes();
        return findSilent(senders.firstToFallSilent(), isOverMax ? 0 : LONG_SILENCE_NANOS)
                .or(() -> findSilent(senders.findOldestSingleExport(), LONG_SILENCE_NANOS))
                .or(() -> isOverMax && onceBytes > reservedBytes / SHARE_DIVISOR
                        ? senders.findSingleExportOfLargestPartition()
                        : findSilent(senders.findSingleExportOfLargestPartition(), FLOOD_SILENCE_NANOS))
                .map(evicted -> senders.evict(evicted, true));
    }

    private Optional<Sender> findSilent(Optional<Sender> candidate, long silenceNanos) {
        return candidate.filter(sender -> nowNanos - sender.silentAtNanos() > silenceNanos);
    }
}
