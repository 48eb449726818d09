package dev.quorumgate.state.exports;

import dev.quorumgate.state.senders.SendTime;
import java.nio.ByteBuffer;

/**
 * Identifies the last export that wrote a gauge whose mode removes series. Sentinel values mark gauges that are, or
 * were, sums.
 *
 * @param run the {@link KnownProcess#runSequence}, or {@link GaugeRun#startNanos} in the {@code last_run} mode
 * @param time the export's timestamp, which all its chunks share
 */
record GaugeWrite(long run, SendTime time) {
    /** Marks a gauge that is a total of deltas. No run has the ID 0. */
    static final GaugeWrite ADDED = new GaugeWrite(0, 0);

    /** Marks a gauge that was a total of deltas, and is now a last-value metric. */
    static final GaugeWrite SET = new GaugeWrite(0, 1);

    /** Marks a gauge that is the sum of up-down counters. */
    static final GaugeWrite UP_DOWN = new GaugeWrite(0, 2);

    GaugeWrite(long run, long timeNanos) {
        this(run, SendTime.uncorrected(timeNanos));
    }

    static GaugeWrite decode(byte[] encoded) {
        ByteBuffer in = ByteBuffer.wrap(encoded);
        return new GaugeWrite(in.getLong(), SendTime.decode(in.getLong(), in));
    }

    byte[] encode() {
        return time.appendCorrectionTo(ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(run)
                .putLong(time.nanos())
                .array());
    }
}
