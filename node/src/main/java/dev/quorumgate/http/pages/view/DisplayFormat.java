package dev.quorumgate.http.pages.view;

import dev.quorumgate.cluster.model.RaftStatus;
import dev.quorumgate.common.text.ByteCount;
import dev.quorumgate.http.json.SampleValueFormat;
import dev.quorumgate.http.json.Timestamps;
import java.math.BigDecimal;
import java.math.MathContext;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Optional;

/** Formats numbers, times and labels for display in the web UI. */
public final class DisplayFormat {
    private static final long NANOS_PER_SECOND = 1_000_000_000L;
    private static final char CONTROL_PICTURES = '\u2400';
    private static final double PLAIN_MIN = 1e-6;
    private static final double PLAIN_MAX = 1e15;

    private DisplayFormat() {}

    /** Formats a count with thousands separators, such as {@code 50,000}. */
    public static String formatCount(long count) {
        return String.format(Locale.ROOT, "%,d", count);
    }

    /** Formats a count with a singular or plural noun, such as {@code 1 group} or {@code 2 groups}. */
    public static String formatCount(long count, String singular) {
        return formatCount(count) + " "
                + (count == 1
                        ? singular
                        : singular.endsWith("y")
                                ? singular.substring(0, singular.length() - 1) + "ies"
                                : singular + "s");
    }

    /** Formats a size in the binary units that all operator-facing output uses, such as {@code 1.5 KiB}. */
    public static String formatBytes(long bytes) {
        return ByteCount.format(bytes);
    }

    /** Formats a Raft role in lower case, such as {@code non-voter}. */
    public static String formatRole(RaftStatus.Role role) {
        return role == RaftStatus.Role.NONE
                ? "not participating"
                : role.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Formats a sample value, using an exponent only if the value is very large or very small. */
    public static String formatValue(double value) {
        String text = SampleValueFormat.format(value);
        double magnitude = Math.abs(value);
        return text.indexOf('e') >= 0 && magnitude >= PLAIN_MIN && magnitude < PLAIN_MAX
                ? new BigDecimal(text).toPlainString()
                : text;
    }

    /** Formats a number with four significant digits. Integers are not rounded. */
    public static String formatRounded(double value) {
        if (!Double.isFinite(value) || value == Math.rint(value)) {
            return formatValue(value);
        }
        return formatValue(new BigDecimal(value).round(new MathContext(4)).doubleValue());
    }

    /** Formats a time as RFC 3339 in UTC, with millisecond precision. */
    public static String formatTime(Instant time) {
        return new Timestamps(ZoneOffset.UTC).format(time.truncatedTo(ChronoUnit.MILLIS));
    }

    /** Formats a time as RFC 3339 in UTC, with second precision. */
    public static String formatTimeToSecond(Instant time) {
        return formatTime(time.truncatedTo(ChronoUnit.SECONDS));
    }

    /** Converts Unix nanoseconds to an instant. */
    public static Instant toInstant(long nanos) {
        return Instant.ofEpochSecond(Math.floorDiv(nanos, NANOS_PER_SECOND), Math.floorMod(nanos, NANOS_PER_SECOND));
    }

    /** Converts Unix nanoseconds to an instant. Returns empty for 0, which means "never". */
    static Optional<Instant> toOptionalInstant(long nanos) {
        return nanos == 0 ? Optional.empty() : Optional.of(toInstant(nanos));
    }

    /**
     * Formats a past time relative to now, such as {@code 3 min ago}. The page script uses the same wording when it
     * updates the text.
     */
    public static String formatAge(Instant time, Instant now) {
        long seconds = Math.max(0, Duration.between(time, now).toSeconds());
        return seconds < 1 ? "just now" : formatDuration(seconds) + " ago";
    }

    /** Formats a past or future time relative to now, such as {@code 3 min ago} or {@code in 3 min}. */
    public static String formatRelativeTime(Instant time, Instant now) {
        return time.isAfter(now.plusSeconds(1))
                ? "in " + formatDuration(Duration.between(now, time).toSeconds())
                : formatAge(time, now);
    }

    /** Formats a duration in a single unit, such as {@code 3 min}, {@code 2 h} or {@code 5 d}. */
    public static String formatDuration(long seconds) {
        if (seconds < 120) {
            return seconds + " s";
        }
        if (seconds < 120 * 60) {
            return seconds / 60 + " min";
        }
        return seconds < 48 * 3600 ? seconds / 3600 + " h" : formatCount(seconds / 86_400) + " d";
    }

    /** Formats a latency in milliseconds or seconds, such as {@code 1.25 ms} or {@code 3.0 s}. */
    public static String formatLatency(Duration duration) {
        double millis = duration.toNanos() / 1e6;
        return millis < 1000
                ? String.format(Locale.ROOT, "%.2f ms", millis)
                : String.format(Locale.ROOT, "%.1f s", millis / 1000);
    }

    /**
     * Truncates a label name or value to {@code lengthMax} characters, and replaces control characters with visible
     * symbols, because browsers drop them.
     */
    public static String formatLabel(String text, int lengthMax) {
        StringBuilder result = new StringBuilder(truncate(text, lengthMax));
        for (int i = 0; i < result.length(); i++) {
            if (result.charAt(i) < ' ') {
                result.setCharAt(i, (char) (CONTROL_PICTURES + result.charAt(i)));
            }
        }
        return result.toString();
    }

    /** Truncates a string to {@code lengthMax} characters, and appends the number of characters omitted, if any. */
    public static String truncate(String text, int lengthMax) {
        if (text.length() <= lengthMax) {
            return text;
        }
        int end = Character.isHighSurrogate(text.charAt(lengthMax - 1)) ? lengthMax - 1 : lengthMax;
        return text.substring(0, end) + "… (" + formatCount(text.length() - end) + " more characters)";
    }
}
