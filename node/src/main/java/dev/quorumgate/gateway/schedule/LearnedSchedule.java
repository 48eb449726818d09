package dev.quorumgate.gateway.schedule;

import dev.quorumgate.state.runs.PushHistory;
import dev.quorumgate.state.runs.PushHistory.Gap;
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
    private static final int GAPS_MIN = 4;

    private static final int GAPS_COMPARED = 8;
    private static final int IRREGULAR_FACTOR = 3;

    /**
     * The sample size below which the spread of the gaps may be small by chance, and is therefore weighted more
     * heavily.
     */
    private static final int RELIABLE_SAMPLE_SIZE = 32;

    /**
     * The length in seconds from which a single gap is not treated as the new interval of a job that has slowed down.
     */
    private static final long SLOWDOWN_GAP_MAX = 4096;

    /**
     * The spread of gap lengths, in seconds, from which a job may be waiting in a queue, as in a CI service. Queuing
     * sometimes takes an hour.
     */
    private static final long QUEUE_SPREAD = 100;

    private static final long QUARTER_HOUR = 900;
    private static final long HOUR = 3600;
    private static final long DAY = 86_400;
    private static final long WEEK = 7 * DAY;

    private final long firstPush;
    private final List<Gap> allGaps;
    private final long interval;
    private final boolean isRegular;

    /** The longest gap between runs that is on schedule at any time of day. */
    private final long allowedGap;

    /** The minimum tolerance for a late run: an hour if the job may be waiting in a queue, otherwise 0. */
    private final long toleranceMin;

    /**
     * Derives the interval and the allowed delay from a job's gaps.
     *
     * @param gaps the gaps of typical length or longer, newest first
     */
    private LearnedSchedule(long firstPush, List<Gap> allGaps, List<Gap> gaps) {
        this.firstPush = firstPush;
        this.allGaps = allGaps;
        this.interval = median(sortedGapLengths(gaps, GAPS_MIN));
        long[] recentLengths = sortedGapLengths(gaps, GAPS_COMPARED);
        long[] lengths = sortedGapLengths(gaps, gaps.size());
        // A missed run doubles a gap. Smaller deviations come from random delays and from the calendar.
        long[] similarLengths = valuesInRange(lengths, interval / 2 + 1, (7 * interval - 1) / 4);
        long spread = computeSpread(similarLengths);
        boolean followsCalendar = interval >= 3 * DAY / 2;
        this.isRegular = (followsCalendar || 6 * (spread - 1) <= interval)
                && (2 * countNearInterval(recentLengths, 1 + interval / 12) >= recentLengths.length
                        || 4 * countNearInterval(lengths, interval / 3) >= 3 * lengths.length);
        this.toleranceMin = spread >= QUEUE_SPREAD ? HOUR : 0;
        if (!isRegular) {
            // Use the second-longest gap, so that a single outage does not mask the next one.
            this.allowedGap = IRREGULAR_FACTOR * lengths[lengths.length - 2];
        } else if (followsCalendar) {
            this.allowedGap = similarLengths[similarLengths.length - 1];
        } else {
            this.allowedGap = Math.max(
                    interval,
                    median(similarLengths) + 2 * spread + RELIABLE_SAMPLE_SIZE * spread / similarLengths.length);
        }
    }

    /** Returns the schedule learned from a push history, or empty if there are too few runs. */
    public static Optional<LearnedSchedule> of(PushHistory history) {
        List<Gap> allGaps = history.gaps();
        long magnitudes = 0;
        for (Gap gap : allGaps) {
            magnitudes |= 1L << gap.magnitude();
        }
        for (; magnitudes != 0; magnitudes -= Long.highestOneBit(magnitudes)) {
            List<Gap> gaps = findRecentGaps(allGaps, Long.numberOfTrailingZeros(Long.highestOneBit(magnitudes)));
            if (gaps.size() >= GAPS_MIN && areTypicalGaps(gaps, history)) {
                return Optional.of(new LearnedSchedule(history.firstPushSeconds(), allGaps, gaps))
                        .filter(schedule -> !schedule.isIntervalWithinOneRun(history));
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
    public DueTime nextDueTime(long lastRun) {
        long currentInterval = Math.max(interval, findShortGapBefore(lastRun));
        long tolerance = Math.max(toleranceMin, DueTime.toleranceFor(currentInterval));
        long variation = Math.max(0, allowedGap - interval);
        long latest = lastRun + Math.max(allowedGap, currentInterval);
        long resumeTime = new RecurringGaps(firstPush, allGaps, allowedGap + tolerance)
                .predictGapEnd(lastRun + Math.max(interval / 2, tolerance), latest + tolerance);
        long expected = Math.max(lastRun + interval, resumeTime);
        latest = Math.max(latest, resumeTime + variation);
        if (expected - lastRun >= DAY / 4 && expected - WEEK < firstPush && isWeekendInAnyZone(expected)) {
            latest += 2 * DAY; // not yet known whether the job runs on weekends
        }
        long dstShift = DstTransitions.maxShiftBetween(lastRun - tolerance, latest + tolerance + HOUR);
        return new DueTime(
                expected,
                latest + dstShift,
                latest + Math.max(tolerance, dstShift == 0 ? 0 : dstShift + Math.min(tolerance, QUARTER_HOUR)));
    }

    /**
     * Returns the length of the gap before the given run if it is below {@link #SLOWDOWN_GAP_MAX}, otherwise 0. A job
     * that has just slowed down may continue at that interval.
     */
    private long findShortGapBefore(long runTime) {
        for (int i = allGaps.size() - 1; i >= 0 && allGaps.get(i).end() >= runTime; i--) {
            if (allGaps.get(i).end() == runTime && allGaps.get(i).seconds() < SLOWDOWN_GAP_MAX) {
                return allGaps.get(i).seconds();
            }
        }
        return 0;
    }

    private int countNearInterval(long[] seconds, long deviationMax) {
        return valuesInRange(seconds, interval - deviationMax, interval + deviationMax).length;
    }

    /**
     * Returns the distance from the median that covers 80% of the gap lengths. This excludes outliers from manual runs
     * and clock changes.
     */
    private static long computeSpread(long[] sorted) {
        long[] distances = new long[sorted.length];
        Arrays.setAll(distances, i -> Math.abs(sorted[i] - median(sorted)));
        Arrays.sort(distances);
        return distances[(distances.length - 1) * 4 / 5];
    }

    /**
     * Returns whether the learned interval probably reflects gaps between the hosts or steps of a single run, as can
     * happen while a job has had few runs.
     */
    private boolean isIntervalWithinOneRun(PushHistory history) {
        if (interval >= 2 * HOUR) {
            return false;
        }
        long idleSeconds = 0;
        for (Gap gap : allGaps) {
            idleSeconds += gap.seconds() >= DAY / 4 ? gap.seconds() : 0;
        }
        boolean isFirstRun = interval < QUARTER_HOUR && !(history.hasRepeatedPush() && isRegular);
        return history.lastPushSeconds() - firstPush - idleSeconds < DAY / 4 && (idleSeconds > 0 || isFirstRun);
    }

    /**
     * Returns the most recent gaps whose length in seconds has at least {@code magnitude} binary digits, newest first.
     */
    private static List<Gap> findRecentGaps(List<Gap> allGaps, int magnitude) {
        List<Gap> recentGaps = new ArrayList<>();
        int countMax = PushHistory.Retention.FULL.recentGapsMax(magnitude);
        for (int i = allGaps.size() - 1; i >= 0 && recentGaps.size() < countMax; i--) {
            if (allGaps.get(i).magnitude() >= magnitude) {
                recentGaps.add(allGaps.get(i));
            }
        }
        return recentGaps;
    }

    /**
     * Returns whether the given gaps account for most of the job's recent time. Nights, weekends and outages account
     * for too little to qualify.
     */
    private static boolean areTypicalGaps(List<Gap> gaps, PushHistory history) {
        long[] recentLengths = sortedGapLengths(gaps, GAPS_MIN);
        long otherTime = history.lastPushSeconds() - gaps.get(GAPS_MIN - 1).start();
        for (long seconds : recentLengths) {
            otherTime -= seconds;
        }
        return GAPS_MIN * median(recentLengths) >= 3 * otherTime;
    }

    /** Returns whether the time is between Friday noon and Monday noon UTC. */
    private static boolean isWeekendInAnyZone(long time) {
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
    private static long[] sortedGapLengths(List<Gap> gaps, int count) {
        long[] seconds = new long[Math.min(count, gaps.size())];
        Arrays.setAll(seconds, i -> gaps.get(i).seconds());
        Arrays.sort(seconds);
        return seconds;
    }

    private static long[] valuesInRange(long[] sorted, long min, long max) {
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
        return "learned " + interval + " to " + allowedGap + " s";
    }
}
