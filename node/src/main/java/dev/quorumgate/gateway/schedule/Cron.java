package dev.quorumgate.gateway.schedule;

import java.time.LocalDateTime;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The lines of a schedule, each from a crontab or a systemd timer. It knows local times only. Immutable. */
public final class Cron {
    private static final int LINES_MAX = 20;

    private final String text;
    private final List<CalendarLine> lines;

    private Cron(List<String> lines) {
        this.text = String.join("; ", lines);
        this.lines = lines.stream().map(Cron::line).toList();
    }

    /**
     * Parses lines that end with a line feed or a semicolon.
     *
     * @throws IllegalArgumentException if one is invalid or never occurs; the message is for its author
     */
    public static Cron parse(String text) {
        // The five fields of one line may be spread over several.
        boolean isOneLine = !text.contains(":") && text.strip().split("(?U)\\s+", -1).length == 5;
        List<String> lines = Stream.of(text.split(isOneLine ? ";" : "[;\\n]", -1))
                .map(line -> line.replaceAll("(?U)\\s+", " ").strip())
                .filter(line -> !line.isEmpty())
                .toList();
        if (lines.size() > LINES_MAX) {
            throw new IllegalArgumentException("expected at most " + LINES_MAX + " lines, got " + lines.size());
        }
        return new Cron(lines.isEmpty() ? List.of("") : lines);
    }

    private static CalendarLine line(String text) {
        String lower = text.toLowerCase(Locale.ROOT).replaceFirst("^oncalendar ?= ?", "");
        CalendarLine line = OnCalendarLine.isMeant(lower) ? OnCalendarLine.parse(lower) : CrontabLine.parse(lower);
        if (!line.occurs()) {
            throw new IllegalArgumentException("this day does not occur in these months");
        }
        return line;
    }

    /** Returns the first time after this one. */
    LocalDateTime next(LocalDateTime after) {
        return lines.stream()
                .map(line -> line.next(after))
                .min(Comparator.naturalOrder())
                .orElseThrow();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Cron that && text.equals(that.text);
    }

    @Override
    public int hashCode() {
        return text.hashCode();
    }

    @Override
    public String toString() {
        return text;
    }
}
