package dev.quorumgate.state.exports;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The value that one series of one process contributes to a gauge that is summed across processes, up to log
 * format 12.
 *
 * @param timeNanos the timestamp of a log entry with an export from the process
 * @param run the {@link GaugeRun.Owner#run} whose exports renew the contribution, or 0 if only resending the series
 *     renews it
 */
record GaugeContribution(long id, long timeNanos, double value, long run) {
    static final int BYTES = 2 * Long.BYTES + Double.BYTES;

    static List<GaugeContribution> decode(byte @Nullable [] encoded, byte @Nullable [] runs) {
        List<GaugeContribution> contributions = new ArrayList<>();
        ByteBuffer in = ByteBuffer.wrap(encoded == null ? new byte[0] : encoded);
        while (in.hasRemaining()) {
            long run = runs == null ? 0 : ByteBuffer.wrap(runs).getLong(Long.BYTES * contributions.size());
            contributions.add(new GaugeContribution(in.getLong(), in.getLong(), in.getDouble(), run));
        }
        return contributions;
    }

    static byte[] encode(List<GaugeContribution> contributions) {
        ByteBuffer out = ByteBuffer.allocate(BYTES * contributions.size());
        contributions.forEach(contribution ->
                out.putLong(contribution.id).putLong(contribution.timeNanos).putDouble(contribution.value));
        return out.array();
    }

    static byte[] encodeRunIds(List<GaugeContribution> contributions) {
        ByteBuffer out = ByteBuffer.allocate(Long.BYTES * contributions.size());
        contributions.forEach(contribution -> out.putLong(contribution.run));
        return out.array();
    }

    GaugeContribution withTime(long newTimeNanos) {
        return new GaugeContribution(id, newTimeNanos, value, run);
    }
}
