package dev.quorumgate.gateway.schedule;

import dev.quorumgate.common.text.Reason;
import java.time.LocalDateTime;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A calendar schedule of one or more lines, each in crontab or systemd timer syntax. Works in local time, without a
 * time zone. Immutable.
 */
public final class Cron {
    private static final int LINES_MAX = 20;
    private static final Pattern WHITESPACE = Pattern.compile("(?U)\\s+");

    private final String text;
    private final List<CalendarLine> lines;

    private Cron(List<String> lines) {
        this.text = String.join("; ", lines);
        this.lines = lines.stream().map(Cron::parseLine).toList();
    }

    /**
     * Parses schedule lines that are separated by newlines or semicolons.
     *
     * @throws InvalidScheduleException if a line is invalid or matches no date; the message is user-facing
     */
    public static Cron parse(String text) {
        // The five fields of a single crontab entry may be wrapped over several lines.
        boolean isOneLine = !text.contains(":") && WHITESPACE.split(text.strip(), -1).length == 5;
        List<String> lines = Stream.of(text.split(isOneLine ? ";" : "[;\\n]", -1))
                .map(line -> WHITESPACE.matcher(line).replaceAll(" ").strip())
                .filter(line -> !line.isEmpty())
                .toList();
        if (lines.size() > LINES_MAX) {
            throw new InvalidScheduleException(Reason.of("expected at most %s lines, got %s", LINES_MAX, lines.size()));
        }
        return new Cron(lines.isEmpty() ? List.of("") : lines);
    }

    private static CalendarLine parseLine(String text) {
        String normalized = text.toLowerCase(Locale.ROOT).replaceFirst("^oncalendar ?= ?", "");
        CalendarLine line = OnCalendarLine.looksLikeSystemdSyntax(normalized)
                ? OnCalendarLine.parse(normalized)
                : CrontabLine.parse(normalized);
        if (!line.hasOccurrence()) {
            throw new InvalidScheduleException(Reason.of("this day does not occur in these months"));
        }
        return line;
    }

    /** Returns the first time strictly after the given time that matches any line of the schedule. */
    LocalDateTime nextOccurrence(LocalDateTime after) {
        return lines.stream()
                .map(line -> line.nextOccurrence(after))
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
