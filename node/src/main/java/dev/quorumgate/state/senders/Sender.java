package dev.quorumgate.state.senders;

import dev.quorumgate.metrics.model.Hash64;
import java.util.Comparator;

/**
 * The last values of the cumulative streams that one process has started together. An export with deltas, a {@link KnownProcess} and
 * its levels are remembered in the same form. Times are Unix nanoseconds. Immutable.
 *
 * @param share see {@link Senders#shareOf}
 * @param startNanos the start of its streams by its own clock; 0 if it can be forgotten without a trace
 * @param seenNanos the time of the log entry with its last export
 * @param hasReturned whether it may have been forgotten before, so that a stream without a value here may have counted already
 */
public record Sender(long id, int share, long startNanos, long seenNanos, boolean hasReturned, StreamValues values) {
    static final Comparator<Sender> OLDEST_FIRST =
            Comparator.comparingLong(Sender::seenNanos).thenComparingLong(Sender::id);

    /** Its objects, and its places in two trees. */
    private static final long OWN_BYTES = 160;

    /** Estimates the size in memory. It determines which senders are forgotten, so it is part of the log format. */
    public long bytes() {
        return OWN_BYTES + values.packed().length;
    }

    long hash() {
        long hash = Hash64.mix(Hash64.mix(Hash64.mix(id, share), startNanos), seenNanos);
        return Hash64.mix(Hash64.mix(hash, hasReturned ? 1 : 0), Hash64.of(values.packed()));
    }
}
