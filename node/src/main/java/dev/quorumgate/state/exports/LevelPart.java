package dev.quorumgate.state.exports;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What one series of one process contributes to a sum of levels.
 *
 * @param timeNanos the time of the log entry with its last export
 */
record LevelPart(long id, long timeNanos, double level) {
    static final int BYTES = 2 * Long.BYTES + Double.BYTES;

    static List<LevelPart> decode(byte @Nullable [] encoded) {
        List<LevelPart> parts = new ArrayList<>();
        ByteBuffer in = ByteBuffer.wrap(encoded == null ? new byte[0] : encoded);
        while (in.hasRemaining()) {
            parts.add(new LevelPart(in.getLong(), in.getLong(), in.getDouble()));
        }
        return parts;
    }

    static byte[] encode(List<LevelPart> parts) {
        ByteBuffer out = ByteBuffer.allocate(BYTES * parts.size());
        parts.forEach(part -> out.putLong(part.id).putLong(part.timeNanos).putDouble(part.level));
        return out.array();
    }
}
