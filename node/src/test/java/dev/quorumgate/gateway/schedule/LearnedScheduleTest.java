package dev.quorumgate.gateway.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.state.runs.PushHistory;
import java.time.DayOfWeek;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Goal: a learned schedule detects a missed run quickly, but tolerates recurring gaps such as weekends.
 *
 * <p>Method: the tests simulate months of pushes, and evaluate the schedule before each push.
 */
class LearnedScheduleTest {
    private static final long MINUTE = 60;
    private static final long HOUR = 3600;
    private static final long DAY = 86_400;
    private static final LocalDate MONDAY = LocalDate.of(2026, 3, 2);

    /** The simulated period includes transitions to and from daylight saving time. */
    @ParameterizedTest(name = "{0} at {1}:00")
    @CsvSource({"UTC, 2", "Europe/Berlin, 23", "America/Los_Angeles, 22", "Asia/Tokyo, 1", "Australia/Sydney, 4"})
    void aJobThatPausesAtWeekendsIsNeverOverdue(ZoneId zone, int hour) {
        for (int firstDay = 0; firstDay < 5; firstDay++) {
            List<Long> pushes = weekdays(zone, hour, 70);
            assertThat(falseAlarms(pushes.subList(firstDay, pushes.size()))).isEmpty();
        }
    }

    /**
     * Expects detection within five hours: the tolerance is three hours, a DST transition adds one hour, and jitter
     * adds less than an hour.
     */
    @Test
    void aMissedNightIsNoticedInTheMorningOnEachWeekday() {
        List<Long> pushes = weekdays(ZoneOffset.UTC, 2, 70);
        for (int missed = 6; missed < pushes.size(); missed++) {
            LearnedSchedule schedule = schedule(pushes.subList(0, missed)).orElseThrow();

            assertThat(schedule.interval().toSeconds()).isBetween(DAY - HOUR, DAY + HOUR);
            assertThat(schedule.after(pushes.get(missed - 1)).overdue() - pushes.get(missed))
                    .isBetween(2 * HOUR, 5 * HOUR);
        }
    }

    @Test
    void aRunByHandOnASaturdayChangesNothing() {
        List<Long> pushes = weekdays(ZoneOffset.UTC, 2, 70);
        pushes.add(20, pushes.get(19) + DAY + 10 * HOUR);

        assertThat(falseAlarms(pushes)).isEmpty();
    }

    @Test
    void aMissedRunIsNoExcuseInTheNextWeek() {
        List<Long> pushes = every(DAY, 37);
        pushes.remove(30);

        assertThat(silenceAllowed(pushes)).isEqualTo(27 * HOUR);
    }

    @Test
    void manyPushesInOneNightAreOneRun() {
        List<Long> pushes = new ArrayList<>();
        for (long night : weekdays(ZoneOffset.UTC, 2, 38)) {
            LongStream.range(0, 100).forEach(host -> pushes.add(night + 7 * host));
        }

        assertThat(silenceAllowed(pushes)).isBetween(DAY, 28 * HOUR);
        assertThat(falseAlarms(pushes)).allMatch(time -> time <= pushes.get(100), "after its first night");
    }

    @Test
    void aJobForOfficeHoursIsNotOverdueAtNight() {
        List<Long> pushes = new ArrayList<>();
        for (long morning : weekdays(ZoneOffset.UTC, 8, 42)) {
            LongStream.range(0, 40).forEach(run -> pushes.add(morning + run * 15 * MINUTE));
        }

        assertThat(falseAlarms(pushes)).allMatch(time -> time <= pushes.get(200), "in its first week");
        assertThat(silenceAllowed(pushes.subList(0, pushes.size() - 20))).isEqualTo(30 * MINUTE);
    }

    @ParameterizedTest(name = "every {0} s")
    @CsvSource({"1, 31", "60, 120", "3600, 4500", "86400, 97200", "604800, 680400", "2592000, 2916000"})
    void toleratesADelay(long interval, long allowed) {
        assertThat(silenceAllowed(every(interval, 30))).isEqualTo(allowed);
    }

    @Test
    void learnsTwoUnevenRunsOnEachWeekday() {
        List<Long> pushes = weekdays(ZoneOffset.UTC, 8, 70);
        pushes.addAll(weekdays(ZoneOffset.UTC, 18, 70));
        Collections.sort(pushes);

        assertThat(falseAlarms(pushes)).allMatch(time -> time <= pushes.get(10), "in its first week");
    }

    @Test
    void aJobWithALargeRandomDelayIsIrregular() {
        Random random = new Random(1);
        List<Long> pushes = every(DAY / 2, 60);
        pushes.replaceAll(time -> time + random.nextLong(DAY / 2));

        assertThat(schedule(pushes).orElseThrow().isRegular()).isFalse();
    }

    @Test
    void needsFiveRuns() {
        assertThat(schedule(every(HOUR, 4))).isEmpty();
        assertThat(schedule(every(HOUR, 5))).isPresent();
    }

    @Test
    void learnsAnotherInterval() {
        List<Long> pushes = every(MINUTE, 1000);
        append(pushes, DAY, 4);
        assertThat(schedule(pushes).orElseThrow().interval()).hasDays(1);

        append(pushes, HOUR, 50);
        assertThat(schedule(pushes).orElseThrow().interval()).hasHours(1);
    }

    @Test
    void outagesAreNoSchedule() {
        List<Long> pushes = every(MINUTE, 10);
        for (int outage = 0; outage < 6; outage++) {
            append(pushes, 3 * HOUR, 1);
            append(pushes, MINUTE, 2000);
        }

        assertThat(silenceAllowed(pushes)).isEqualTo(2 * MINUTE);
    }

    @Test
    void aJobThatRunsAtRandomIsRarelyOverdue() {
        Random random = new Random(1);
        List<Long> pushes = every(1, 1);
        for (int i = 0; i < 2000; i++) {
            append(pushes, (long) (-HOUR * Math.log(random.nextDouble())), 1);
        }

        assertThat(falseAlarms(pushes)).hasSizeLessThan(60);
        assertThat(history(pushes).pauses()).hasSizeLessThan(500);
    }

    /** Returns the times of the pushes that arrived when the job was already overdue. */
    private static List<Long> falseAlarms(List<Long> pushes) {
        List<Long> late = new ArrayList<>();
        PushHistory history = PushHistory.of(pushes.get(0));
        for (long push : pushes) {
            long last = history.last();
            LearnedSchedule.of(history)
                    .filter(schedule -> schedule.after(last).overdue() < push)
                    .ifPresent(any -> late.add(push));
            history = history.with(push, true, PushHistory.Depth.FULL);
        }
        return late;
    }

    private static long silenceAllowed(List<Long> pushes) {
        long last = pushes.get(pushes.size() - 1);
        return schedule(pushes).orElseThrow().after(last).overdue() - last;
    }

    private static Optional<LearnedSchedule> schedule(List<Long> pushes) {
        return LearnedSchedule.of(history(pushes));
    }

    private static PushHistory history(List<Long> pushes) {
        PushHistory history = PushHistory.of(pushes.get(0));
        for (long push : pushes) {
            history = history.with(push, true, PushHistory.Depth.FULL);
        }
        return history;
    }

    /** Returns one push time per weekday, each up to ten minutes after the given hour. */
    private static List<Long> weekdays(ZoneId zone, int hour, int days) {
        Random random = new Random(hour);
        return MONDAY.datesUntil(MONDAY.plusDays(days))
                .filter(day -> day.getDayOfWeek().compareTo(DayOfWeek.FRIDAY) <= 0)
                .map(day -> day.atTime(hour, 0).atZone(zone).toEpochSecond() + random.nextInt(600))
                .collect(Collectors.toCollection(ArrayList::new));
    }

    private static List<Long> every(long interval, int count) {
        List<Long> pushes = new ArrayList<>(List.of(MONDAY.toEpochDay() * DAY));
        append(pushes, interval, count - 1);
        return pushes;
    }

    private static void append(List<Long> pushes, long interval, int count) {
        for (int i = 0; i < count; i++) {
            pushes.add(pushes.get(pushes.size() - 1) + interval);
        }
    }
}
