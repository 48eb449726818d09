package dev.quorumgate.gateway.schedule;

import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/**
 * The local times that one crontab line or systemd {@code OnCalendar} expression matches. Each numeric field is a bit
 * mask, in which bit n is set if the value n matches.
 *
 * @param lastDays the days counted from the end of the month, where 1 is the last day
 * @param weekdays the days of the week, where 1 is Monday
 * @param isEitherDay true if a date needs to match only the day of the month or the day of the week, rather than both
 */
record CalendarLine(
        long minutes, long hours, long days, long lastDays, long months, long weekdays, boolean isEitherDay) {
    /**
     * How far ahead to search for a matching date. February 29 falls on every day of the week within this many years.
     */
    private static final int YEARS_SEARCHED = 41;

    boolean occurs() {
        return firstDayFrom(LocalDate.EPOCH).isPresent();
    }

    /** Returns the first matching time strictly after the given time. */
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
        boolean isDay =
                has(days, date.getDayOfMonth()) || has(lastDays, date.lengthOfMonth() + 1 - date.getDayOfMonth());
        boolean isWeekday = has(weekdays, date.getDayOfWeek().getValue());
        return has(months, date.getMonthValue()) && (isEitherDay ? isDay || isWeekday : isDay && isWeekday);
    }

    private static boolean has(long bits, int value) {
        return ((bits >> value) & 1) != 0;
    }
}
