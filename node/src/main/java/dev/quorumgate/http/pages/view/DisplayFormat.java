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

/** Writes numbers, times and lines of shell for people. */
public final class DisplayFormat {
    private static final long NANOS_PER_SECOND = 1_000_000_000L;
    private static final char CONTROL_PICTURES = '\u2400';
    private static final double PLAIN_MIN = 1e-6;
    private static final double PLAIN_MAX = 1e15;

    private DisplayFormat() {}

    /** {@code 50,000}. */
    public static String count(long count) {
        return String.format(Locale.ROOT, "%,d", count);
    }

    /** {@code 1 group}, {@code 2 groups}. */
    public static String count(long count, String one) {
        return count(count) + " "
                + (count == 1 ? one : one.endsWith("y") ? one.substring(0, one.length() - 1) + "ies" : one + "s");
    }

    /** {@code 1.5 KiB}, as in all other output for operators. */
    public static String bytes(long bytes) {
        return ByteCount.text(bytes);
    }

    /** {@code non-voter}. */
    public static String role(RaftStatus.Role role) {
        return role == RaftStatus.Role.NONE
                ? "not participating"
                : role.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** A sample value, as a plain decimal unless that would be long. */
    public static String value(double value) {
        String text = Numbers.format(value);
        double magnitude = Math.abs(value);
        return text.indexOf('e') >= 0 && magnitude >= PLAIN_MIN && magnitude < PLAIN_MAX
                ? new BigDecimal(text).toPlainString()
                : text;
    }

    /** A number, rounded to its first digits. */
    public static String rounded(double value) {
        if (!Double.isFinite(value) || value == Math.rint(value)) {
            return value(value);
        }
        return value(new BigDecimal(value).round(new MathContext(4)).doubleValue());
    }

    /** RFC 3339 in UTC, to the millisecond. */
    public static String time(Instant time) {
        return new Timestamps(ZoneOffset.UTC).format(time.truncatedTo(ChronoUnit.MILLIS));
    }

    /** RFC 3339 in UTC, to the second. */
    public static String second(Instant time) {
        return time(time.truncatedTo(ChronoUnit.SECONDS));
    }

    /** A time in Unix nanoseconds. */
    public static Instant instant(long nanos) {
        return Instant.ofEpochSecond(Math.floorDiv(nanos, NANOS_PER_SECOND), Math.floorMod(nanos, NANOS_PER_SECOND));
    }

    /** A time in Unix nanoseconds, where 0 means never. */
    static Optional<Instant> instantOrNever(long nanos) {
        return nanos == 0 ? Optional.empty() : Optional.of(instant(nanos));
    }

    /** The age of a time, {@code 3 min ago}. The script on the page updates it in the same words. */
    public static String ago(Instant time, Instant now) {
        long seconds = Math.max(0, Duration.between(time, now).toSeconds());
        return seconds < 1 ? "just now" : span(seconds) + " ago";
    }

    /** Like {@link #ago}, for a time that may be ahead: {@code in 3 min}. */
    public static String fromNow(Instant time, Instant now) {
        return time.isAfter(now.plusSeconds(1))
                ? "in " + span(Duration.between(now, time).toSeconds())
                : ago(time, now);
    }

    /** {@code 3 min}, {@code 2 h}, {@code 5 d}. */
    public static String span(long seconds) {
        if (seconds < 120) {
            return seconds + " s";
        }
        if (seconds < 120 * 60) {
            return seconds / 60 + " min";
        }
        return seconds < 48 * 3600 ? seconds / 3600 + " h" : count(seconds / 86_400) + " d";
    }

    /** {@code 1.25 ms}, {@code 3.0 s}. */
    public static String latency(Duration duration) {
        double millis = duration.toNanos() / 1e6;
        return millis < 1000
                ? String.format(Locale.ROOT, "%.2f ms", millis)
                : String.format(Locale.ROOT, "%.1f s", millis / 1000);
    }

    /**
     * A label name or value, truncated to a number of characters. Control characters become visible, because browsers drop
     * them.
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

    /** The reason for a refusal. Clients get the most common one in the words of the Pushgateway, which are hard to read. */
    public static String reason(String reason) {
        return TypeConflictMessage.simplify(reason);
    }

    /** The text, truncated to a number of characters. */
    public static String cut(String text, int max) {
        if (text.length() <= max) {
            return text;
        }
        int end = Character.isHighSurrogate(text.charAt(max - 1)) ? max - 1 : max;
        return text.substring(0, end) + "… (" + count(text.length() - end) + " more characters)";
    }
}
