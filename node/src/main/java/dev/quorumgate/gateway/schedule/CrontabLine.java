package dev.quorumgate.gateway.schedule;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.common.text.Utf16;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses a five-field crontab line as Debian's cron does, plus {@code L} for the last day of the month. Similar-looking
 * cron dialects with different semantics are rejected with an explanation.
 */
final class CrontabLine {
    private static final Pattern AWS_SYNTAX = Pattern.compile("(\\S+ ){2}(\\? \\S+ \\S+|\\S+ \\S+ \\?) \\S+");
    private static final Pattern JENKINS_SYNTAX = Pattern.compile(".*\\bh\\b.*");
    private static final Pattern QUARTZ_SYNTAX =
            Pattern.compile("([-\\d*/,]+ ){3}(\\S+ ){2}([-\\d*?,#l]|sun|mon|tue|wed|thu|fri|sat){1,30}( [-\\d*/,]+)?");

    private static final Map<String, String> NICKNAMES = Map.of(
            "@hourly",
            "0 * * * *",
            "@daily",
            "0 0 * * *",
            "@midnight",
            "0 0 * * *",
            "@weekly",
            "0 0 * * 0",
            "@monthly",
            "0 0 1 * *",
            "@yearly",
            "0 0 1 1 *",
            "@annually",
            "0 0 1 1 *");

    private static final Pattern LIST_ITEM = Pattern.compile("(?:[*?]|(\\w{1,9})(?:-(\\w{1,9}))?)(?:/(\\d{1,4}))?");
    private static final int SUNDAY = 7;

    private enum Field {
        MINUTE("minute", 0, 59, ""),
        HOUR("hour", 0, 23, ""),
        DAY("day of the month", 1, 31, ""),
        MONTH("month", 1, 12, "jan feb mar apr may jun jul aug sep oct nov dec"),
        WEEKDAY("day of the week", 0, SUNDAY, "sun mon tue wed thu fri sat");

        private final String displayName;
        private final int min;
        private final int max;
        private final String names;

        Field(String displayName, int min, int max, String names) {
            this.displayName = displayName;
            this.min = min;
            this.max = max;
            this.names = names;
        }

        /** Parses a crontab field into a bit mask of the matching values. */
        long parse(String text) {
            long bits = 0;
            for (String item : text.split(",", -1)) {
                Matcher range = LIST_ITEM.matcher(item);
                if (!range.matches()) {
                    throw invalidValueError(item);
                }
                String step = range.group(3);
                int from = range.group(1) == null ? min : parseValue(range.group(1));
                // As in Kubernetes, a weekday step without an end stops at Saturday. Debian's cron rejects it.
                int openEnd = this == WEEKDAY ? Math.max(from, SUNDAY - 1) : max;
                int defaultEnd = range.group(1) == null || step != null ? openEnd : from;
                int to = range.group(2) != null ? parseValue(range.group(2)) : defaultEnd;
                to = this == WEEKDAY && to == 0 && from > 0 ? SUNDAY : to;
                int stepSize = step == null ? 1 : Integer.parseInt(step);
                if (to < from || stepSize == 0 || stepSize > max + 1) {
                    throw invalidValueError(item);
                }
                for (int value = from; value <= to; value += stepSize) {
                    bits |= 1L << value;
                }
            }
            return bits;
        }

        private int parseValue(String token) {
            int position = List.of(names.split(" ", -1)).indexOf(token);
            int value = position >= 0 ? min + position : token.matches("\\d+") ? Integer.parseInt(token) : -1;
            if (value < min || value > max) {
                throw invalidValueError(token);
            }
            return value;
        }

        private InvalidScheduleException invalidValueError(String item) {
            return new InvalidScheduleException(Reason.of(
                    "'%s' is not a valid %s; write %s to %s%s, a rising range, a list, or a step up to */%s",
                    Utf16.truncate(item, 20),
                    Reason.ofPublic(displayName),
                    min,
                    max,
                    Reason.ofPublic(names.isEmpty() ? "" : ", a name such as " + names.substring(4, 7)),
                    max + 1));
        }
    }

    private CrontabLine() {}

    /**
     * Parses a crontab line.
     *
     * @param text the line in lower case, with single spaces between fields
     */
    static CalendarLine parse(String text) {
        String[] fields = NICKNAMES.getOrDefault(text, text).split(" ", -1);
        explainUnsupportedSyntax(text, fields.length).ifPresent(reason -> {
            throw new InvalidScheduleException(Reason.ofPublic(reason));
        });
        long minutes = Field.MINUTE.parse(fields[0]);
        long hours = Field.HOUR.parse(fields[1]);
        List<String> dayItems = new ArrayList<>(List.of(fields[2].split(",", -1)));
        boolean hasLastDay = dayItems.removeIf("l"::equals);
        long days = dayItems.isEmpty() ? 0 : Field.DAY.parse(String.join(",", dayItems));
        long weekdays = Field.WEEKDAY.parse(fields[4]);
        // If neither day field starts with a wildcard, a date needs to match only one of them.
        return new CalendarLine(
                minutes,
                hours,
                days,
                hasLastDay ? 1L << 1 : 0,
                Field.MONTH.parse(fields[3]),
                weekdays | ((weekdays & 1) << SUNDAY),
                !fields[2].matches("[*?].*") && !fields[4].matches("[*?].*"));
    }

    private static Optional<String> explainUnsupportedSyntax(String text, int fieldCount) {
        String sundayHint = "Sunday as 1, so 2-6 there is mon-fri here; write the days as names";
        if (text.startsWith("@every") || text.startsWith("rate(")) {
            return Optional.of(
                    "this is an interval as in Go's cron or AWS, which has no fixed times; use a setting such as expected_every: 1h");
        }
        if (text.startsWith("cron(") || AWS_SYNTAX.matcher(text).matches()) {
            return Optional.of(
                    "this is AWS cron syntax. Write its first five fields, without cron() and the year. AWS counts "
                            + sundayHint);
        }
        if (JENKINS_SYNTAX.matcher(text).matches()) {
            return Optional.of(
                    "this is Jenkins cron syntax, where H is a hash of the job's name. Write the first value of its range, such as '0 2 * * *' for 'H 2 * * *', and a grace period that covers the range and the run");
        }
        if (QUARTZ_SYNTAX.matcher(text).matches()) {
            return Optional.of(
                    "this is Quartz or Spring cron syntax. Leave out the seconds in its first field, and the year. Quartz counts "
                            + sundayHint);
        }
        return fieldCount == Field.values().length
                ? Optional.empty()
                : Optional.of(
                        "expected five fields as in a crontab (minute, hour, day of the month, month, day of the week), such as '0 3 * * 1-5', or @daily, or systemd's 'Mon..Fri 03:00'; got "
                                + fieldCount);
    }
}
