package dev.quorumgate.http.pages.view;

import dev.quorumgate.common.text.ByteCount;
import java.math.BigDecimal;
import java.math.MathContext;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.Pattern;

/** Converts sample values to human-readable sizes, durations and timestamps, based on the metric's unit or name. */
public final class Units {
    private static final Pattern POINT_IN_TIME = Pattern.compile(
            ".*(time(stamp)?|_at|unixtime|_created)(_seconds)?|.*_last_(success|run|completion)(_seconds)?");

    /** The lower bound of values, in seconds, that are probably recent Unix timestamps rather than durations. */
    private static final double TIME_MIN = 1e9;

    private static final double TIME_MAX = 4e9;
    private static final double SECONDS_MAX = 1e9;

    private Units() {}

    /**
     * Formats a value with its unit. Returns empty if the unit is unknown, or if the plain number is just as readable.
     *
     * @param unit the unit from the metric's metadata, or an empty string to infer it from the suffix of the metric
     *     name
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

    /** Returns the value as an instant, or empty unless the metric name and the value suggest a Unix timestamp. */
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

    /**
     * Formats a duration in at most two units, such as {@code 250 ms}, {@code 12.5 s}, {@code 6 min 52 s} or
     * {@code 3 h 5 min}.
     */
    public static String duration(Duration time) {
        if (time.toDays() > 0) {
            return parts(time.toDays(), "d", time.toHoursPart(), "h");
        }
        if (time.toHours() > 0) {
            return parts(time.toHours(), "h", time.toMinutesPart(), "min");
        }
        if (time.toMinutes() > 0) {
            return parts(time.toMinutes(), "min", time.toSecondsPart(), "s");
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
