package dev.quorumgate.gateway.schedule;

import dev.quorumgate.state.runs.PushHistory;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/**
 * Simulates a job that never misses a run, and evaluates its pushes against the learned schedule. Times are Unix
 * seconds.
 *
 * @param delay the maximum random delay of a push, in seconds
 * @param pushes the number of pushes per host and run, sent a minute apart
 */
record SimulatedJob(Scheduler scheduler, int delay, int hosts, int pushes) {
    private static final long DAY = 86_400;

    /** Generates the start times of a job's runs. */
    interface Scheduler {
        LongStream startTimes(ZonedDateTime from, ZonedDateTime to, Random random);
    }

    private record Push(long time, int run, int host) {}

    /** False alarm and detection statistics, accumulated over any number of simulated jobs. */
    static final class Statistics {
        final List<String> lateAlarms = new ArrayList<>();

        /**
         * For each run after the learning phase, the seconds until the job would have become overdue if the run had
         * been missed.
         */
        final LongStream.Builder detectionDelays = LongStream.builder();

        /** The maximum number of false alarms that any job raised in its learning phase. */
        int earlyAlarmsMax;

        long irregularRuns;
        long runsWithoutSchedule;
    }

    static SimulatedJob of(Scheduler scheduler, int delay) {
        return new SimulatedJob(scheduler, delay, 1, 1);
    }

    static Scheduler cron(String... lines) {
        return (from, to, random) -> List.of(lines).stream()
                .flatMapToLong(line -> cron(line, any -> true).startTimes(from, to, random));
    }

    /**
     * Returns a scheduler that handles DST transitions like Debian's cron: a fixed time runs once, and an expression
     * with a wildcard minute or hour follows the wall clock.
     */
    static Scheduler cron(String line, Predicate<LocalDate> onDay) {
        Cron cron = Cron.parse(line);
        boolean followsClock = line.matches("(\\S+ )?\\*.*");
        return (from, to, random) -> {
            LongStream.Builder starts = LongStream.builder();
            ZoneId zone = from.getZone();
            for (LocalDateTime time = cron.nextOccurrence(from.toLocalDateTime());
                    time.isBefore(to.toLocalDateTime());
                    time = cron.nextOccurrence(time)) {
                if (followsClock) {
                    zone.getRules().getValidOffsets(time).stream()
                            .mapToLong(time::toEpochSecond)
                            .forEach(starts);
                } else if (onDay.test(time.toLocalDate())) {
                    starts.add(time.atZone(zone).toEpochSecond());
                }
            }
            return starts.build();
        };
    }

    /**
     * Returns a scheduler like systemd's {@code OnUnitInactiveSec}: the interval starts when the previous run ends, and
     * {@code AccuracySec} adds up to a minute.
     */
    static Scheduler fixedDelayScheduler(int interval, int shortestRun, int longestRun) {
        return (from, to, random) -> LongStream.iterate(
                from.toEpochSecond(),
                time -> time < to.toEpochSecond(),
                time -> time + interval + random.nextInt(60) + random.nextInt(shortestRun, longestRun));
    }

    /**
     * Returns a scheduler like a CI service in UTC: most runs wait a few minutes for a runner, and one in twenty waits
     * up to {@code longestWait} seconds.
     */
    static Scheduler ciScheduler(String line, int longestWait) {
        return (from, to, random) -> cron(line)
                .startTimes(from.withZoneSameInstant(ZoneId.of("UTC")), to, random)
                .map(time -> time + random.nextInt(120, random.nextInt(20) == 0 ? longestWait : longestWait / 4));
    }

    /**
     * Simulates the job, and evaluates its learned schedule before each push. The learning phase lasts 22 days, and at
     * least 13 runs.
     */
    void run(ZonedDateTime from, ZonedDateTime to, Random random, Statistics stats) {
        List<Push> allPushes = generatePushes(from, to, random);
        Push previous = allPushes.get(0);
        PushHistory history = PushHistory.of(previous.time);
        long hostsSeen = 1L << previous.host;
        int earlyAlarms = 0;
        for (Push push : allPushes.subList(1, allPushes.size())) {
            boolean isLearning = push.run < 13 || push.time < history.firstPushSeconds() + 22 * DAY;
            // A gap within the minimum tolerance is never overdue. Skipping its evaluation saves much time.
            boolean isWithinTolerance =
                    push.run == previous.run && push.time - previous.time <= DueTime.toleranceFor(0);
            Optional<LearnedSchedule> schedule = isWithinTolerance ? Optional.empty() : LearnedSchedule.of(history);
            long overdue = schedule.isEmpty()
                    ? Long.MAX_VALUE
                    : schedule.get().nextDueTime(history.lastPushSeconds()).overdue();
            if (overdue < push.time) {
                earlyAlarms += isLearning ? 1 : 0;
                if (!isLearning) {
                    stats.lateAlarms.add(Instant.ofEpochSecond(overdue).atZone(from.getZone()) + ": " + schedule);
                }
            }
            if (!isLearning && push.run > previous.run) {
                if (schedule.isEmpty()) {
                    stats.runsWithoutSchedule++;
                } else {
                    stats.detectionDelays.add(overdue - push.time);
                    stats.irregularRuns += schedule.get().isRegular() ? 0 : 1;
                }
            }
            history = history.with(push.time, (hostsSeen & (1L << push.host)) != 0, PushHistory.Retention.FULL);
            hostsSeen |= 1L << push.host;
            previous = push;
        }
        stats.earlyAlarmsMax = Math.max(stats.earlyAlarmsMax, earlyAlarms);
    }

    private List<Push> generatePushes(ZonedDateTime from, ZonedDateTime to, Random random) {
        long[] starts = scheduler.startTimes(from, to, random).sorted().toArray();
        List<Push> allPushes = new ArrayList<>();
        for (int run = 0; run < starts.length; run++) {
            for (int host = 0; host < hosts; host++) {
                long time = starts[run] + random.nextInt(delay + 1);
                for (int push = 0; push < pushes; push++) {
                    allPushes.add(new Push(time + 60L * push, run, host));
                }
            }
        }
        allPushes.sort(Comparator.comparingLong(Push::time));
        return allPushes;
    }
}
