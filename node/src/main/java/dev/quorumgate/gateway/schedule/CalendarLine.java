package dev.quorumgate.gateway.schedule;

import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/**
 * The local times of one line of a schedule. Each field has a bit for each of its values.
 *
 * @param lastDays counted from the end of the month, whose last day is 1
 * @param weekdays from 1 for Monday
 * @param isEitherDay whether the day of the month or that of the week is enough
 */
record CalendarLine(
        long minutes, long hours, long days, long lastDays, long months, long weekdays, boolean isEitherDay) {
    /** The 29th of February falls on each day of the week within this time. */
    private static final int YEARS_SEARCHED = 41;

    boolean occurs() {
        return firstDayFrom(LocalDate.EPOCH).isPresent();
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
        boolean isDay =
                has(days, date.getDayOfMonth()) || has(lastDays, date.lengthOfMonth() + 1 - date.getDayOfMonth());
        boolean isWeekday = has(weekdays, date.getDayOfWeek().getValue());
        return has(months, date.getMonthValue()) && (isEitherDay ? isDay || isWeekday : isDay && isWeekday);
    }

    private static boolean has(long bits, int value) {
        return ((bits >> value) & 1) != 0;
    }
}
