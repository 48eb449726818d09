package dev.quorumgate.state.exports;

import dev.quorumgate.metrics.model.DataPointKey;
import dev.quorumgate.metrics.model.ExportingProcess;
import dev.quorumgate.metrics.model.ExportingProcess.Trait;
import java.nio.ByteBuffer;
import java.time.Duration;

/**
 * The timestamps of the data point with which an OTLP resource last started a new stream for a series, in Unix
 * nanoseconds on the sender's clock.
 */
record LastStreamStart(long resource, long startNanos, long timeNanos) {
    /**
     * The largest gap between adjacent intervals: some senders start an interval slightly after the previous one ends.
     * Part of the log format.
     */
    private static final long ADJACENT_NANOS = Duration.ofMillis(1).toNanos();

    /**
     * Returns whether a new stream is probably the same counter with a shifted start time, rather than another run's
     * counter.
     */
    boolean hasStartTimeShifted(DataPointKey next, ExportingProcess exporter) {
        long gap = next.startNanos() - timeNanos;
        boolean isSameProcess = exporter.has(Trait.UNIQUE) && (exporter.has(Trait.CERTAIN) || gap < 0);
        return resource == exporter.resourceHash()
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
