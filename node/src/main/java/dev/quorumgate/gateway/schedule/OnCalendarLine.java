package dev.quorumgate.gateway.schedule;

import dev.quorumgate.common.text.Reason;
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
    private static final Map<String, String> SHORTHANDS = Map.of(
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
    private static final Pattern LIST_ITEM = Pattern.compile("(\\d{1,2})(?:\\.\\.(\\d{1,2}))?(?:/(\\d{1,2}))?");
    private static final long ALL_WEEKDAYS = -1;

    private OnCalendarLine() {}

    /**
     * Returns whether a schedule line appears to use systemd syntax rather than crontab syntax. The line may still be
     * invalid.
     */
    static boolean looksLikeSystemdSyntax(String text) {
        return text.split(" ", -1).length < 5
                && (text.matches(".*[:~].*|(\\S+ )?[*\\d][^ -]*-\\S+( [a-z]\\S*)?|(mon|tue|wed|thu|fri|sat|sun).*")
                        || SHORTHANDS.containsKey(text.split(" ", -1)[0]));
    }

    /**
     * Parses an {@code OnCalendar} expression.
     *
     * @param text the expression in lower case, with single spaces between fields
     */
    static CalendarLine parse(String text) {
        String firstWord = text.split(" ", -1)[0];
        Matcher line =
                LINE.matcher(SHORTHANDS.getOrDefault(firstWord, firstWord) + text.substring(firstWord.length()) + " ");
        if (!line.matches()) {
            throw new InvalidScheduleException(
                    Reason.of("expected systemd's days of the week, date and time, such as 'Mon..Fri *-*-* 03:00'"));
        }
        if (line.group("zone") != null) {
            throw new InvalidScheduleException(
                    Reason.of("the time zone is unknown; write its IANA name, such as Europe/Berlin"));
        }
        if (!fieldOrDefault(line, "year", "*").equals("*")) {
            throw new InvalidScheduleException(Reason.of("a schedule repeats forever, so its year must be *"));
        }
        parseField(fieldOrDefault(line, "second", "0"), 0, 59, false);
        boolean isFromEnd = fieldOrDefault(line, "end", "-").equals("~")
                && !line.group("day").equals("*");
        long days = parseField(fieldOrDefault(line, "day", "*"), 1, isFromEnd ? 28 : 31, isFromEnd);
        return new CalendarLine(
                parseField(fieldOrDefault(line, "minute", "0"), 0, 59, false),
                parseField(fieldOrDefault(line, "hour", "0"), 0, 23, false),
                isFromEnd ? 0 : days,
                isFromEnd ? days : 0,
                parseField(fieldOrDefault(line, "month", "*"), 1, 12, false),
                line.group("weekdays") == null ? ALL_WEEKDAYS : parseWeekdays(line.group("weekdays")),
                false);
    }

    private static String fieldOrDefault(Matcher line, String name, String defaultValue) {
        return Objects.requireNonNullElse(line.group(name), defaultValue);
    }

    /**
     * Parses a date or time field into a bit mask of the matching values.
     *
     * @param isFromEnd true if days are counted from the end of the month, so that an open-ended step counts down
     */
    private static long parseField(String text, int min, int max, boolean isFromEnd) {
        long bits = 0;
        for (String item : (text.equals("*") ? min + ".." + max : text).split(",", -1)) {
            Matcher range = LIST_ITEM.matcher(item);
            if (!range.matches()) {
                throw invalidValueError(item, min, max);
            }
            int from = Integer.parseInt(range.group(1));
            int step = range.group(3) == null ? 1 : Integer.parseInt(range.group(3));
            boolean isOpenEnded = range.group(2) == null && range.group(3) != null;
            int to = isOpenEnded ? max : range.group(2) == null ? from : Integer.parseInt(range.group(2));
            if (from < min || to < from || to > max || step == 0) {
                throw invalidValueError(item, min, max);
            }
            for (int value = from; value >= min && value <= to; value += isOpenEnded && isFromEnd ? -step : step) {
                bits |= 1L << value;
            }
        }
        return bits;
    }

    private static InvalidScheduleException invalidValueError(String item, int min, int max) {
        return new InvalidScheduleException(Reason.of(
                "systemd does not accept '%s' there; write *, %s to %s, a list, a rising range such as 1..5, or a step such as %s/5",
                Utf16.truncate(item, 20), min, max, min));
    }

    private static long parseWeekdays(String text) {
        long bits = 0;
        for (String item : text.replaceFirst(",$", "").split(",", -1)) {
            String[] bounds = item.split("\\.\\.|-", 2);
            int from = parseWeekday(bounds[0]);
            int to = parseWeekday(bounds[bounds.length - 1]);
            if (to < from) {
                throw new InvalidScheduleException(Reason.of("a range of days must lie within Mon..Sun"));
            }
            bits |= (2L << to) - (1L << from);
        }
        return bits;
    }

    private static int parseWeekday(String name) {
        return Stream.of(DayOfWeek.values())
                .filter(day -> day.name().equalsIgnoreCase(name)
                        || day.name().substring(0, 3).equalsIgnoreCase(name))
                .findAny()
                .orElseThrow(() -> new InvalidScheduleException(
                        Reason.of("'%s' is not a valid day of the week", Utf16.truncate(name, 20))))
                .getValue();
    }
}
