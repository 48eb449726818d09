package dev.quorumgate.state.exports;

import dev.quorumgate.state.senders.SendTime;
import java.nio.ByteBuffer;

/** The latest data point that a process sent for a series of a last-value metric. */
record LastGaugePoint(SendTime time, int valueHash) {
    /** Returns whether the other point is a retry of this one, which may have arrived at another time. */
    boolean isRepeatedBy(LastGaugePoint other) {
        return time.nanos() == other.time.nanos() && valueHash == other.valueHash;
    }

    static LastGaugePoint decode(byte[] encoded) {
        ByteBuffer in = ByteBuffer.wrap(encoded);
        long nanos = in.getLong();
        int valueHash = in.getInt();
        return new LastGaugePoint(SendTime.decode(nanos, in), valueHash);
    }

    byte[] encode() {
        return time.appendCorrectionTo(ByteBuffer.allocate(Long.BYTES + Integer.BYTES)
                .putLong(time.nanos())
                .putInt(valueHash)
                .array());
    }
}
