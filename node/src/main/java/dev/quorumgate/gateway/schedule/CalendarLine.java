package dev.quorumgate.gateway.schedule;

import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/**
 * The local times that one crontab line or systemd {@code OnCalendar} expression matches. Each numeric field is a bit
 * mask, in which bit n is set if the value n matches.
 *
 * @param daysFromEnd the days counted from the end of the month, where 1 is the last day
 * @param weekdays the days of the week, where 1 is Monday
 * @param matchesEitherDayField true if a date needs to match only the day of the month or the day of the week, rather
 *     than both
 */
record CalendarLine(
        long minutes,
        long hours,
        long days,
        long daysFromEnd,
        long months,
        long weekdays,
        boolean matchesEitherDayField) {
    /**
     * How far ahead to search for a matching date. February 29 falls on every day of the week within this many years.
     */
    private static final int YEARS_SEARCHED = 41;

    boolean hasOccurrence() {
        return findFirstMatchingDay(LocalDate.EPOCH).isPresent();
    }

    /** Returns the first matching time strictly after the given time. */
    LocalDateTime nextOccurrence(LocalDateTime after) {
        LocalDateTime from = after.truncatedTo(ChronoUnit.MINUTES).plusMinutes(1);
        for (int hour = from.getHour(); hour < 24 && matchesDate(from.toLocalDate()); hour++) {
            long remainingMinutes = minutes & (-1L << (hour == from.getHour() ? from.getMinute() : 0));
            if (isBitSet(hours, hour) && remainingMinutes != 0) {
                return from.withHour(hour).withMinute(Long.numberOfTrailingZeros(remainingMinutes));
            }
        }
        return findFirstMatchingDay(from.toLocalDate().plusDays(1))
                .orElseThrow()
                .atTime(Long.numberOfTrailingZeros(hours), Long.numberOfTrailingZeros(minutes));
    }

    private Optional<LocalDate> findFirstMatchingDay(LocalDate start) {
        LocalDate day = start;
        while (!matchesDate(day) && day.getYear() <= start.getYear() + YEARS_SEARCHED) {
            day = isBitSet(months, day.getMonthValue())
                    ? day.plusDays(1)
                    : day.withDayOfMonth(1).plusMonths(1);
        }
        return Optional.of(day).filter(this::matchesDate);
    }

    private boolean matchesDate(LocalDate date) {
        boolean dayMatches = isBitSet(days, date.getDayOfMonth())
                || isBitSet(daysFromEnd, date.lengthOfMonth() + 1 - date.getDayOfMonth());
        boolean weekdayMatches = isBitSet(weekdays, date.getDayOfWeek().getValue());
        return isBitSet(months, date.getMonthValue())
                && (matchesEitherDayField ? dayMatches || weekdayMatches : dayMatches && weekdayMatches);
    }

    private static boolean isBitSet(long bits, int value) {
        return ((bits >> value) & 1) != 0;
    }
}
