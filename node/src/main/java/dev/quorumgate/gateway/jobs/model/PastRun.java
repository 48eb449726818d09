package dev.quorumgate.gateway.jobs.model;

import dev.quorumgate.metrics.model.GroupingKey;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;

/**
 * One run of a job, across all its groups.
 *
 * @param time when the run ended; for a missed run, when it was due; for an unfinished run, when it started
 * @param duration the slowest group's duration, if reported
 * @param reason why the run failed, or how many groups missed it; otherwise empty
 * @param group the group that failed, or else the group that reported last, if known
 * @param host the host name sent by the client; may be empty
 * @param output the end of a failed run's output, if it is kept
 */
public record PastRun(
        Result result,
        Instant time,
        Optional<Duration> duration,
        String reason,
        Optional<GroupingKey> group,
        String host,
        String output) {
    public static PastRun missed(Instant time, String reason, Optional<GroupingKey> group) {
        return new PastRun(Result.MISSED, time, Optional.empty(), reason, group, "", "");
    }

    /** The outcome of a run. */
    public enum Result {
        OK,
        FAILED,
        MISSED;

        public String lowerCaseName() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
