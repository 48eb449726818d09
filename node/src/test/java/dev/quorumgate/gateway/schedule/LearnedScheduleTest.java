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
    void weekdayJobIsNotOverdueOnWeekends(ZoneId zone, int hour) {
        for (int firstDay = 0; firstDay < 5; firstDay++) {
            List<Long> pushes = weekdayPushes(zone, hour, 70);
            assertThat(findFalseAlarms(pushes.subList(firstDay, pushes.size()))).isEmpty();
        }
    }

    /**
     * Expects detection within five hours: the tolerance is three hours, a DST transition adds one hour, and jitter
     * adds less than an hour.
     */
    @Test
    void detectsMissedNightlyRunWithinFiveHours() {
        List<Long> pushes = weekdayPushes(ZoneOffset.UTC, 2, 70);
        for (int missed = 6; missed < pushes.size(); missed++) {
            LearnedSchedule schedule = learnSchedule(pushes.subList(0, missed)).orElseThrow();

            assertThat(schedule.interval().toSeconds()).isBetween(DAY - HOUR, DAY + HOUR);
            assertThat(schedule.nextDueTime(pushes.get(missed - 1)).overdue() - pushes.get(missed))
                    .isBetween(2 * HOUR, 5 * HOUR);
        }
    }

    @Test
    void manualRunOnSaturdayCausesNoFalseAlarm() {
        List<Long> pushes = weekdayPushes(ZoneOffset.UTC, 2, 70);
        pushes.add(20, pushes.get(19) + DAY + 10 * HOUR);

        assertThat(findFalseAlarms(pushes)).isEmpty();
    }

    @Test
    void singleMissedRunIsNotLearnedAsWeeklyGap() {
        List<Long> pushes = periodicPushes(DAY, 37);
        pushes.remove(30);

        assertThat(secondsUntilOverdue(pushes)).isEqualTo(27 * HOUR);
    }

    @Test
    void manyPushesInOneNightCountAsSingleRun() {
        List<Long> pushes = new ArrayList<>();
        for (long night : weekdayPushes(ZoneOffset.UTC, 2, 38)) {
            LongStream.range(0, 100).forEach(host -> pushes.add(night + 7 * host));
        }

        assertThat(secondsUntilOverdue(pushes)).isBetween(DAY, 28 * HOUR);
        assertThat(findFalseAlarms(pushes)).allMatch(time -> time <= pushes.get(100), "after its first night");
    }

    @Test
    void officeHoursJobIsNotOverdueAtNight() {
        List<Long> pushes = new ArrayList<>();
        for (long morning : weekdayPushes(ZoneOffset.UTC, 8, 42)) {
            LongStream.range(0, 40).forEach(run -> pushes.add(morning + run * 15 * MINUTE));
        }

        assertThat(findFalseAlarms(pushes)).allMatch(time -> time <= pushes.get(200), "in its first week");
        assertThat(secondsUntilOverdue(pushes.subList(0, pushes.size() - 20))).isEqualTo(30 * MINUTE);
    }

    @ParameterizedTest(name = "every {0} s")
    @CsvSource({"1, 31", "60, 120", "3600, 4500", "86400, 97200", "604800, 680400", "2592000, 2916000"})
    void toleranceGrowsWithInterval(long interval, long allowed) {
        assertThat(secondsUntilOverdue(periodicPushes(interval, 30))).isEqualTo(allowed);
    }

    @Test
    void learnsTwoUnevenlySpacedRunsPerWeekday() {
        List<Long> pushes = weekdayPushes(ZoneOffset.UTC, 8, 70);
        pushes.addAll(weekdayPushes(ZoneOffset.UTC, 18, 70));
        Collections.sort(pushes);

        assertThat(findFalseAlarms(pushes)).allMatch(time -> time <= pushes.get(10), "in its first week");
    }

    @Test
    void jobWithLargeJitterIsIrregular() {
        Random random = new Random(1);
        List<Long> pushes = periodicPushes(DAY / 2, 60);
        pushes.replaceAll(time -> time + random.nextLong(DAY / 2));

        assertThat(learnSchedule(pushes).orElseThrow().isRegular()).isFalse();
    }

    @Test
    void needsFiveRunsToLearnSchedule() {
        assertThat(learnSchedule(periodicPushes(HOUR, 4))).isEmpty();
        assertThat(learnSchedule(periodicPushes(HOUR, 5))).isPresent();
    }

    @Test
    void adaptsToChangedInterval() {
        List<Long> pushes = periodicPushes(MINUTE, 1000);
        appendPushes(pushes, DAY, 4);
        assertThat(learnSchedule(pushes).orElseThrow().interval()).hasDays(1);

        appendPushes(pushes, HOUR, 50);
        assertThat(learnSchedule(pushes).orElseThrow().interval()).hasHours(1);
    }

    @Test
    void repeatedOutagesAreNotLearnedAsSchedule() {
        List<Long> pushes = periodicPushes(MINUTE, 10);
        for (int outage = 0; outage < 6; outage++) {
            appendPushes(pushes, 3 * HOUR, 1);
            appendPushes(pushes, MINUTE, 2000);
        }

        assertThat(secondsUntilOverdue(pushes)).isEqualTo(2 * MINUTE);
    }

    @Test
    void randomlyTimedJobIsRarelyOverdue() {
        Random random = new Random(1);
        List<Long> pushes = periodicPushes(1, 1);
        for (int i = 0; i < 2000; i++) {
            appendPushes(pushes, (long) (-HOUR * Math.log(random.nextDouble())), 1);
        }

        assertThat(findFalseAlarms(pushes)).hasSizeLessThan(60);
        assertThat(buildHistory(pushes).gaps()).hasSizeLessThan(500);
    }

    /** Returns the times of the pushes that arrived when the job was already overdue. */
    private static List<Long> findFalseAlarms(List<Long> pushes) {
        List<Long> late = new ArrayList<>();
        PushHistory history = PushHistory.of(pushes.get(0));
        for (long push : pushes) {
            long last = history.lastPushSeconds();
            LearnedSchedule.of(history)
                    .filter(schedule -> schedule.nextDueTime(last).overdue() < push)
                    .ifPresent(any -> late.add(push));
            history = history.with(push, true, PushHistory.Retention.FULL);
        }
        return late;
    }

    private static long secondsUntilOverdue(List<Long> pushes) {
        long last = pushes.get(pushes.size() - 1);
        return learnSchedule(pushes).orElseThrow().nextDueTime(last).overdue() - last;
    }

    private static Optional<LearnedSchedule> learnSchedule(List<Long> pushes) {
        return LearnedSchedule.of(buildHistory(pushes));
    }

    private static PushHistory buildHistory(List<Long> pushes) {
        PushHistory history = PushHistory.of(pushes.get(0));
        for (long push : pushes) {
            history = history.with(push, true, PushHistory.Retention.FULL);
        }
        return history;
    }

    /** Returns one push time per weekday, each up to ten minutes after the given hour. */
    private static List<Long> weekdayPushes(ZoneId zone, int hour, int days) {
        Random random = new Random(hour);
        return MONDAY.datesUntil(MONDAY.plusDays(days))
                .filter(day -> day.getDayOfWeek().compareTo(DayOfWeek.FRIDAY) <= 0)
                .map(day -> day.atTime(hour, 0).atZone(zone).toEpochSecond() + random.nextInt(600))
                .collect(Collectors.toCollection(ArrayList::new));
    }

    private static List<Long> periodicPushes(long interval, int count) {
        List<Long> pushes = new ArrayList<>(List.of(MONDAY.toEpochDay() * DAY));
        appendPushes(pushes, interval, count - 1);
        return pushes;
    }

    private static void appendPushes(List<Long> pushes, long interval, int count) {
        for (int i = 0; i < count; i++) {
            pushes.add(pushes.get(pushes.size() - 1) + interval);
        }
    }
}
