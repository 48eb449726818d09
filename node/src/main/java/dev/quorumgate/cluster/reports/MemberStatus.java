package dev.quorumgate.cluster.reports;

import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.NodeReport;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * What this node knows about another member at the time {@code nowNanos}. All nanosecond values come from a monotonic
 * clock.
 *
 * @param failedRequestNanos the time at which the last failed request was sent
 * @param stableSinceNanos the time at which a request last failed or, if none has, at which tracking started
 * @param isResponding true if the latest request succeeded, which shows that the link works
 * @param timeSinceLastSeen the time since the member last reported that Raft was running or, if it never has, since the
 *     first request completed; empty until then
 * @param isLeaderless true if the member has recently polled this node without knowing a leader
 */
public record MemberStatus(
        Member member,
        boolean isVoter,
        long nowNanos,
        Optional<Response> lastResponse,
        OptionalLong failedRequestNanos,
        long stableSinceNanos,
        boolean isResponding,
        Optional<Duration> timeSinceLastSeen,
        boolean isLeaderless) {
    /**
     * The maximum age of a recent report. Members poll each other once per second, so this tolerates a single late
     * response.
     */
    public static final Duration RECENT_AGE_MAX = Duration.ofSeconds(3);

    public record Response(NodeReport report, Instant requestedAt, long requestedNanos, long receivedNanos) {
        public Duration roundTripTime() {
            return Duration.ofNanos(receivedNanos - requestedNanos);
        }
    }

    public Optional<NodeReport> reportNoOlderThan(Duration age) {
        return lastResponse
                .filter(response -> nowNanos - response.receivedNanos <= age.toNanos())
                .map(Response::report);
    }

    public Optional<NodeReport> recentReport() {
        return reportNoOlderThan(RECENT_AGE_MAX);
    }

    /** Returns the member's last report, or empty if it was requested before the given time. */
    public Optional<NodeReport> reportRequestedSince(long nanos) {
        return lastResponse
                .filter(response -> response.requestedNanos - nanos >= 0)
                .map(Response::report);
    }

    public boolean hasFailedSince(long nanos) {
        return failedRequestNanos.stream().anyMatch(sentNanos -> sentNanos - nanos >= 0);
    }

    /**
     * Returns whether the member has recently reported that Raft is running. A response alone is not enough, because
     * members also respond during startup.
     */
    public boolean isRunning() {
        return recentReport().filter(NodeReport::isRunning).isPresent();
    }
}
