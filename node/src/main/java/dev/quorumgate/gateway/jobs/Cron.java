package dev.quorumgate.gateway.jobs;

import dev.quorumgate.common.text.Utf16;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A cron expression with five fields, as Debian's cron reads it. It knows local times only. Immutable. */
public final class Cron {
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

    private static final Pattern PART = Pattern.compile("(?:[*?]|(\\w{1,9})(?:-(\\w{1,9}))?)(?:/(\\d{1,4}))?");
    private static final int SUNDAY = 7;

    /** The 29th of February falls on each day of the week within this time. */
    private static final int YEARS_SEARCHED = 41;

    private enum Field {
        MINUTE("minute", 0, 59, ""),
        HOUR("hour", 0, 23, ""),
        DAY("day of the month", 1, 31, ""),
        MONTH("month", 1, 12, "jan feb mar apr may jun jul aug sep oct nov dec"),
        WEEKDAY("day of the week", 0, SUNDAY, "sun mon tue wed thu fri sat");

        private final String title;
        private final int min;
        private final int max;
        private final String names;

        Field(String title, int min, int max, String names) {
            this.title = title;
            this.min = min;
            this.max = max;
            this.names = names;
        }

        /** Returns one bit for each value. */
        long parse(String text) {
            long bits = 0;
            for (String part : text.split(",", -1)) {
                Matcher range = PART.matcher(part);
                if (!range.matches()) {
                    throw invalid(part);
                }
                String step = range.group(3);
                int from = range.group(1) == null ? min : number(range.group(1));
                int to = range.group(2) != null
                        ? number(range.group(2))
                        : range.group(1) == null || step != null ? max : from;
                to = this == WEEKDAY && to == 0 && from > 0 ? SUNDAY : to;
                int by = step == null ? 1 : Integer.parseInt(step);
                if (to < from || by == 0 || by > max + 1) {
                    throw invalid(part);
                }
                for (int value = from; value <= to; value += by) {
                    bits |= 1L << value;
                }
            }
            return bits;
        }

        private int number(String word) {
            int position = List.of(names.split(" ", -1)).indexOf(word);
            int value = position >= 0 ? min + position : word.matches("\\d+") ? Integer.parseInt(word) : -1;
            if (value < min || value > max) {
                throw invalid(word);
            }
            return value;
        }

        private IllegalArgumentException invalid(String part) {
            return new IllegalArgumentException("'" + Utf16.cut(part, 20) + "' is no " + title + "; write " + min
                    + " to " + max + (names.isEmpty() ? "" : ", a name such as " + names.substring(4, 7))
                    + ", a rising range, a list, or a step up to */" + (max + 1));
        }
    }

    private final String text;
    private final long minutes;
    private final long hours;
    private final long days;
    private final long months;
    private final long weekdays;

    /** If neither field of days begins with a star, one of them is enough. */
    private final boolean isEitherDay;

    private Cron(String text, String[] fields) {
        this.text = text;
        this.minutes = Field.MINUTE.parse(fields[0]);
        this.hours = Field.HOUR.parse(fields[1]);
        this.days = Field.DAY.parse(fields[2]);
        this.months = Field.MONTH.parse(fields[3]);
        long written = Field.WEEKDAY.parse(fields[4]);
        this.weekdays = written | ((written & 1) << SUNDAY);
        this.isEitherDay = !fields[2].matches("[*?].*") && !fields[4].matches("[*?].*");
    }

    /**
     * Parses an expression.
     *
     * @throws IllegalArgumentException if it is invalid or never occurs; the message is for the author of the rules
     */
    public static Cron parse(String text) {
        String plain = text.replaceAll("(?U)\\s+", " ").strip();
        String lower = plain.toLowerCase(Locale.ROOT);
        String[] fields = NICKNAMES.getOrDefault(lower, lower).split(" ", -1);
        if (fields.length != Field.values().length) {
            throw new IllegalArgumentException(
                    lower.matches("(cron_)?tz=.*")
                            ? "set the time zone with the key timezone"
                            : "expected five fields as in a crontab (minute, hour, day of the month, month, day of the week), such as '0 3 * * 1-5', or @daily; got "
                                    + fields.length);
        }
        Cron cron = new Cron(plain, fields);
        if (cron.firstDayFrom(LocalDate.EPOCH).isEmpty()) {
            throw new IllegalArgumentException("this day does not occur in these months");
        }
        return cron;
    }

    /** Returns the first time after this one. */
    LocalDateTime next(LocalDateTime after) {
        LocalDateTime from = after.truncatedTo(ChronoUnit.MINUTES).plusMinutes(1);
        for (int hour = from.getHour(); hour < 24 && runsOn(from.toLocalDate()); hour++) {
            long later = minutes & (-1L << (hour == from.getHour() ? from.getMinute() : 0));
            if (has(hours, hour) && later != 0) {
                return from.withHour(hour).withMinute(Long.numberOfTrailingZeros(later));
            }
        }
        return firstDayFrom(from.toLocalDate().plusDays(1))
                .orElseThrow()
                .atTime(Long.numberOfTrailingZeros(hours), Long.numberOfTrailingZeros(minutes));
    }

    private Optional<LocalDate> firstDayFrom(LocalDate first) {
        LocalDate day = first;
        while (!runsOn(day) && day.getYear() <= first.getYear() + YEARS_SEARCHED) {
            day = has(months, day.getMonthValue())
                    ? day.plusDays(1)
                    : day.withDayOfMonth(1).plusMonths(1);
        }
        return Optional.of(day).filter(this::runsOn);
    }

    private boolean runsOn(LocalDate date) {
        boolean isDay = has(days, date.getDayOfMonth());
        boolean isWeekday = has(weekdays, date.getDayOfWeek().getValue());
        return has(months, date.getMonthValue()) && (isEitherDay ? isDay || isWeekday : isDay && isWeekday);
    }

    private static boolean has(long bits, int value) {
        return ((bits >> value) & 1) != 0;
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
