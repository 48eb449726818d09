package dev.quorumgate.state.senders;

import java.nio.ByteBuffer;
import java.time.Duration;

/**
 * When a value was sent. A fast clock must not make its values hide those of the next minutes, so they count as sent
 * when they arrived. Two fast clocks are compared as they are, because they may be the same one, or the cluster's clock
 * may be slow. The constants are part of the log format.
 *
 * @param nanos the time on the sender's clock
 * @param correctedNanos the time of arrival if the sender's clock is fast, or else {@code nanos}
 */
public record SendTime(long nanos, long correctedNanos) {
    public static final SendTime NONE = uncorrected(0);

    /** How far a correct clock may be ahead of the cluster's. */
    private static final long TOLERANCE_NANOS = Duration.ofSeconds(2).toNanos();

    /** The time between two exports of one sender that a retry may swap, as with a flush and the shutdown after it. */
    private static final long REORDER_NANOS = Duration.ofSeconds(30).toNanos();

    public static SendTime of(long nanos, long arrivalNanos) {
        return new SendTime(nanos, nanos - arrivalNanos > TOLERANCE_NANOS ? arrivalNanos : nanos);
    }

    public static SendTime uncorrected(long nanos) {
        return new SendTime(nanos, nanos);
    }

    /** Returns another time on the same clock. */
    public SendTime withNanos(long otherNanos) {
        return new SendTime(otherNanos, otherNanos - (nanos - correctedNanos));
    }

    /** Returns this time on the kind of clock that the other time is from. */
    public long nanosOnClockOf(SendTime other) {
        return other.isFast() ? nanos : correctedNanos;
    }

    /**
     * Like {@link #nanosOnClockOf}, for a time from the same identity. A slightly earlier time is then a delayed
     * export, whose delay makes the fast clock look correct.
     */
    public long nanosForSameSender(SendTime other) {
        return nanos - other.nanos <= REORDER_NANOS ? nanos : nanosOnClockOf(other);
    }

    public boolean isAfter(SendTime other) {
        return nanosOnClockOf(other) > other.nanos;
    }

    public boolean isFast() {
        return correctedNanos != nanos;
    }

    /** Returns a stored value that contains {@link #nanos}, with the correction appended if there is one. */
    public byte[] appendCorrectionTo(byte[] value) {
        return isFast()
                ? ByteBuffer.allocate(value.length + Long.BYTES)
                        .put(value)
                        .putLong(correctedNanos)
                        .array()
                : value;
    }

    /** Reads what {@link #appendCorrectionTo} has appended to a value. */
    public static SendTime decode(long nanos, ByteBuffer rest) {
        return new SendTime(nanos, rest.hasRemaining() ? rest.getLong() : nanos);
    }
}
