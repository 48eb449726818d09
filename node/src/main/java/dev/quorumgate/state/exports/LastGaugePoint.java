package dev.quorumgate.state.exports;

import dev.quorumgate.metrics.model.DataPointKey;
import dev.quorumgate.metrics.model.Hash64;
import java.nio.ByteBuffer;

/** The latest point that a process has sent for a level. Its time is by the clock of the sender, in Unix nanoseconds. */
record LastGaugePoint(long timeNanos, int valueHash) {
    static LastGaugePoint of(DataPointKey place, byte[] value) {
        return new LastGaugePoint(place.timeNanos(), (int) Hash64.of(value));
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
