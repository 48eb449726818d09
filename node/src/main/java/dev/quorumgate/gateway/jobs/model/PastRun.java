package dev.quorumgate.gateway.jobs.model;

import dev.quorumgate.metrics.model.GroupingKey;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;

/**
 * One run of a job, on all its groups.
 *
 * @param time when it ended; when it was expected, if it was missed; when it started, if it has not ended
 * @param duration that of its slowest group, if pings have reported it
 * @param reason why it failed, or which groups have missed it; otherwise empty
 * @param group the one that failed, or else the last one, if that is known
 * @param host as the client has named it; it may be empty
 * @param output only the last failure of each group has it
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

    /** What became of a run. */
    public enum Result {
        OK,
        FAILED,
        MISSED;

        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
