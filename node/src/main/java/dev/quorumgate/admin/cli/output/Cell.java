package dev.quorumgate.admin.cli.output;

import dev.quorumgate.common.text.ByteCount;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A value, for programs and for people.
 *
 * @param data a {@link String}, {@link Number}, {@link Boolean}, {@link java.util.List} or {@link java.util.Map} of these;
 *     null for nothing
 * @param text for people
 */
public record Cell(@Nullable Object data, String text, CellStyle mood) {
    private static final String NOTHING = "-";

    /** A value with the same form for both. */
    public static Cell of(Object data) {
        String text = data.toString();
        return new Cell(data, text.isEmpty() ? NOTHING : text, CellStyle.PLAIN);
    }

    /** A value with a separate text for people. */
    public static Cell of(Object data, String text) {
        return new Cell(data, text, CellStyle.PLAIN);
    }

    public static Cell yesOrNo(boolean value) {
        return of(value, value ? "yes" : "no");
    }

    public static Cell nothing() {
        return new Cell(null, NOTHING, CellStyle.PLAIN);
    }

    /** A number; nothing if it is negative. */
    public static Cell count(long number) {
        return number < 0 ? nothing() : of(number);
    }

    /** A number; nothing if it is negative. */
    public static Cell millis(long millis) {
        return millis < 0 ? nothing() : of(millis, describe(Duration.ofMillis(millis)));
    }

    /** A number; nothing if it is negative. */
    public static Cell bytes(long bytes) {
        return bytes < 0 ? nothing() : of(bytes, ByteCount.formatPrecisely(bytes));
    }

    /** A state hash or the like. */
    public static Cell hash(long hash) {
        return of(String.format("%016x", hash));
    }

    /** A time, shown to people as an age; nothing if it is 0, the beginning of Unix time. */
    public static Cell time(Instant time, Instant now) {
        if (time.equals(Instant.EPOCH)) {
            return nothing();
        }
        String data = DateTimeFormatter.ISO_INSTANT.format(time.truncatedTo(ChronoUnit.MILLIS));
        Duration ago = Duration.between(time, now);
        return of(data, ago.isNegative() ? "in " + describe(ago.negated()) : describe(ago) + " ago");
    }

    public Cell in(CellStyle other) {
        return new Cell(data, text, other);
    }

    /** A duration in its two largest units, such as {@code 3m 20s}. */
    public static String describe(Duration time) {
        if (time.toMillis() < 1000) {
            return time.toMillis() + "ms";
        }
        if (time.toSeconds() < 60) {
            return time.toMillis() % 1000 == 0 || time.toSeconds() >= 10
                    ? time.toSeconds() + "s"
                    : String.format(Locale.ROOT, "%.1fs", time.toMillis() / 1000.0);
        }
        if (time.toMinutes() < 60) {
            return time.toMinutes() + "m " + time.toSecondsPart() + "s";
        }
        return time.toHours() < 24
                ? time.toHours() + "h " + time.toMinutesPart() + "m"
                : time.toDays() + "d " + time.toHoursPart() + "h";
    }
}
