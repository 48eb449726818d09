package dev.quorumgate.gateway.jobs;

import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;

/**
 * One run of a job, on all its groups.
 *
 * @param time when it ended; when it was expected, if it was missed; when it started, if it has not ended
 * @param duration that of its slowest group, if pings have reported it
 * @param reason why it failed; otherwise empty
 */
public record PastRun(Result result, Instant time, Optional<Duration> duration, String reason) {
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
