package dev.quorumgate.gateway.schedule;

import dev.quorumgate.common.text.Utf16;
import java.time.DayOfWeek;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Parses the {@code OnCalendar} expression of a systemd timer: days of the week, a date and a time, each of which is
 * optional. Seconds are ignored.
 */
final class OnCalendarLine {
    private static final Map<String, String> WORDS = Map.of(
            "minutely",
            "*:*",
            "hourly",
            "*:0",
            "daily",
            "0:0",
            "weekly",
            "mon",
            "monthly",
            "*-1",
            "quarterly",
            "1/3-1",
            "semiannually",
            "1/6-1",
            "yearly",
            "1-1",
            "annually",
            "1-1");
    private static final Pattern LINE = Pattern.compile(
            "(?:(?<weekdays>[a-z][-a-z,.]*) )?(?:(?:(?<year>F)-)?(?<month>F)(?<end>[-~])(?<day>F) )?(?:(?<hour>F):(?<minute>F)(?::(?<second>F))? )?(?<zone>[a-z]\\S* )?"
                    .replace("F", "[*\\d,./]+"));
    private static final Pattern PART = Pattern.compile("(\\d{1,2})(?:\\.\\.(\\d{1,2}))?(?:/(\\d{1,2}))?");
    private static final long ALL = -1;

    private OnCalendarLine() {}

    /**
     * Returns whether a schedule line appears to use systemd syntax rather than crontab syntax. The line may still be
     * invalid.
     */
    static boolean isMeant(String text) {
        return text.split(" ", -1).length < 5
                && (text.matches(".*[:~].*|(\\S+ )?[*\\d][^ -]*-\\S+( [a-z]\\S*)?|(mon|tue|wed|thu|fri|sat|sun).*")
                        || WORDS.containsKey(text.split(" ", -1)[0]));
    }

    /**
     * Parses an {@code OnCalendar} expression.
     *
     * @param text the expression in lower case, with single spaces between fields
     */
    static CalendarLine parse(String text) {
        String first = text.split(" ", -1)[0];
        Matcher line = LINE.matcher(WORDS.getOrDefault(first, first) + text.substring(first.length()) + " ");
        if (!line.matches()) {
            throw new IllegalArgumentException(
                    "expected systemd's days of the week, date and time, such as 'Mon..Fri *-*-* 03:00'");
        }
        if (line.group("zone") != null) {
            throw new IllegalArgumentException("set the time zone with the key timezone");
        }
        if (!field(line, "year", "*").equals("*")) {
            throw new IllegalArgumentException("a schedule repeats forever, so its year must be *");
        }
        values(field(line, "second", "0"), 0, 59, false);
        boolean isFromEnd =
                field(line, "end", "-").equals("~") && !line.group("day").equals("*");
        long days = values(field(line, "day", "*"), 1, isFromEnd ? 28 : 31, isFromEnd);
        return new CalendarLine(
                values(field(line, "minute", "0"), 0, 59, false),
                values(field(line, "hour", "0"), 0, 23, false),
                isFromEnd ? 0 : days,
                isFromEnd ? days : 0,
                values(field(line, "month", "*"), 1, 12, false),
                line.group("weekdays") == null ? ALL : weekdays(line.group("weekdays")),
                false);
    }

    private static String field(Matcher line, String name, String absent) {
        return Objects.requireNonNullElse(line.group(name), absent);
    }

    /**
     * Parses a date or time field into a bit mask of the matching values.
     *
     * @param isFromEnd true if days are counted from the end of the month, so that an open-ended step counts down
     */
    private static long values(String text, int min, int max, boolean isFromEnd) {
        long bits = 0;
        for (String part : (text.equals("*") ? min + ".." + max : text).split(",", -1)) {
            Matcher range = PART.matcher(part);
            if (!range.matches()) {
                throw invalid(part, min, max);
            }
            int from = Integer.parseInt(range.group(1));
            int by = range.group(3) == null ? 1 : Integer.parseInt(range.group(3));
            boolean isOpen = range.group(2) == null && range.group(3) != null;
            int to = isOpen ? max : range.group(2) == null ? from : Integer.parseInt(range.group(2));
            if (from < min || to < from || to > max || by == 0) {
                throw invalid(part, min, max);
            }
            for (int value = from; value >= min && value <= to; value += isOpen && isFromEnd ? -by : by) {
                bits |= 1L << value;
            }
        }
        return bits;
    }

    private static IllegalArgumentException invalid(String part, int min, int max) {
        return new IllegalArgumentException("systemd does not accept '" + Utf16.cut(part, 20) + "' there; write *, "
                + min + " to " + max + ", a list, a rising range such as 1..5, or a step such as " + min + "/5");
    }

    private static long weekdays(String text) {
        long bits = 0;
        for (String part : text.replaceFirst(",$", "").split(",", -1)) {
            String[] ends = part.split("\\.\\.|-", 2);
            int from = weekday(ends[0]);
            int to = weekday(ends[ends.length - 1]);
            if (to < from) {
                throw new IllegalArgumentException("a range of days must lie within Mon..Sun");
            }
            bits |= (2L << to) - (1L << from);
        }
        return bits;
    }

    private static int weekday(String name) {
        return Stream.of(DayOfWeek.values())
                .filter(day -> day.name().equalsIgnoreCase(name)
                        || day.name().substring(0, 3).equalsIgnoreCase(name))
                .findAny()
                .orElseThrow(() ->
                        new IllegalArgumentException("'" + Utf16.cut(name, 20) + "' is not a valid day of the week"))
                .getValue();
    }
}
