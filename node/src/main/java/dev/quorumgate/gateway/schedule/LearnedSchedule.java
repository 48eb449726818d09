package dev.quorumgate.gateway.schedule;

import dev.quorumgate.state.runs.PushHistory;
import dev.quorumgate.state.runs.PushHistory.Pause;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * A schedule inferred from the gaps between a job's pushes: their typical length and their spread.
 * {@link RecurringGaps} accounts for nights and weekends. The result depends only on the push history, so it is the
 * same on all nodes. Times and lengths are in seconds. {@code docs/internals/jobs.md} explains the heuristics.
 */
public final class LearnedSchedule implements Schedule {
    /** The minimum number of gaps between pushes needed to learn a schedule. */
    private static final int PAUSES_MIN = 4;

    private static final int PAUSES_COMPARED = 8;
    private static final int IRREGULAR_FACTOR = 3;

    /**
     * The sample size below which the spread of the gaps may be small by chance, and is therefore weighted more
     * heavily.
     */
    private static final int PAUSES_TRUSTED = 32;

    /**
     * The length in seconds from which a single gap is not treated as the new interval of a job that has slowed down.
     */
    private static final long PACE_MAX = 4096;

    /**
     * The spread of gap lengths, in seconds, from which a job may be waiting in a queue, as in a CI service. Queuing
     * sometimes takes an hour.
     */
    private static final long QUEUE_SPREAD = 100;

    private static final long QUARTER_HOUR = 900;
    private static final long HOUR = 3600;
    private static final long DAY = 86_400;
    private static final long WEEK = 7 * DAY;

    private final long first;
    private final List<Pause> all;
    private final long interval;
    private final boolean isRegular;

    /** The longest gap between runs that is on schedule at any time of day. */
    private final long allowed;

    /** The minimum tolerance for a late run: an hour if the job may be waiting in a queue, otherwise 0. */
    private final long toleranceMin;

    /**
     * Derives the interval and the allowed delay from a job's gaps.
     *
     * @param pauses the gaps of typical length or longer, newest first
     */
    private LearnedSchedule(long first, List<Pause> all, List<Pause> pauses) {
        this.first = first;
        this.all = all;
        this.interval = median(sorted(pauses, PAUSES_MIN));
        long[] latest = sorted(pauses, PAUSES_COMPARED);
        long[] measured = sorted(pauses, pauses.size());
        // A missed run doubles a gap. Smaller deviations come from random delays and from the calendar.
        long[] alike = between(measured, interval / 2 + 1, (7 * interval - 1) / 4);
        long spread = spread(alike);
        boolean followsCalendar = interval >= 3 * DAY / 2;
        this.isRegular = (followsCalendar || 6 * (spread - 1) <= interval)
                && (2 * within(latest, 1 + interval / 12) >= latest.length
                        || 4 * within(measured, interval / 3) >= 3 * measured.length);
        this.toleranceMin = spread >= QUEUE_SPREAD ? HOUR : 0;
        if (!isRegular) {
            // Use the second-longest gap, so that a single outage does not mask the next one.
            this.allowed = IRREGULAR_FACTOR * measured[measured.length - 2];
        } else if (followsCalendar) {
            this.allowed = alike[alike.length - 1];
        } else {
            this.allowed = Math.max(interval, median(alike) + 2 * spread + PAUSES_TRUSTED * spread / alike.length);
        }
    }

    /** Returns the schedule learned from a push history, or empty if there are too few runs. */
    public static Optional<LearnedSchedule> of(PushHistory history) {
        List<Pause> all = history.pauses();
        long magnitudes = 0;
        for (Pause pause : all) {
            magnitudes |= 1L << pause.magnitude();
        }
        for (; magnitudes != 0; magnitudes -= Long.highestOneBit(magnitudes)) {
            List<Pause> pauses = latest(all, Long.numberOfTrailingZeros(Long.highestOneBit(magnitudes)));
            if (pauses.size() >= PAUSES_MIN && areUsual(pauses, history)) {
                return Optional.of(new LearnedSchedule(history.first(), all, pauses))
                        .filter(schedule -> !schedule.isWithinARun(history));
            }
        }
        return Optional.empty();
    }

    @Override
    public Duration interval() {
        return Duration.ofSeconds(interval);
    }

    @Override
    public boolean isRegular() {
        return isRegular;
    }

    @Override
    public DueTime after(long lastRun) {
        long pace = Math.max(interval, paceAt(lastRun));
        long tolerance = Math.max(toleranceMin, DueTime.tolerance(pace));
        long variation = Math.max(0, allowed - interval);
        long latest = lastRun + Math.max(allowed, pace);
        long resumes = new RecurringGaps(first, all, allowed + tolerance)
                .endOf(lastRun + Math.max(interval / 2, tolerance), latest + tolerance);
        long expected = Math.max(lastRun + interval, resumes);
        latest = Math.max(latest, resumes + variation);
        if (expected - lastRun >= DAY / 4 && expected - WEEK < first && isWeekendSomewhere(expected)) {
            latest += 2 * DAY; // not yet known whether the job runs on weekends
        }
        long clockChange = DstTransitions.between(lastRun - tolerance, latest + tolerance + HOUR);
        return new DueTime(
                expected,
                latest + clockChange,
                latest + Math.max(tolerance, clockChange == 0 ? 0 : clockChange + Math.min(tolerance, QUARTER_HOUR)));
    }

    /**
     * Returns the length of the gap before the given run if it is below {@link #PACE_MAX}, otherwise 0. A job that has
     * just slowed down may continue at that interval.
     */
    private long paceAt(long run) {
        for (int i = all.size() - 1; i >= 0 && all.get(i).end() >= run; i--) {
            if (all.get(i).end() == run && all.get(i).seconds() < PACE_MAX) {
                return all.get(i).seconds();
            }
        }
        return 0;
    }

    private int within(long[] seconds, long difference) {
        return between(seconds, interval - difference, interval + difference).length;
    }

    /**
     * Returns the distance from the median that covers 80% of the gap lengths. This excludes outliers from manual runs
     * and clock changes.
     */
    private static long spread(long[] sorted) {
        long[] distances = new long[sorted.length];
        Arrays.setAll(distances, i -> Math.abs(sorted[i] - median(sorted)));
        Arrays.sort(distances);
        return distances[(distances.length - 1) * 4 / 5];
    }

    /**
     * Returns whether the learned interval probably reflects gaps between the hosts or steps of a single run, as can
     * happen while a job has had few runs.
     */
    private boolean isWithinARun(PushHistory history) {
        if (interval >= 2 * HOUR) {
            return false;
        }
        long resting = 0;
        for (Pause pause : all) {
            resting += pause.seconds() >= DAY / 4 ? pause.seconds() : 0;
        }
        boolean isFirstRun = interval < QUARTER_HOUR && !(history.hasRepeated() && isRegular);
        return history.last() - first - resting < DAY / 4 && (resting > 0 || isFirstRun);
    }

    /**
     * Returns the most recent gaps whose length in seconds has at least {@code magnitude} binary digits, newest first.
     */
    private static List<Pause> latest(List<Pause> all, int magnitude) {
        List<Pause> found = new ArrayList<>();
        int complete = PushHistory.Depth.FULL.latest(magnitude);
        for (int i = all.size() - 1; i >= 0 && found.size() < complete; i--) {
            if (all.get(i).magnitude() >= magnitude) {
                found.add(all.get(i));
            }
        }
        return found;
    }

    /**
     * Returns whether the given gaps account for most of the job's recent time. Nights, weekends and outages account
     * for too little to qualify.
     */
    private static boolean areUsual(List<Pause> pauses, PushHistory history) {
        long[] latest = sorted(pauses, PAUSES_MIN);
        long otherTime = history.last() - pauses.get(PAUSES_MIN - 1).start();
        for (long seconds : latest) {
            otherTime -= seconds;
        }
        return PAUSES_MIN * median(latest) >= 3 * otherTime;
    }

    /** Returns whether the time is between Friday noon and Monday noon UTC. */
    private static boolean isWeekendSomewhere(long time) {
        return Instant.ofEpochSecond(time - DAY / 2)
                        .atOffset(ZoneOffset.UTC)
                        .getDayOfWeek()
                        .compareTo(DayOfWeek.FRIDAY)
                >= 0;
    }

    private static long median(long[] sorted) {
        return sorted[(sorted.length - 1) / 2];
    }

    /** Returns the lengths of up to {@code count} gaps from the start of the list, in ascending order. */
    private static long[] sorted(List<Pause> pauses, int count) {
        long[] seconds = new long[Math.min(count, pauses.size())];
        Arrays.setAll(seconds, i -> pauses.get(i).seconds());
        Arrays.sort(seconds);
        return seconds;
    }

    private static long[] between(long[] sorted, long min, long max) {
        int from = 0;
        int to = sorted.length;
        while (from < to && sorted[from] < min) {
            from++;
        }
        while (from < to && sorted[to - 1] > max) {
            to--;
        }
        return Arrays.copyOfRange(sorted, from, to);
    }

    /** Returns a description that must be identical for equal schedules, because the web UI's ETags depend on it. */
    @Override
    public String toString() {
        return "learned " + interval + " to " + allowed + " s";
    }
}
