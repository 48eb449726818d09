package dev.quorumgate.state.exports;

import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.metrics.model.PointPlace;
import java.nio.ByteBuffer;

/** The latest point that a process has sent for a level. Its time is by the clock of the sender, in Unix nanoseconds. */
record LastLevel(long timeNanos, int valueHash) {
    static LastLevel of(PointPlace place, byte[] value) {
        return new LastLevel(place.timeNanos(), (int) Hash64.of(value));
    }

    static LastLevel decode(byte[] encoded) {
        ByteBuffer in = ByteBuffer.wrap(encoded);
        return new LastLevel(in.getLong(), in.getInt());
    }

    byte[] encode() {
        return ByteBuffer.allocate(Long.BYTES + Integer.BYTES)
                .putLong(timeNanos)
                .putInt(valueHash)
                .array();
    }
}
