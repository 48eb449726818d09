package dev.quorumgate.state.exports;

import java.nio.ByteBuffer;

/**
 * The export that has last written a gauge whose mode removes series, or one of the two constants.
 *
 * @param run see {@link KnownProcess#run}; for the mode {@code last_run}, {@link GaugeRun#startNanos}
 * @param timeNanos that of the export, which all its parts have
 */
record GaugeWrite(long run, long timeNanos) {
    /** The gauge is the total of deltas. No run has this number. */
    static final GaugeWrite ADDED = new GaugeWrite(0, 0);

    /** The gauge was the total of deltas, and is a level now. */
    static final GaugeWrite SET = new GaugeWrite(0, 1);

    static GaugeWrite decode(byte[] encoded) {
        ByteBuffer in = ByteBuffer.wrap(encoded);
        return new GaugeWrite(in.getLong(), in.getLong());
    }

    byte[] encode() {
        return ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(run)
                .putLong(timeNanos)
                .array();
    }
}
