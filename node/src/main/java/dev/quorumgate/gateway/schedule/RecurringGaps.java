package dev.quorumgate.gateway.schedule;

import dev.quorumgate.state.runs.PushHistory.Gap;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;

/**
 * Detects long gaps between a job's pushes that recur at the same time each day, week or month, without needing a time
 * zone or calendar. A gap must occur in two of the last three periods, so that a holiday or a manual run has no effect.
 * Times are Unix seconds.
 */
final class RecurringGaps {
    private static final int PERIODS_COMPARED = 3;

    /**
     * The maximum number of periods to look back. A day without any run is skipped, so the search may have to cross a
     * weekend.
     */
    private static final int PERIODS_MAX = 7;

    private enum Period {
        DAY(Duration.ofDays(1), Duration.ZERO),
        WEEK(Duration.ofDays(7), Duration.ZERO),
        MONTH(ChronoUnit.MONTHS.getDuration(), Duration.ofDays(2));

        private final long seconds;

        /** How much the period's length varies, in seconds. Gaps shorter than twice this value are ignored. */
        private final long variation;

        Period(Duration length, Duration variation) {
            this.seconds = length.toSeconds();
            this.variation = variation.toSeconds();
        }
    }

    private final long firstPush;
    private final List<Gap> longGaps = new ArrayList<>();

    /**
     * Collects the long gaps of a push history.
     *
     * @param firstPush the time of the first push
     * @param allowedGap the length in seconds up to which a gap is on schedule, and therefore ignored
     */
    RecurringGaps(long firstPush, List<Gap> allGaps, long allowedGap) {
        this.firstPush = firstPush;
        for (Gap gap : allGaps) {
            if (gap.seconds() > allowedGap) {
                longGaps.add(gap);
            }
        }
    }

    /** Returns the expected end of a recurring gap that spans the given time range, or 0 if there is no such gap. */
    long predictGapEnd(long from, long to) {
        long end = 0;
        for (Period period : longGaps.isEmpty() ? List.<Period>of() : List.of(Period.values())) {
            end = Math.max(end, predictGapEnd(from, to, period));
        }
        return end;
    }

    /**
     * Returns the expected end of a gap that recurs with the given period, or 0 if there is none. With fewer than three
     * periods of history, one occurrence is enough.
     */
    private long predictGapEnd(long from, long to, Period period) {
        List<Long> ends = new ArrayList<>();
        for (int i = 1;
                i <= PERIODS_MAX
                        && ends.size() < PERIODS_COMPARED
                        && from - i * period.seconds + period.variation >= firstPush;
                i++) {
            projectEarlierGapEnd(from, to, period, i * period.seconds).ifPresent(ends::add);
        }
        Collections.sort(ends);
        return ends.isEmpty() ? 0 : ends.get(ends.size() / 2);
    }

    /**
     * Finds the gap that spanned the time range {@code shift} seconds earlier, and returns its end projected onto the
     * current period. Returns 0 if there was no such gap, or empty if the job did not run for that whole period.
     */
    private OptionalLong projectEarlierGapEnd(long from, long to, Period period, long shift) {
        long slack = period.variation + DstTransitions.maxShiftBetween(from - shift, to);
        long end = 0;
        for (Gap gap : longGaps) {
            if (gap.start() + shift - slack > from
                    || gap.end() + shift + slack <= to
                    || gap.seconds() < 2 * period.variation) {
                continue;
            }
            if (gap.seconds() >= period.seconds) {
                return OptionalLong.empty();
            }
            // The slack can shift any gap, but extends only a long gap.
            end = Math.max(
                    end,
                    Math.min(
                            gap.end() + shift + slack,
                            from + gap.seconds() + (gap.seconds() > 2 * slack ? slack : period.variation)));
        }
        return OptionalLong.of(end);
    }
}
