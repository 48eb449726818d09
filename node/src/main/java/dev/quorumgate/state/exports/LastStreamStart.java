package dev.quorumgate.state.exports;

import dev.quorumgate.metrics.model.DataPointKey;
import dev.quorumgate.metrics.model.ExportingProcess;
import dev.quorumgate.metrics.model.ExportingProcess.Trait;
import java.nio.ByteBuffer;
import java.time.Duration;

/** The times of the point with which a resource has last begun a stream of one series, in Unix nanoseconds by its own clock. */
record LastStreamStart(long resource, long startNanos, long timeNanos) {
    /** Some senders begin an interval a moment after the end of the previous one. This belongs to the format of the log. */
    private static final long ADJACENT_NANOS = Duration.ofMillis(1).toNanos();

    /** Returns whether a new stream of the series is probably the same count with another start, and not that of another run. */
    boolean hasMovedTo(DataPointKey next, ExportingProcess sent) {
        long gap = next.startNanos() - timeNanos;
        boolean isSameProcess = sent.has(Trait.UNIQUE) && (sent.has(Trait.CERTAIN) || gap < 0);
        return resource == sent.resource()
                && next.startNanos() != startNanos
                && (isSameProcess || (gap >= 0 && gap <= ADJACENT_NANOS));
    }

    static LastStreamStart decode(byte[] encoded) {
        ByteBuffer in = ByteBuffer.wrap(encoded);
        return new LastStreamStart(in.getLong(), in.getLong(), in.getLong());
    }

    byte[] encode() {
        return ByteBuffer.allocate(3 * Long.BYTES)
                .putLong(resource)
                .putLong(startNanos)
                .putLong(timeNanos)
                .array();
    }
}
