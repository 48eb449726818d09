package dev.quorumgate.gateway.jobs;

import dev.quorumgate.state.runs.PushHistory;
import dev.quorumgate.state.runs.PushHistory.Pause;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;

/**
 * A schedule that is learned from the pauses between pushes: the usual interval, and how much it varies. {@link UsualPauses} adds nights and
 * weekends. The result depends on nothing else, so it is the same on all nodes. {@code docs/jobs.md} explains the rules.
 */
public final class LearnedSchedule implements Schedule {
    /** The number of pauses that show a pattern. */
    private static final int PAUSES_MIN = 4;

    private static final int PAUSES_COMPARED = 8;
    private static final int PAUSES_MEASURED = 20;
    private static final int IRREGULAR_FACTOR = 3;

    /** A longer pause is not taken for the new pace of a job. */
    private static final long PACE_MAX = 4096;

    private static final long QUARTER_HOUR = 900;
    private static final long DAY = 86_400;
    private static final long WEEK = 7 * DAY;

    private final long first;
    private final List<Pause> all;
    private final long interval;
    private final boolean isRegular;

    /** The longest pause that is punctual at any time of the day. */
    private final long allowed;

    /** @param pauses the usual ones and longer ones, the latest first */
    private LearnedSchedule(long first, List<Pause> all, List<Pause> pauses) {
        this.first = first;
        this.all = all;
        this.interval = median(pauses.subList(0, PAUSES_MIN));
        List<Pause> latest = pauses.subList(0, Math.min(PAUSES_COMPARED, pauses.size()));
        this.isRegular = 2 * within(latest, 1 + interval / 12) >= latest.size()
                || 4 * within(pauses, interval / 3) >= 3L * pauses.size();
        // The second longest, so that a single outage does not hide the next one.
        this.allowed = isRegular ? withVariation(pauses) : IRREGULAR_FACTOR * sorted(latest)[latest.size() - 2];
    }

    /** Returns the schedule; empty if there are too few runs to judge. */
    public static Optional<LearnedSchedule> of(PushHistory history) {
        List<Pause> all = history.pauses();
        long magnitudes =
                all.stream().mapToLong(pause -> 1L << pause.magnitude()).reduce(0, (a, b) -> a | b);
        for (; magnitudes != 0; magnitudes -= Long.highestOneBit(magnitudes)) {
            List<Pause> pauses = latest(all, Long.numberOfTrailingZeros(Long.highestOneBit(magnitudes)));
            if (pauses.size() >= PAUSES_MIN && areUsual(pauses.subList(0, PAUSES_MIN), history)) {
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
    public Due after(long lastRun) {
        long pace = Math.max(interval, paceAt(lastRun));
        long tolerance = Due.tolerance(pace);
        long variation = Math.max(0, allowed - interval);
        long latest = lastRun + Math.max(allowed, pace);
        long resumes = new UsualPauses(first, all, allowed + tolerance)
                .endOf(lastRun + Math.max(interval / 2, tolerance), latest + tolerance);
        long expected = Math.max(lastRun + interval, resumes);
        latest = Math.max(latest, resumes + variation);
        if (expected - lastRun >= DAY / 4 && expected - WEEK < first && isWeekendSomewhere(expected)) {
            latest += 2 * DAY; // it is not known yet whether the job runs at weekends
        }
        long clockChange = ClockChanges.between(lastRun - tolerance, latest + tolerance + DAY / 24);
        return new Due(
                expected,
                latest,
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

    private long within(List<Pause> pauses, long difference) {
        return pauses.stream()
                .filter(pause -> Math.abs(pause.seconds() - interval) <= difference)
                .count();
    }

    /** A missed run doubles a pause. Smaller differences come from random delays, and from months of different lengths. */
    private long withVariation(List<Pause> pauses) {
        long[] alike = LongStream.of(sorted(pauses))
                .filter(seconds -> 4 * seconds < 7 * interval && 2 * seconds > interval)
                .toArray();
        long middle = alike[(alike.length - 1) / 2];
        long longest = alike[alike.length - 1];
        long frequent = alike[(alike.length - 1) * 4 / 5];
        long likely = Math.min(middle + 4 * (frequent - middle), longest + (longest - middle));
        return interval >= 3 * DAY / 2 ? longest : Math.max(interval, likely);
    }

    /** Returns whether short pauses are probably those between the hosts or steps of a run, of a job that has had few runs so far. */
    private boolean isWithinARun(PushHistory history) {
        long age = history.last() - first;
        long resting = all.stream()
                .mapToLong(Pause::seconds)
                .filter(seconds -> seconds >= DAY / 4)
                .sum();
        boolean isFirstRun = !history.hasRepeated() && age < DAY / 4;
        return interval < QUARTER_HOUR && (isFirstRun || (age - resting < DAY / 4 && resting > 0));
    }

    /** Returns the latest pauses of at least this magnitude, the latest first. */
    private static List<Pause> latest(List<Pause> all, int magnitude) {
        List<Pause> found = new ArrayList<>();
        for (int i = all.size() - 1; i >= 0 && found.size() < PAUSES_MEASURED; i--) {
            if (all.get(i).magnitude() >= magnitude) {
                found.add(all.get(i));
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

    /** From Friday noon to Monday noon in UTC. */
    private static boolean isWeekendSomewhere(long time) {
        return Instant.ofEpochSecond(time - DAY / 2)
                        .atOffset(ZoneOffset.UTC)
                        .getDayOfWeek()
                        .compareTo(DayOfWeek.FRIDAY)
                >= 0;
    }

    private static long median(List<Pause> pauses) {
        return sorted(pauses)[(pauses.size() - 1) / 2];
    }

    private static long[] sorted(List<Pause> pauses) {
        return pauses.stream().mapToLong(Pause::seconds).sorted().toArray();
    }

    /** The tag of a page has this text, so it must be the same for equal schedules. */
    @Override
    public String toString() {
        return "learned " + interval + " to " + allowed + " s";
    }
}
