package dev.quorumgate.state.exports;

import dev.quorumgate.metrics.model.DataPointKey;
import dev.quorumgate.metrics.model.Hash64;
import java.nio.ByteBuffer;

/**
 * The latest data point that a process sent for a series of a last-value metric. The time is in Unix nanoseconds on the
 * sender's clock.
 */
record LastGaugePoint(long timeNanos, int valueHash) {
    static LastGaugePoint of(DataPointKey pointKey, byte[] value) {
        return new LastGaugePoint(pointKey.timeNanos(), (int) Hash64.of(value));
    }

    static LastGaugePoint decode(byte[] encoded) {
        ByteBuffer in = ByteBuffer.wrap(encoded);
        return new LastGaugePoint(in.getLong(), in.getInt());
    }

    byte[] encode() {
        return ByteBuffer.allocate(Long.BYTES + Integer.BYTES)
                .putLong(timeNanos)
                .putInt(valueHash)
                .array();
    }
}
