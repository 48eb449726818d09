package dev.quorumgate.gateway.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Goal: a job that runs on time is not overdue, however its scheduler handles daylight saving time (DST).
 *
 * <p>Method: the tests use Berlin time, with DST transitions on 28 March and 31 October 2027.
 */
class CronScheduleTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            punctual            | 0 3 * * *    | 01-04T03:00:05+01 | 01-05T03:00+01 | 01-05T04:00+01
            a minute early      | 0 3 * * *    | 01-04T02:59:00+01 | 01-05T03:00+01 | 01-05T04:00+01
            too early           | 0 3 * * *    | 01-04T02:58:59+01 | 01-04T03:00+01 | 01-04T04:00+01
            not the next minute | * * * * *    | 01-04T03:00:20+01 | 01-04T03:01+01 | 01-04T04:01+01
            weekend             | 0 3 * * 1-5  | 01-01T03:10:00+01 | 01-04T03:00+01 | 01-04T04:00+01
            skipped time        | 30 2 * * *   | 03-27T02:30:00+01 | 03-29T02:30+02 | 03-29T03:30+02
            run after the jump  | 30 2 * * *   | 03-28T03:00:00+02 | 03-29T02:30+02 | 03-29T03:30+02
            grace over the jump | 30 1 * * *   | 03-27T01:30:00+01 | 03-28T01:30+01 | 03-28T03:30+02
            doubled time        | 30 2 * * *   | 10-30T02:30:00+02 | 10-31T02:30+02 | 10-31T03:30+01
            first of two        | 30 2 * * *   | 10-31T02:30:00+02 | 11-01T02:30+01 | 11-01T03:30+01
            second of two       | 30 2 * * *   | 10-31T02:30:00+01 | 11-01T02:30+01 | 11-01T03:30+01
            in the second hour  | */20 * * * * | 10-31T02:00:00+01 | 10-31T03:00+01 | 10-31T04:00+01
            """)
    void computesNextRunAndDeadline(String name, String cron, String lastRun, String expected, String overdue) {
        DueTime due = schedule(cron).nextDueTime(parseEpochSecond(lastRun));

        assertThat(due.expected()).isEqualTo(parseEpochSecond(expected));
        assertThat(due.overdue()).isEqualTo(parseEpochSecond(overdue));
    }

    @Test
    void graceStartsAtSecondOccurrenceInDstOverlap() {
        DueTime due = schedule("30 2 * * *")
                .nextDueTime(parseEpochSecond("10-30T02:30+02"))
                .withGrace(Optional.of(Duration.ofMinutes(5)));

        assertThat(due.overdue()).isEqualTo(parseEpochSecond("10-31T02:35+01"));
        assertThat(due.isOverdue(due.overdueAt())).isFalse();
        assertThat(due.isOverdue(due.overdueAt().plusSeconds(1))).isTrue();
    }

    @Test
    void timeAlwaysInDstGapIsNotDueForCenturies() {
        DueTime due = schedule("30 2 25-31 3 */7").nextDueTime(parseEpochSecond("01-01T00:00+01"));

        assertThat(due.expected())
                .isGreaterThan(parseEpochSecond("01-01T00:00+01")
                        + Duration.ofDays(200 * 365).toSeconds());
    }

    @Test
    void intervalIsShortestGapBetweenRuns() {
        assertThat(schedule("0 9,17 * * 1-5").interval()).hasHours(8);
        assertThat(schedule("@monthly").interval()).hasDays(28);
    }

    private static CronSchedule schedule(String cron) {
        return new CronSchedule(Cron.parse(cron), ZoneId.of("Europe/Berlin"));
    }

    private static long parseEpochSecond(String text) {
        return OffsetDateTime.parse("2027-" + text + ":00").toEpochSecond();
    }
}
