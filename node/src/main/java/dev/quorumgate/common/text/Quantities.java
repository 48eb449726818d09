package dev.quorumgate.common.text;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses and formats durations and byte sizes. */
public final class Quantities {
    private static final String DURATION_PART = "(\\d+\\.?\\d*|\\.\\d+)(ns|us|µs|μs|ms|s|m|h|d|w|y)";
    private static final Pattern DURATION_PARTS = Pattern.compile(DURATION_PART);
    private static final Pattern DURATION = Pattern.compile("\\+?(?:" + DURATION_PART + ")+");
    private static final Map<String, Long> NANOS_PER_UNIT = Map.ofEntries(
            Map.entry("ns", 1L),
            Map.entry("us", 1_000L),
            Map.entry("µs", 1_000L),
            Map.entry("μs", 1_000L),
            Map.entry("ms", 1_000_000L),
            Map.entry("s", Duration.ofSeconds(1).toNanos()),
            Map.entry("m", Duration.ofMinutes(1).toNanos()),
            Map.entry("h", Duration.ofHours(1).toNanos()),
            Map.entry("d", Duration.ofDays(1).toNanos()),
            Map.entry("w", Duration.ofDays(7).toNanos()),
            Map.entry("y", Duration.ofDays(365).toNanos()));

    /** Limits the input length, because the regular expression uses stack space for each component of a duration. */
    private static final int DURATION_LENGTH_MAX = 100;

    private static final Pattern SIZE = Pattern.compile("(\\d{1,12})(B|KiB|MiB|GiB|kB|KB|MB|GB)?");
    private static final Map<String, Long> BYTES_PER_UNIT = Map.of(
            "B", 1L,
            "KiB", 1L << 10,
            "MiB", 1L << 20,
            "GiB", 1L << 30,
            "kB", 1_000L,
            "KB", 1_000L,
            "MB", 1_000_000L,
            "GB", 1_000_000_000L);

    private Quantities() {}

    /**
     * Parses a Go duration, extended with Prometheus's days, weeks and years: {@code 1m30s}, {@code 1.5h}, {@code 7d},
     * {@code 0}. Returns empty for invalid input.
     */
    public static Optional<Duration> parseDuration(String text) {
        if (text.equals("0")) {
            return Optional.of(Duration.ZERO);
        }
        if (text.length() > DURATION_LENGTH_MAX || !DURATION.matcher(text).matches()) {
            return Optional.empty();
        }
        BigDecimal nanos = BigDecimal.ZERO;
        for (Matcher part = DURATION_PARTS.matcher(text); part.find(); ) {
            nanos = nanos.add(new BigDecimal(part.group(1))
                    .multiply(BigDecimal.valueOf(NANOS_PER_UNIT.getOrDefault(part.group(2), 0L))));
        }
        return nanos.compareTo(BigDecimal.valueOf(Long.MAX_VALUE)) > 0
                ? Optional.empty()
                : Optional.of(Duration.ofNanos(nanos.longValue()));
    }

    /** Formats a duration as Go does: {@code 15s}, {@code 5m0s}, {@code 1h0m0.5s}, {@code 1.5ms}. */
    public static String formatGoDuration(Duration duration) {
        long nanos = duration.toNanos();
        if (nanos == 0) {
            return "0s";
        } else if (nanos < 1_000) {
            return nanos + "ns";
        } else if (nanos < 1_000_000) {
            return formatDecimal(nanos, 3) + "µs";
        } else if (nanos < 1_000_000_000) {
            return formatDecimal(nanos, 6) + "ms";
        }
        String hours = duration.toHours() == 0 ? "" : duration.toHours() + "h";
        String minutes = duration.toMinutes() == 0 ? "" : duration.toMinutesPart() + "m";
        return hours + minutes + formatDecimal(nanos % 60_000_000_000L, 9) + "s";
    }

    private static String formatDecimal(long unscaled, int fractionDigits) {
        return BigDecimal.valueOf(unscaled, fractionDigits).stripTrailingZeros().toPlainString();
    }

    /**
     * Parses a size such as {@code 8MiB}, {@code 500kB} or a plain number of bytes. Returns empty for invalid input.
     */
    public static Optional<Long> parseBytes(String text) {
        Matcher matcher = SIZE.matcher(text);
        if (!matcher.matches()) {
            return Optional.empty();
        }
        String unit = matcher.group(2) == null ? "B" : matcher.group(2);
        long count = Long.parseLong(matcher.group(1));
        long unitBytes = BYTES_PER_UNIT.getOrDefault(unit, 1L);
        return count > Long.MAX_VALUE / unitBytes ? Optional.empty() : Optional.of(count * unitBytes);
    }

    /**
     * Formats a duration in the syntax of the rules, truncated to seconds and without zero components: {@code 7d},
     * {@code 1h30m}.
     */
    public static String formatShortDuration(Duration duration) {
        String text = formatIfNonZero(duration.toDays(), "d")
                + formatIfNonZero(duration.toHoursPart(), "h")
                + formatIfNonZero(duration.toMinutesPart(), "m")
                + formatIfNonZero(duration.toSecondsPart(), "s");
        return text.isEmpty() ? "0s" : text;
    }

    private static String formatIfNonZero(long number, String unit) {
        return number == 0 ? "" : number + unit;
    }
}
