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
public record Cell(@Nullable Object data, String text, CellStyle style) {
    private static final String EMPTY_TEXT = "-";

    /** Returns a cell that displays the value's string form, or a dash if that string is empty. */
    public static Cell of(Object data) {
        String text = data.toString();
        return new Cell(data, text.isEmpty() ? EMPTY_TEXT : text, CellStyle.PLAIN);
    }

    /** Returns a cell with a separate display text for table output. */
    public static Cell of(Object data, String text) {
        return new Cell(data, text, CellStyle.PLAIN);
    }

    public static Cell ofYesNo(boolean value) {
        return of(value, value ? "yes" : "no");
    }

    public static Cell empty() {
        return new Cell(null, EMPTY_TEXT, CellStyle.PLAIN);
    }

    /** Returns a cell for a count, or an empty cell if the count is negative. */
    public static Cell ofCount(long number) {
        return number < 0 ? empty() : of(number);
    }

    /** Returns a cell for a duration in milliseconds, or an empty cell if the duration is negative. */
    public static Cell ofMillis(long millis) {
        return millis < 0 ? empty() : of(millis, formatDuration(Duration.ofMillis(millis)));
    }

    /** Returns a cell for a size in bytes, or an empty cell if the size is negative. */
    public static Cell ofBytes(long bytes) {
        return bytes < 0 ? empty() : of(bytes, ByteCount.formatPrecisely(bytes));
    }

    /** Returns a cell that shows a 64-bit hash in hexadecimal. */
    public static Cell ofHash(long hash) {
        return of(String.format("%016x", hash));
    }

    /**
     * Returns a cell for a timestamp, which tables show relative to {@code now}. Returns an empty cell for the Unix
     * epoch.
     */
    public static Cell ofTime(Instant time, Instant now) {
        if (time.equals(Instant.EPOCH)) {
            return empty();
        }
        String data = DateTimeFormatter.ISO_INSTANT.format(time.truncatedTo(ChronoUnit.MILLIS));
        Duration age = Duration.between(time, now);
        return of(data, age.isNegative() ? "in " + formatDuration(age.negated()) : formatDuration(age) + " ago");
    }

    public Cell withStyle(CellStyle newStyle) {
        return new Cell(data, text, newStyle);
    }

    /** Formats a duration with at most two units, such as {@code 3m 20s}. */
    public static String formatDuration(Duration duration) {
        if (duration.toMillis() < 1000) {
            return duration.toMillis() + "ms";
        }
        if (duration.toSeconds() < 60) {
            return duration.toMillis() % 1000 == 0 || duration.toSeconds() >= 10
                    ? duration.toSeconds() + "s"
                    : String.format(Locale.ROOT, "%.1fs", duration.toMillis() / 1000.0);
        }
        if (duration.toMinutes() < 60) {
            return duration.toMinutes() + "m " + duration.toSecondsPart() + "s";
        }
        return duration.toHours() < 24
                ? duration.toHours() + "h " + duration.toMinutesPart() + "m"
                : duration.toDays() + "d " + duration.toHoursPart() + "h";
    }
}
