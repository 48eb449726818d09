package dev.quorumgate.gateway.schedule;

import dev.quorumgate.state.runs.PushHistory.Pause;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;

/**
 * The long pauses that a job has at the same time of each day, week or month. They need no time zone or calendar. Two of the last three periods
 * decide, so that a holiday or a run by hand changes nothing. Times are Unix seconds.
 */
final class RecurringGaps {
    private static final int VOTES = 3;

    /** A day on which the job did not run at all has no vote, so the search may have to pass a weekend. */
    private static final int PERIODS_MAX = 7;

    private enum Period {
        DAY(Duration.ofDays(1), Duration.ZERO),
        WEEK(Duration.ofDays(7), Duration.ZERO),
        MONTH(ChronoUnit.MONTHS.getDuration(), Duration.ofDays(2));

        private final long seconds;

        /** By how much its length varies. A shorter pause than twice that is not compared. */
        private final long variation;

        Period(Duration length, Duration variation) {
            this.seconds = length.toSeconds();
            this.variation = variation.toSeconds();
        }
    }

    private final long first;
    private final List<Pause> pauses = new ArrayList<>();

    /**
     * @param first the time of the first push
     * @param punctual the length up to which a pause needs no explanation
     */
    RecurringGaps(long first, List<Pause> all, long punctual) {
        this.first = first;
        for (Pause pause : all) {
            if (pause.seconds() > punctual) {
                pauses.add(pause);
            }
        }
    }

    /** Returns when a silence usually ends, if the job usually has it from the first to the second time; otherwise 0. */
    long endOf(long from, long to) {
        long end = 0;
        for (Period period : pauses.isEmpty() ? List.<Period>of() : List.of(Period.values())) {
            end = Math.max(end, endOf(from, to, period));
        }
        return end;
    }

    /** While there are fewer than three periods, one is enough. */
    private long endOf(long from, long to, Period period) {
        List<Long> ends = new ArrayList<>();
        for (int i = 1;
                i <= PERIODS_MAX && ends.size() < VOTES && from - i * period.seconds + period.variation >= first;
                i++) {
            vote(from, to, period, i * period.seconds).ifPresent(ends::add);
        }
        Collections.sort(ends);
        return ends.isEmpty() ? 0 : ends.get(ends.size() / 2);
    }

    /** Returns the end of the pause that the job had this much earlier, moved to now; 0 if it had none, and empty if it was absent for the whole period. */
    private OptionalLong vote(long from, long to, Period period, long shift) {
        long slack = period.variation + DstTransitions.between(from - shift, to);
        long end = 0;
        for (Pause pause : pauses) {
            if (pause.start() + shift - slack > from
                    || pause.end() + shift + slack <= to
                    || pause.seconds() < 2 * period.variation) {
                continue;
            }
            if (pause.seconds() >= period.seconds) {
                return OptionalLong.empty();
            }
            // The slack moves a pause, and makes only a long one longer.
            end = Math.max(
                    end,
                    Math.min(
                            pause.end() + shift + slack,
                            from + pause.seconds() + (pause.seconds() > 2 * slack ? slack : period.variation)));
        }
        return OptionalLong.of(end);
    }
}
