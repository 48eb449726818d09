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
 * @param unansweredNanos the time at which the last failed request was sent
 * @param steadySinceNanos the time at which a request last failed or, if none has, at which tracking started
 * @param responses true if the latest request succeeded, which shows that the link works
 * @param silence the time since the member last reported that Raft was running or, if it never has, since the first
 *     request completed; empty until then
 * @param isLeaderless true if the member has recently polled this node without knowing a leader
 */
public record MemberStatus(
        Member member,
        boolean isVoter,
        long nowNanos,
        Optional<Response> last,
        OptionalLong unansweredNanos,
        long steadySinceNanos,
        boolean responses,
        Optional<Duration> silence,
        boolean isLeaderless) {
    /**
     * The maximum age of a recent report. Members poll each other once per second, so this tolerates a single late
     * response.
     */
    public static final Duration RECENT = Duration.ofSeconds(3);

    public record Response(NodeReport report, Instant askedAt, long askedNanos, long answeredNanos) {
        public Duration roundTrip() {
            return Duration.ofNanos(answeredNanos - askedNanos);
        }
    }

    public Optional<NodeReport> within(Duration age) {
        return last.filter(response -> nowNanos - response.answeredNanos <= age.toNanos())
                .map(Response::report);
    }

    public Optional<NodeReport> recent() {
        return within(RECENT);
    }

    /** Returns the member's last report, or empty if it was requested before the given time. */
    public Optional<NodeReport> askedSince(long nanos) {
        return last.filter(response -> response.askedNanos - nanos >= 0).map(Response::report);
    }

    public boolean hasFailedSince(long nanos) {
        return unansweredNanos.stream().anyMatch(asked -> asked - nanos >= 0);
    }

    /**
     * Returns whether the member has recently reported that Raft is running. A response alone is not enough, because
     * members also respond during startup.
     */
    public boolean isRunning() {
        return recent().filter(NodeReport::isRunning).isPresent();
    }
}
