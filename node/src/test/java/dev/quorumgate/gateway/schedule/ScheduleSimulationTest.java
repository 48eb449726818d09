package dev.quorumgate.gateway.schedule;

import static dev.quorumgate.gateway.schedule.SimulatedJob.ciScheduler;
import static dev.quorumgate.gateway.schedule.SimulatedJob.cron;
import static dev.quorumgate.gateway.schedule.SimulatedJob.fixedDelayScheduler;

import java.time.DayOfWeek;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: a learned schedule raises no false alarm, and detects a stopped job quickly.
 *
 * <p>Method: punctual jobs push for two years, or six if they are quarterly. They start at random times of the year, in
 * up to six time zones, and each push has a random delay. The random numbers are seeded, so the results do not depend
 * on the hardware.
 *
 * <p>A job is evaluated before each push, and being overdue counts as a false alarm. No false alarm is allowed after
 * the learning phase of 22 days and at least 13 runs. Each {@link Scenario} limits the false alarms in that phase, and
 * the detection delay.
 *
 * <p>The long test prints a table. "While learning" is the maximum number of false alarms per job, and "later" is the
 * sum over all jobs. "Noticed after" is the median time from a missed run to the alarm, and the next column is the 99th
 * percentile. "Irregular" is the percentage of runs before which the job page suggests a rule.
 */
class ScheduleSimulationTest {
    private static final int MINUTE = 60;
    private static final int HOUR = 3600;
    private static final int DAY = 86_400;

    /** The number of jobs to simulate for a schedule that runs at most twice a month. */
    private static final int INFREQUENT_JOB_COUNT = 48;

    private static final List<String> ZONES = List.of(
            "Europe/Berlin", "America/New_York", "Australia/Sydney", "UTC", "America/Los_Angeles", "Asia/Kolkata");

    /**
     * A schedule to simulate, with the limits that its results must meet.
     *
     * @param jobs the number of jobs to simulate, with varying time zones and start dates
     * @param earlyAlarmsMax the maximum number of false alarms per job in the learning phase
     * @param detectionDelayMax the limit for the median time from a missed run to the alarm, in seconds
     */
    private record Scenario(String name, SimulatedJob job, int jobs, int earlyAlarmsMax, int detectionDelayMax) {}

    private static final List<Scenario> SCENARIOS = List.of(
            new Scenario("every minute", SimulatedJob.of(cron("* * * * *"), 5), 1, 0, 90),
            new Scenario("every 5 minutes", SimulatedJob.of(cron("*/5 * * * *"), MINUTE), 1, 0, 8 * MINUTE),
            new Scenario("hourly", SimulatedJob.of(cron("17 * * * *"), 2 * MINUTE), 3, 0, 20 * MINUTE),
            new Scenario("hourly, 10 hosts", new SimulatedJob(cron("0 * * * *"), 2 * MINUTE, 10, 1), 1, 0, 20 * MINUTE),
            new Scenario("every 6 hours", SimulatedJob.of(cron("0 */6 * * *"), 10 * MINUTE), 12, 0, 90 * MINUTE),
            new Scenario("office hours, hourly", SimulatedJob.of(cron("0 8-18 * * 1-5"), MINUTE), 6, 1, 20 * MINUTE),
            new Scenario(
                    "office hours, every 15 minutes",
                    SimulatedJob.of(cron("*/15 9-17 * * 1-5"), MINUTE),
                    3,
                    1,
                    20 * MINUTE),
            new Scenario("hourly on weekdays", SimulatedJob.of(cron("0 * * * 1-5"), MINUTE), 6, 1, 20 * MINUTE),
            new Scenario(
                    "slower in the evening",
                    SimulatedJob.of(cron("*/10 6-17 * * *", "*/30 18-23 * * *"), 20),
                    3,
                    2,
                    15 * MINUTE),
            new Scenario(
                    "slower at night",
                    SimulatedJob.of(cron("*/15 8-19 * * *", "0 20-23,0-7 * * *"), 20),
                    3,
                    1,
                    20 * MINUTE),
            new Scenario("twice a day", SimulatedJob.of(cron("0 6,18 * * *"), 10 * MINUTE), 12, 0, 2 * HOUR),
            new Scenario(
                    "at 9 and 17 on weekdays", SimulatedJob.of(cron("0 9,17 * * 1-5"), 10 * MINUTE), 12, 0, 2 * HOUR),
            new Scenario("nightly", SimulatedJob.of(cron("30 2 * * *"), 10 * MINUTE), 24, 0, 4 * HOUR),
            new Scenario("nightly, takes up to 3 hours", SimulatedJob.of(cron("0 1 * * *"), 3 * HOUR), 24, 0, 9 * HOUR),
            new Scenario("nightly, 20 hosts", new SimulatedJob(cron("0 3 * * *"), 30 * MINUTE, 20, 1), 3, 0, 4 * HOUR),
            new Scenario("nightly, 3 pushes", new SimulatedJob(cron("0 3 * * *"), 10 * MINUTE, 1, 3), 12, 0, 4 * HOUR),
            new Scenario(
                    "nightly, 4 hosts with 3 pushes", new SimulatedJob(cron("0 3 * * *"), HOUR, 4, 3), 6, 3, 5 * HOUR),
            new Scenario("weekdays", SimulatedJob.of(cron("0 3 * * 1-5"), 10 * MINUTE), 24, 0, 4 * HOUR),
            new Scenario(
                    "Monday, Wednesday and Friday",
                    SimulatedJob.of(cron("0 22 * * 1,3,5"), 10 * MINUTE),
                    24,
                    0,
                    31 * HOUR),
            new Scenario("Monday and Thursday", SimulatedJob.of(cron("0 7 * * 1,4"), 10 * MINUTE), 24, 0, 34 * HOUR),
            new Scenario(
                    "every second day of the month",
                    SimulatedJob.of(cron("0 4 */2 * *"), 10 * MINUTE),
                    24,
                    0,
                    7 * HOUR),
            new Scenario("weekly", SimulatedJob.of(cron("47 6 * * 7"), HOUR), 24, 0, 23 * HOUR),
            new Scenario("weekly, 10 hosts", new SimulatedJob(cron("0 4 * * 6"), 30 * MINUTE, 10, 1), 12, 0, 23 * HOUR),
            new Scenario(
                    "1st and 15th",
                    SimulatedJob.of(cron("0 3 1,15 * *"), 10 * MINUTE),
                    INFREQUENT_JOB_COUNT,
                    0,
                    6 * DAY),
            new Scenario("monthly", SimulatedJob.of(cron("52 6 1 * *"), HOUR), INFREQUENT_JOB_COUNT, 0, 5 * DAY),
            new Scenario(
                    "first Sunday of the month",
                    SimulatedJob.of(cron("0 1 1-7 * *", day -> day.getDayOfWeek() == DayOfWeek.SUNDAY), HOUR),
                    INFREQUENT_JOB_COUNT,
                    0,
                    12 * DAY),
            new Scenario(
                    "last day of the month",
                    SimulatedJob.of(
                            cron("0 23 28-31 * *", day -> day.getDayOfMonth() == day.lengthOfMonth()), 10 * MINUTE),
                    INFREQUENT_JOB_COUNT,
                    0,
                    5 * DAY),
            new Scenario("quarterly", SimulatedJob.of(cron("0 5 1 */3 *"), HOUR), INFREQUENT_JOB_COUNT, 0, 12 * DAY),
            new Scenario("systemd: daily, AccuracySec=1h", SimulatedJob.of(cron("0 0 * * *"), HOUR), 24, 0, 6 * HOUR),
            new Scenario(
                    "systemd: hourly, RandomizedDelaySec=1h", SimulatedJob.of(cron("0 * * * *"), HOUR), 3, 0, 6 * HOUR),
            new Scenario(
                    "systemd: daily, RandomizedDelaySec=12h",
                    SimulatedJob.of(cron("0 0 * * *"), 12 * HOUR),
                    24,
                    0,
                    4 * DAY),
            new Scenario(
                    "systemd: twice a day, RandomizedDelaySec=12h",
                    SimulatedJob.of(cron("0 6,18 * * *"), 12 * HOUR),
                    24,
                    1,
                    3 * DAY),
            new Scenario(
                    "systemd: weekly, RandomizedDelaySec=100min",
                    SimulatedJob.of(cron("0 0 * * 1"), 100 * MINUTE),
                    24,
                    0,
                    23 * HOUR),
            new Scenario(
                    "systemd: OnUnitInactiveSec=15min",
                    SimulatedJob.of(fixedDelayScheduler(15 * MINUTE, 10, 5 * MINUTE), 0),
                    1,
                    0,
                    30 * MINUTE),
            new Scenario(
                    "systemd: OnUnitInactiveSec=6h",
                    SimulatedJob.of(fixedDelayScheduler(6 * HOUR, 10 * MINUTE, 2 * HOUR), 0),
                    12,
                    0,
                    5 * HOUR),
            new Scenario(
                    "CI: every 15 minutes, waits up to an hour",
                    SimulatedJob.of(ciScheduler("*/15 * * * *", HOUR), MINUTE),
                    1,
                    0,
                    3 * HOUR),
            new Scenario(
                    "CI: hourly, waits up to an hour",
                    SimulatedJob.of(ciScheduler("0 * * * *", HOUR), MINUTE),
                    3,
                    0,
                    2 * HOUR),
            new Scenario(
                    "CI: nightly, waits up to an hour",
                    SimulatedJob.of(ciScheduler("0 0 * * *", HOUR), 10 * MINUTE),
                    24,
                    0,
                    5 * HOUR));

    /** Simulates frequent jobs for only six weeks, which include the spring DST transition. */
    @Test
    void punctualJobsRaiseNoFalseAlarm() {
        ZonedDateTime from = LocalDate.of(2027, 3, 1).atStartOfDay(ZoneId.of(ZONES.get(0)));
        SoftAssertions softly = new SoftAssertions();
        for (Scenario scenario : SCENARIOS) {
            if (scenario.jobs > 1) {
                SimulatedJob.Statistics stats = new SimulatedJob.Statistics();
                scenario.job.run(
                        from,
                        from.plusDays(scenario.jobs == INFREQUENT_JOB_COUNT ? 730 : 42),
                        seededRandom(scenario),
                        stats);
                assertFalseAlarmLimits(scenario, stats, softly);
            }
        }
        softly.assertAll();
    }

    @Test
    @Tag("long")
    void detectsStoppedJobsWithoutFalseAlarmsOverTwoYears() {
        SoftAssertions softly = new SoftAssertions();
        System.out.println(
                "| schedule | jobs | runs | false alarms while learning | later | noticed after | 99 % | irregular |");
        for (Scenario scenario : SCENARIOS) {
            SimulatedJob.Statistics stats = new SimulatedJob.Statistics();
            Random random = seededRandom(scenario);
            for (int job = 0; job < scenario.jobs; job++) {
                ZonedDateTime from = LocalDate.of(2027, 1, 1)
                        .atStartOfDay(ZoneId.of(ZONES.get(job % ZONES.size())))
                        .plusSeconds(random.nextInt(365 * DAY));
                // A quarterly job is still learning after two years.
                scenario.job.run(from, from.plusYears(scenario.name.equals("quarterly") ? 6 : 2), random, stats);
            }
            long[] detectionDelays = stats.detectionDelays.build().sorted().toArray();
            long median = detectionDelays[detectionDelays.length / 2];
            System.out.printf(
                    Locale.ROOT,
                    "| %s | %d | %,d | %d | %d | %s | %s | %d %% |%n",
                    scenario.name,
                    scenario.jobs,
                    detectionDelays.length,
                    stats.earlyAlarmsMax,
                    stats.lateAlarms.size(),
                    formatDuration(median),
                    formatDuration(detectionDelays[detectionDelays.length * 99 / 100]),
                    Math.round(100.0 * stats.irregularRuns / detectionDelays.length));
            assertFalseAlarmLimits(scenario, stats, softly);
            softly.assertThat(median)
                    .as("%s: seconds until the alarm", scenario.name)
                    .isLessThanOrEqualTo(scenario.detectionDelayMax);
        }
        softly.assertAll();
    }

    private static Random seededRandom(Scenario scenario) {
        return new Random(scenario.name.hashCode());
    }

    private static void assertFalseAlarmLimits(
            Scenario scenario, SimulatedJob.Statistics stats, SoftAssertions softly) {
        softly.assertThat(stats.earlyAlarmsMax)
                .as("%s: false alarms while learning", scenario.name)
                .isLessThanOrEqualTo(scenario.earlyAlarmsMax);
        softly.assertThat(stats.lateAlarms)
                .as("%s: later false alarms", scenario.name)
                .isEmpty();
        softly.assertThat(stats.runsWithoutSchedule)
                .as("%s: runs without a judgement", scenario.name)
                .isZero();
    }

    private static String formatDuration(long seconds) {
        return seconds < 2 * HOUR
                ? Math.round((double) seconds / MINUTE) + " min"
                : seconds < 3 * DAY
                        ? Math.round((double) seconds / HOUR) + " h"
                        : Math.round((double) seconds / DAY) + " d";
    }
}
