package dev.quorumgate.gateway.jobs;

import dev.quorumgate.state.view.PushHistory;
import dev.quorumgate.state.view.PushHistory.Pause;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * How often a job pushes, by a rule or as learned from its history. The result depends on nothing else, so it is the same on all nodes. {@code docs/jobs.md}
 * explains the rules.
 *
 * @param interval the usual time without pushes
 * @param isRegular whether most pauses have about that length
 * @param due the job is overdue after this time, which includes a tolerance
 */
public record Schedule(Duration interval, boolean isRegular, Instant due) {
    /** The number of pauses that show a pattern. */
    private static final int PAUSES_MIN = 4;

    private static final int PAUSES_COMPARED = 8;
    private static final int PERIODS_COMPARED = 3;
    private static final int IRREGULAR_FACTOR = 3;
    private static final long TOLERANCE_MIN = 30;
    private static final long QUARTER_HOUR = 900;
    private static final long DAY = 86_400;
    private static final long WEEK = 7 * DAY;

    /** Returns the schedule; empty if there are too few runs to judge. */
    public static Optional<Schedule> of(PushHistory history) {
        int longest = history.pauses().stream().mapToInt(Pause::magnitude).max().orElse(0);
        for (int magnitude = longest; magnitude > 0; magnitude--) {
            List<Pause> pauses = latest(history, magnitude);
            if (pauses.size() >= PAUSES_MIN && areUsual(pauses.subList(0, PAUSES_MIN), history)) {
                return Optional.of(of(history, pauses))
                        .filter(schedule -> !isWithinARun(schedule.interval.toSeconds(), history));
            }
        }
        return Optional.empty();
    }

    /** @param pauses the usual ones and longer ones, the latest first */
    private static Schedule of(PushHistory history, List<Pause> pauses) {
        long interval = median(pauses.subList(0, PAUSES_MIN));
        long alike = pauses.stream()
                .filter(pause -> Math.abs(pause.seconds() - interval) <= 1 + interval / 12)
                .count();
        boolean isRegular = 2 * alike >= pauses.size();
        // The second longest, so that a single outage does not hide the next one.
        long allowed = isRegular ? interval : IRREGULAR_FACTOR * sorted(pauses)[pauses.size() - 2];
        long tolerance = tolerance(interval);
        long expected = history.last() + allowed;
        if (interval >= DAY / 4 && expected - WEEK < history.first() && isWeekendSomewhere(expected)) {
            expected += 2 * DAY; // it is not known yet whether the job runs at weekends
        }
        Pause silence = new Pause(history.last() + Math.max(interval / 2, tolerance), expected + tolerance);
        long resumes = Math.max(usualEnd(silence, history, DAY), usualEnd(silence, history, WEEK));
        return new Schedule(
                Duration.ofSeconds(interval),
                isRegular,
                Instant.ofEpochSecond(Math.max(expected, resumes) + tolerance));
    }

    /** Returns the schedule that a rule sets. */
    static Schedule expected(Duration interval, Instant lastPush) {
        return new Schedule(interval, true, lastPush.plus(interval).plusSeconds(tolerance(interval.toSeconds())));
    }

    private static long tolerance(long interval) {
        return Math.max(TOLERANCE_MIN, Math.max(Math.min(interval, QUARTER_HOUR), interval / 8));
    }

    /** Returns whether short pauses are probably those between the hosts or steps of a run, of a job that has had few runs so far. */
    private static boolean isWithinARun(long interval, PushHistory history) {
        long age = history.last() - history.first();
        long resting = history.pauses().stream()
                .mapToLong(Pause::seconds)
                .filter(seconds -> seconds >= DAY / 4)
                .sum();
        boolean isFirstRun = !history.hasRepeated() && age < DAY / 4;
        return interval < QUARTER_HOUR && (isFirstRun || (age - resting < DAY / 4 && resting > 0));
    }

    /** Returns the latest pauses of at least this magnitude, the latest first. */
    private static List<Pause> latest(PushHistory history, int magnitude) {
        List<Pause> found = new ArrayList<>();
        for (int i = history.pauses().size() - 1; i >= 0 && found.size() < PAUSES_COMPARED; i--) {
            if (history.pauses().get(i).magnitude() >= magnitude) {
                found.add(history.pauses().get(i));
            }
        }
        return found;
    }

    /** Returns whether the job spends two thirds of its time in such pauses. Weekends and outages take less. */
    private static boolean areUsual(List<Pause> pauses, PushHistory history) {
        long span = history.last() - pauses.get(pauses.size() - 1).start();
        long otherTime = span - pauses.stream().mapToLong(Pause::seconds).sum();
        return pauses.size() * median(pauses) >= 2 * otherTime;
    }

    /**
     * Returns when a silence ends if the job has it every day or week, at the same time; 0 if it does not. This needs no time zone or calendar. Two of
     * the last three periods decide, so that a holiday or a run by hand changes nothing.
     */
    private static long usualEnd(Pause silence, PushHistory history, long period) {
        int periods = (int) Math.min(PERIODS_COMPARED, (silence.start() - history.first()) / period);
        long[] ends = new long[Math.max(1, periods)];
        for (int i = 0; i < periods; i++) {
            long shift = (i + 1) * period;
            for (Pause pause : history.pauses()) {
                if (pause.seconds() < period
                        && pause.start() + shift <= silence.start()
                        && pause.end() + shift > silence.end()) {
                    ends[i] = pause.end() + shift;
                }
            }
        }
        Arrays.sort(ends);
        return ends[ends.length / 2];
    }

    /** From Friday noon to Monday noon in UTC. */
    private static boolean isWeekendSomewhere(long time) {
        DayOfWeek day =
                Instant.ofEpochSecond(time - DAY / 2).atOffset(ZoneOffset.UTC).getDayOfWeek();
        return day.compareTo(DayOfWeek.FRIDAY) >= 0;
    }

    private static long median(List<Pause> pauses) {
        return sorted(pauses)[(pauses.size() - 1) / 2];
    }

    private static long[] sorted(List<Pause> pauses) {
        return pauses.stream().mapToLong(Pause::seconds).sorted().toArray();
    }
}
