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
    private static final Pattern TIMESTAMP_METRIC_NAME = Pattern.compile(
            ".*(time(stamp)?|_at|unixtime|_created)(_seconds)?|.*_last_(success|run|completion)(_seconds)?");

    /** The lower bound of values, in seconds, that are probably recent Unix timestamps rather than durations. */
    private static final double TIMESTAMP_MIN = 1e9;

    private static final double TIMESTAMP_MAX = 4e9;
    private static final double DURATION_SECONDS_MAX = 1e9;

    private Units() {}

    /**
     * Formats a value with its unit. Returns empty if the unit is unknown, or if the plain number is just as readable.
     *
     * @param unit the unit from the metric's metadata, or an empty string to infer it from the suffix of the metric
     *     name
     */
    static Optional<String> formatWithUnit(String metricName, String unit, double value) {
        String suffix =
                unit.isEmpty() ? metricName.replaceFirst("_(total|sum)$", "").replaceFirst(".*[_.]", "") : unit;
        double magnitude = Math.abs(value);
        if (!Double.isFinite(value)
                || value == 0
                || detectTimestamp(metricName, value).isPresent()) {
            return Optional.empty();
        }
        Optional<String> text = switch (suffix) {
            case "bytes" ->
                Optional.of(magnitude).filter(bytes -> bytes >= 1024).map(ByteCount::formatPrecisely);
            case "seconds" -> formatSeconds(magnitude);
            case "milliseconds", "ms" -> formatSeconds(magnitude / 1000);
            default -> Optional.empty();
        };
        return text.map(formatted -> (value < 0 ? "-" : "") + formatted);
    }

    /** Returns the value as an instant, or empty unless the metric name and the value suggest a Unix timestamp. */
    static Optional<Instant> detectTimestamp(String metricName, double value) {
        return value > TIMESTAMP_MIN
                        && value < TIMESTAMP_MAX
                        && TIMESTAMP_METRIC_NAME.matcher(metricName).matches()
                ? Optional.of(Instant.ofEpochMilli((long) (value * 1000)))
                : Optional.empty();
    }

    private static Optional<String> formatSeconds(double seconds) {
        return seconds < 1e-6 || seconds >= DURATION_SECONDS_MAX
                ? Optional.empty()
                : Optional.of(formatDuration(Duration.ofNanos(Math.round(seconds * 1e9))));
    }

    /**
     * Formats a duration in at most two units, such as {@code 250 ms}, {@code 12.5 s}, {@code 6 min 52 s} or
     * {@code 3 h 5 min}.
     */
    public static String formatDuration(Duration duration) {
        if (duration.toDays() > 0) {
            return formatTwoUnits(duration.toDays(), "d", duration.toHoursPart(), "h");
        }
        if (duration.toHours() > 0) {
            return formatTwoUnits(duration.toHours(), "h", duration.toMinutesPart(), "min");
        }
        if (duration.toMinutes() > 0) {
            return formatTwoUnits(duration.toMinutes(), "min", duration.toSecondsPart(), "s");
        }
        int scale = duration.toSeconds() > 0 ? 9 : duration.toMillis() > 0 ? 6 : 3;
        return BigDecimal.valueOf(duration.toNanos(), scale)
                        .round(new MathContext(3))
                        .stripTrailingZeros()
                        .toPlainString()
                + (scale == 9 ? " s" : scale == 6 ? " ms" : " µs");
    }

    private static String formatTwoUnits(long large, String largeUnit, int small, String smallUnit) {
        return large + " " + largeUnit + (small == 0 ? "" : " " + small + " " + smallUnit);
    }
}
