package dev.quorumgate.state.exports;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The value that one series of one process contributes to a gauge that is summed across processes.
 *
 * @param timeNanos the timestamp of a log entry with an export from the process
 * @param run the {@link GaugeRun.Owner#run} whose exports renew the contribution, or 0 if only resending the series
 *     renews it
 */
record GaugeContribution(long id, long timeNanos, double level, long run) {
    static final int BYTES = 2 * Long.BYTES + Double.BYTES;

    static List<GaugeContribution> decode(byte @Nullable [] encoded, byte @Nullable [] runs) {
        List<GaugeContribution> parts = new ArrayList<>();
        ByteBuffer in = ByteBuffer.wrap(encoded == null ? new byte[0] : encoded);
        while (in.hasRemaining()) {
            long run = runs == null ? 0 : ByteBuffer.wrap(runs).getLong(Long.BYTES * parts.size());
            parts.add(new GaugeContribution(in.getLong(), in.getLong(), in.getDouble(), run));
        }
        return parts;
    }

    static byte[] encode(List<GaugeContribution> parts) {
        ByteBuffer out = ByteBuffer.allocate(BYTES * parts.size());
        parts.forEach(part -> out.putLong(part.id).putLong(part.timeNanos).putDouble(part.level));
        return out.array();
    }

    static byte[] encodeRuns(List<GaugeContribution> parts) {
        ByteBuffer out = ByteBuffer.allocate(Long.BYTES * parts.size());
        parts.forEach(part -> out.putLong(part.run));
        return out.array();
    }

    GaugeContribution at(long otherNanos) {
        return new GaugeContribution(id, otherNanos, level, run);
    }
}
