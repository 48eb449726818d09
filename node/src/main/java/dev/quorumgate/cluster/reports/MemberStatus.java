package dev.quorumgate.cluster.reports;

import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.NodeReport;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * What this node knows about another member at the time {@code nowNanos}. All nanoseconds are monotonic.
 *
 * @param unansweredNanos when the last failed request was sent
 * @param steadySinceNanos when a request last failed, or else when the row was created
 * @param responses whether the latest request succeeded, which shows a working link
 * @param silence the time since it last reported that Raft was running, or else since the first request ended; empty before that
 * @param isLeaderless whether it has recently polled this node without knowing a leader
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
    /** Members poll each other once a second, and a single late response does not matter. */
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

    /** The last report, unless it was requested before the given time. */
    public Optional<NodeReport> askedSince(long nanos) {
        return last.filter(response -> response.askedNanos - nanos >= 0).map(Response::report);
    }

    public boolean hasFailedSince(long nanos) {
        return unansweredNanos.stream().anyMatch(asked -> asked - nanos >= 0);
    }

    /** Whether Raft has recently been running on the member. A member also responds while it starts. */
    public boolean isRunning() {
        return recent().filter(NodeReport::isRunning).isPresent();
    }
}
