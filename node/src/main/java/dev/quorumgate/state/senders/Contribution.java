package dev.quorumgate.state.senders;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The value that one series of one writer contributes to a {@link WriterSum}.
 *
 * @param expiresNanos the log entry time after which the value is stale
 * @param sentNanos the value's time on the writer's clock, or {@link #NEVER} if no later run replaces the value
 * @param dueNanos the time on the writer's clock by which it exports again if it is still running
 * @param run the run whose exports renew the value, or 0 if only resending the series renews it. For an
 *     up-down counter, the process that has sent the value, or 0 if the ID already identifies it
 */
public record Contribution(long id, double value, long expiresNanos, long sentNanos, long dueNanos, long run) {
    public static final long NEVER = Long.MAX_VALUE;

    private static final int BYTES = 6 * Long.BYTES;

    public Contribution withExpiry(long nanos) {
        return new Contribution(id, value, nanos, sentNanos, dueNanos, run);
    }

    static List<Contribution> decode(byte @Nullable [] encoded) {
        List<Contribution> contributions = new ArrayList<>();
        for (ByteBuffer in = ByteBuffer.wrap(encoded == null ? new byte[0] : encoded); in.hasRemaining(); ) {
            contributions.add(new Contribution(
                    in.getLong(), in.getDouble(), in.getLong(), in.getLong(), in.getLong(), in.getLong()));
        }
        return contributions;
    }

    static byte[] encode(List<Contribution> contributions) {
        ByteBuffer out = ByteBuffer.allocate(BYTES * contributions.size());
        for (Contribution each : contributions) {
            out.putLong(each.id)
                    .putDouble(each.value)
                    .putLong(each.expiresNanos)
                    .putLong(each.sentNanos)
                    .putLong(each.dueNanos)
                    .putLong(each.run);
        }
        return out.array();
    }
}
