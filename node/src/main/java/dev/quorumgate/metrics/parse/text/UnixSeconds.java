package dev.quorumgate.metrics.parse.text;

import com.google.protobuf.Timestamp;
import java.math.BigDecimal;
import java.math.RoundingMode;

/** Converts OpenMetrics timestamps, which are fractional Unix seconds, to protobuf timestamps. */
public final class UnixSeconds {
    /** The start of the {@link Timestamp} range, which covers the years 1 to 9999. */
    private static final double SECONDS_MIN = -62_135_596_800.0;

    private static final double SECONDS_END = 253_402_300_800.0;

    private static final int NANOS_DIGITS = 9;

    private UnixSeconds() {}

    /** Returns whether a {@link Timestamp} can represent the given Unix time. */
    public static boolean isInRange(double seconds) {
        return seconds >= SECONDS_MIN && seconds < SECONDS_END;
    }

    /**
     * Converts Unix seconds, which must be {@linkplain #isInRange in range}, to a timestamp. Uses the number's decimal
     * representation, so that the nanoseconds match the digits that the client wrote.
     */
    public static Timestamp toTimestamp(double seconds) {
        BigDecimal exact = BigDecimal.valueOf(seconds).setScale(NANOS_DIGITS, RoundingMode.HALF_EVEN);
        BigDecimal wholeSeconds = exact.setScale(0, RoundingMode.FLOOR);
        BigDecimal nanos = exact.subtract(wholeSeconds).scaleByPowerOfTen(NANOS_DIGITS);
        return Timestamp.newBuilder()
                .setSeconds(wholeSeconds.longValueExact())
                .setNanos(nanos.intValueExact())
                .build();
    }
}
