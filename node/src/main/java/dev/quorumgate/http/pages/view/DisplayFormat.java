package dev.quorumgate.http.pages.view;

import dev.quorumgate.cluster.model.RaftStatus;
import dev.quorumgate.common.text.ByteCount;
import dev.quorumgate.http.json.Numbers;
import dev.quorumgate.http.json.Timestamps;
import dev.quorumgate.state.command.TypeConflictMessage;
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
    public static String count(long count) {
        return String.format(Locale.ROOT, "%,d", count);
    }

    /** Formats a count with a singular or plural noun, such as {@code 1 group} or {@code 2 groups}. */
    public static String count(long count, String one) {
        return count(count) + " "
                + (count == 1 ? one : one.endsWith("y") ? one.substring(0, one.length() - 1) + "ies" : one + "s");
    }

    /** Formats a size in the binary units that all operator-facing output uses, such as {@code 1.5 KiB}. */
    public static String bytes(long bytes) {
        return ByteCount.text(bytes);
    }

    /** Formats a Raft role in lower case, such as {@code non-voter}. */
    public static String role(RaftStatus.Role role) {
        return role == RaftStatus.Role.NONE
                ? "not participating"
                : role.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Formats a sample value, using an exponent only if the value is very large or very small. */
    public static String value(double value) {
        String text = Numbers.format(value);
        double magnitude = Math.abs(value);
        return text.indexOf('e') >= 0 && magnitude >= PLAIN_MIN && magnitude < PLAIN_MAX
                ? new BigDecimal(text).toPlainString()
                : text;
    }

    /** Formats a number with four significant digits. Integers are not rounded. */
    public static String rounded(double value) {
        if (!Double.isFinite(value) || value == Math.rint(value)) {
            return value(value);
        }
        return value(new BigDecimal(value).round(new MathContext(4)).doubleValue());
    }

    /** Formats a time as RFC 3339 in UTC, with millisecond precision. */
    public static String time(Instant time) {
        return new Timestamps(ZoneOffset.UTC).format(time.truncatedTo(ChronoUnit.MILLIS));
    }

    /** Formats a time as RFC 3339 in UTC, with second precision. */
    public static String second(Instant time) {
        return time(time.truncatedTo(ChronoUnit.SECONDS));
    }

    /** Converts Unix nanoseconds to an instant. */
    public static Instant instant(long nanos) {
        return Instant.ofEpochSecond(Math.floorDiv(nanos, NANOS_PER_SECOND), Math.floorMod(nanos, NANOS_PER_SECOND));
    }

    /** Converts Unix nanoseconds to an instant. Returns empty for 0, which means "never". */
    static Optional<Instant> instantOrNever(long nanos) {
        return nanos == 0 ? Optional.empty() : Optional.of(instant(nanos));
    }

    /**
     * Formats a past time relative to now, such as {@code 3 min ago}. The page script uses the same wording when it
     * updates the text.
     */
    public static String ago(Instant time, Instant now) {
        long seconds = Math.max(0, Duration.between(time, now).toSeconds());
        return seconds < 1 ? "just now" : span(seconds) + " ago";
    }

    /** Formats a past or future time relative to now, such as {@code 3 min ago} or {@code in 3 min}. */
    public static String fromNow(Instant time, Instant now) {
        return time.isAfter(now.plusSeconds(1))
                ? "in " + span(Duration.between(now, time).toSeconds())
                : ago(time, now);
    }

    /** Formats a duration in a single unit, such as {@code 3 min}, {@code 2 h} or {@code 5 d}. */
    public static String span(long seconds) {
        if (seconds < 120) {
            return seconds + " s";
        }
        if (seconds < 120 * 60) {
            return seconds / 60 + " min";
        }
        return seconds < 48 * 3600 ? seconds / 3600 + " h" : count(seconds / 86_400) + " d";
    }

    /** Formats a latency in milliseconds or seconds, such as {@code 1.25 ms} or {@code 3.0 s}. */
    public static String latency(Duration duration) {
        double millis = duration.toNanos() / 1e6;
        return millis < 1000
                ? String.format(Locale.ROOT, "%.2f ms", millis)
                : String.format(Locale.ROOT, "%.1f s", millis / 1000);
    }

    /**
     * Truncates a label name or value to {@code max} characters, and replaces control characters with visible symbols,
     * because browsers drop them.
     */
    public static String label(String text, int max) {
        StringBuilder shown = new StringBuilder(cut(text, max));
        for (int i = 0; i < shown.length(); i++) {
            if (shown.charAt(i) < ' ') {
                shown.setCharAt(i, (char) (CONTROL_PICTURES + shown.charAt(i)));
            }
        }
        return shown.toString();
    }

    /**
     * Formats the reason why a push was rejected. Simplifies the most common reason, a type conflict, which clients get
     * in the Pushgateway's hard-to-read wording.
     */
    public static String reason(String reason) {
        return TypeConflictMessage.simplify(reason);
    }

    /** Truncates a string to {@code max} characters, and appends the number of characters omitted, if any. */
    public static String cut(String text, int max) {
        if (text.length() <= max) {
            return text;
        }
        int end = Character.isHighSurrogate(text.charAt(max - 1)) ? max - 1 : max;
        return text.substring(0, end) + "… (" + count(text.length() - end) + " more characters)";
    }
}
