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
 * A schedule that is learned from the pauses between pushes: the usual interval, and how much it varies. {@link RecurringGaps} adds nights and
 * weekends. The result depends on nothing else, so it is the same on all nodes. {@code docs/internals/jobs.md} explains the rules.
 */
public final class LearnedSchedule implements Schedule {
    /** The number of pauses that show a pattern. */
    private static final int PAUSES_MIN = 4;

    private static final int PAUSES_COMPARED = 8;
    private static final int IRREGULAR_FACTOR = 3;

    /** With fewer pauses than this, the spread may be small by chance, and so counts more. */
    private static final int PAUSES_TRUSTED = 32;

    /** A longer pause is not taken for the new pace of a job. */
    private static final long PACE_MAX = 4096;

    /** A job whose pauses differ by this many seconds may be waiting in a queue, as in a CI service. That sometimes takes an hour. */
    private static final long QUEUE_SPREAD = 100;

    private static final long QUARTER_HOUR = 900;
    private static final long HOUR = 3600;
    private static final long DAY = 86_400;
    private static final long WEEK = 7 * DAY;

    private final long first;
    private final List<Pause> all;
    private final long interval;
    private final boolean isRegular;

    /** The longest pause that is punctual at any time of the day. */
    private final long allowed;

    /** An hour if the job may be waiting in a queue; otherwise 0. */
    private final long toleranceMin;

    /** @param pauses the usual ones and longer ones, the latest first */
    private LearnedSchedule(long first, List<Pause> all, List<Pause> pauses) {
        this.first = first;
        this.all = all;
        this.interval = median(sorted(pauses, PAUSES_MIN));
        long[] latest = sorted(pauses, PAUSES_COMPARED);
        long[] measured = sorted(pauses, pauses.size());
        // A missed run doubles a pause. Smaller differences come from random delays, and from the calendar.
        long[] alike = between(measured, interval / 2 + 1, (7 * interval - 1) / 4);
        long spread = spread(alike);
        boolean followsCalendar = interval >= 3 * DAY / 2;
        this.isRegular = (followsCalendar || 6 * (spread - 1) <= interval)
                && (2 * within(latest, 1 + interval / 12) >= latest.length
                        || 4 * within(measured, interval / 3) >= 3 * measured.length);
        this.toleranceMin = spread >= QUEUE_SPREAD ? HOUR : 0;
        if (!isRegular) {
            // The second longest, so that a single outage does not hide the next one.
            this.allowed = IRREGULAR_FACTOR * measured[measured.length - 2];
        } else if (followsCalendar) {
            this.allowed = alike[alike.length - 1];
        } else {
            this.allowed = Math.max(interval, median(alike) + 2 * spread + PAUSES_TRUSTED * spread / alike.length);
        }
    }

    /** Returns the schedule; empty if there are too few runs to judge. */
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
            latest += 2 * DAY; // it is not known yet whether the job runs at weekends
        }
        long clockChange = DstTransitions.between(lastRun - tolerance, latest + tolerance + HOUR);
        return new DueTime(
                expected,
                latest + clockChange,
                latest + Math.max(tolerance, clockChange == 0 ? 0 : clockChange + Math.min(tolerance, QUARTER_HOUR)));
    }

    /** Returns the pause before a run, if it is short. A job that has just slowed down may keep that pace. */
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

    /** Returns the distance from the median within which four of five lengths lie. A run by hand or a change of the clocks is the fifth. */
    private static long spread(long[] sorted) {
        long[] distances = new long[sorted.length];
        Arrays.setAll(distances, i -> Math.abs(sorted[i] - median(sorted)));
        Arrays.sort(distances);
        return distances[(distances.length - 1) * 4 / 5];
    }

    /** Returns whether short pauses are probably those between the hosts or steps of a run, of a job that has had few runs so far. */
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

    /** Returns the latest pauses of at least this magnitude, the latest first. */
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

    /** Returns whether the job has lately spent most of its time in such pauses. Nights after office hours, weekends and outages take less. */
    private static boolean areUsual(List<Pause> pauses, PushHistory history) {
        long[] latest = sorted(pauses, PAUSES_MIN);
        long otherTime = history.last() - pauses.get(PAUSES_MIN - 1).start();
        for (long seconds : latest) {
            otherTime -= seconds;
        }
        return PAUSES_MIN * median(latest) >= 3 * otherTime;
    }

    /** From Friday noon to Monday noon in UTC. */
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

    /** Returns the lengths of at most this many first pauses. */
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

    /** The tag of a page has this text, so it must be the same for equal schedules. */
    @Override
    public String toString() {
        return "learned " + interval + " to " + allowed + " s";
    }
}
