package dev.quorumgate.http.pages.view;

import dev.quorumgate.common.text.ByteCount;
import java.math.BigDecimal;
import java.math.MathContext;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.Pattern;

/** Writes values as people say them, by the unit of their metric. */
public final class Units {
    private static final Pattern POINT_IN_TIME = Pattern.compile(
            ".*(time(stamp)?|_at|unixtime|_created)(_seconds)?|.*_last_(success|run|completion)(_seconds)?");

    /** A range of seconds that are probably a recent point in time, not a duration. */
    private static final double TIME_MIN = 1e9;

    private static final double TIME_MAX = 4e9;
    private static final double SECONDS_MAX = 1e9;

    private Units() {}

    /**
     * Returns a value with its unit; empty if the unit is unknown, or if the plain number is as good.
     *
     * @param unit from the metadata; if it is empty, the end of the name decides
     */
    static Optional<String> text(String name, String unit, double value) {
        String suffix = unit.isEmpty() ? name.replaceFirst("_(total|sum)$", "").replaceFirst(".*[_.]", "") : unit;
        double size = Math.abs(value);
        if (!Double.isFinite(value) || value == 0 || time(name, value).isPresent()) {
            return Optional.empty();
        }
        Optional<String> text = switch (suffix) {
            case "bytes" -> Optional.of(size).filter(bytes -> bytes >= 1024).map(ByteCount::formatPrecisely);
            case "seconds" -> seconds(size);
            case "milliseconds", "ms" -> seconds(size / 1000);
            default -> Optional.empty();
        };
        return text.map(words -> (value < 0 ? "-" : "") + words);
    }

    /** Returns the point in time that a value stands for, if the name of its metric says that it is one. */
    static Optional<Instant> time(String name, double value) {
        return value > TIME_MIN
                        && value < TIME_MAX
                        && POINT_IN_TIME.matcher(name).matches()
                ? Optional.of(Instant.ofEpochMilli((long) (value * 1000)))
                : Optional.empty();
    }

    private static Optional<String> seconds(double seconds) {
        return seconds < 1e-6 || seconds >= SECONDS_MAX
                ? Optional.empty()
                : Optional.of(duration(Duration.ofNanos(Math.round(seconds * 1e9))));
    }

    /** {@code 250 ms}, {@code 12.5 s}, {@code 6 min 52 s}, {@code 3 h 5 min}. */
    public static String duration(Duration time) {
        if (time.toMinutes() > 0) {
            return time.toDays() > 0
                    ? parts(time.toDays(), "d", time.toHoursPart(), "h")
                    : time.toHours() > 0
                            ? parts(time.toHours(), "h", time.toMinutesPart(), "min")
                            : parts(time.toMinutes(), "min", time.toSecondsPart(), "s");
        }
        int digits = time.toSeconds() > 0 ? 9 : time.toMillis() > 0 ? 6 : 3;
        return BigDecimal.valueOf(time.toNanos(), digits)
                        .round(new MathContext(3))
                        .stripTrailingZeros()
                        .toPlainString()
                + (digits == 9 ? " s" : digits == 6 ? " ms" : " µs");
    }

    private static String parts(long large, String largeUnit, int small, String smallUnit) {
        return large + " " + largeUnit + (small == 0 ? "" : " " + small + " " + smallUnit);
    }
}
