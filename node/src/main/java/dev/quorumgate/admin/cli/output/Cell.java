package dev.quorumgate.admin.cli.output;

import dev.quorumgate.common.text.ByteCount;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A value in a {@link Report}, in both machine-readable and human-readable form.
 *
 * @param data the value for JSON and YAML output: a {@link String}, {@link Number} or {@link Boolean}, a
 *     {@link java.util.List} or {@link java.util.Map} of these, or null if the cell is empty
 * @param text the text for table output
 */
public record Cell(@Nullable Object data, String text, CellStyle mood) {
    private static final String NOTHING = "-";

    /** Returns a cell that displays the value's string form, or a dash if that string is empty. */
    public static Cell of(Object data) {
        String text = data.toString();
        return new Cell(data, text.isEmpty() ? NOTHING : text, CellStyle.PLAIN);
    }

    /** Returns a cell with a separate display text for table output. */
    public static Cell of(Object data, String text) {
        return new Cell(data, text, CellStyle.PLAIN);
    }

    public static Cell yesOrNo(boolean value) {
        return of(value, value ? "yes" : "no");
    }

    public static Cell nothing() {
        return new Cell(null, NOTHING, CellStyle.PLAIN);
    }

    /** Returns a cell for a count, or an empty cell if the count is negative. */
    public static Cell count(long number) {
        return number < 0 ? nothing() : of(number);
    }

    /** Returns a cell for a duration in milliseconds, or an empty cell if the duration is negative. */
    public static Cell millis(long millis) {
        return millis < 0 ? nothing() : of(millis, describe(Duration.ofMillis(millis)));
    }

    /** Returns a cell for a size in bytes, or an empty cell if the size is negative. */
    public static Cell bytes(long bytes) {
        return bytes < 0 ? nothing() : of(bytes, ByteCount.formatPrecisely(bytes));
    }

    /** Returns a cell that shows a 64-bit hash in hexadecimal. */
    public static Cell hash(long hash) {
        return of(String.format("%016x", hash));
    }

    /**
     * Returns a cell for a timestamp, which tables show relative to {@code now}. Returns an empty cell for the Unix
     * epoch.
     */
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

    /** Formats a duration with at most two units, such as {@code 3m 20s}. */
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
