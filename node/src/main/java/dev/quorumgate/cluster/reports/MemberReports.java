package dev.quorumgate.cluster.reports;

import dev.quorumgate.cluster.model.ClusterConfiguration;
import dev.quorumgate.cluster.model.ClusterView;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.storage.directory.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Stores the latest status report and the reachability of each other member. A member's row is kept until it leaves the
 * cluster, so each reader decides how old a report may be.
 *
 * <p>Thread-safe. This class must not call Ratis, because the health monitor needs its lock even while the disk hangs.
 */
public final class MemberReports {
    private final LongSupplier nanoTime;
    private final Map<NodeId, Row> rows = new TreeMap<>();

    private final class Row {
        Optional<MemberStatus.Response> lastResponse = Optional.empty();
        Optional<String> exitReason = Optional.empty();
        Optional<Long> lastSeenNanos = Optional.empty();
        long stableSinceNanos = nowNanos();
        OptionalLong failedRequestNanos = OptionalLong.empty();
        OptionalLong leaderlessPollNanos = OptionalLong.empty();
        boolean isResponding;
    }

    /**
     * Creates an empty table.
     *
     * @param nanoTime a monotonic clock, in nanoseconds
     */
    public MemberReports(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    public synchronized void recordResponse(NodeId member, MemberStatus.Response response) {
        Row row = getOrCreateRow(member);
        if (!row.isResponding) {
            row.exitReason = Optional.empty();
        }
        row.isResponding = true;
        // Responses can arrive out of order.
        row.lastResponse = row.lastResponse
                .filter(lastResponse -> lastResponse.requestedNanos() - response.requestedNanos() > 0)
                .or(() -> Optional.of(response));
        if (response.report().isRunning() || row.lastSeenNanos.isEmpty()) {
            row.lastSeenNanos = Optional.of(response.receivedNanos());
        }
    }

    public synchronized void recordFailedRequest(NodeId member, long requestedNanos) {
        Row row = getOrCreateRow(member);
        row.isResponding = false;
        row.failedRequestNanos = OptionalLong.of(requestedNanos);
        row.stableSinceNanos = nowNanos();
        row.lastSeenNanos = Optional.of(row.lastSeenNanos.orElse(nowNanos()));
    }

    public synchronized void recordExit(NodeId member, String reason) {
        getOrCreateRow(member).exitReason = Optional.of(reason);
    }

    /** Records a poll from a member that has no known leader. */
    public synchronized void recordLeaderlessPoll(NodeId member) {
        getOrCreateRow(member).leaderlessPollNanos = OptionalLong.of(nowNanos());
    }

    /** Returns the exit reason or impairment that a member last reported, which may explain why it is unreachable. */
    public synchronized Optional<String> lastProblem(NodeId member) {
        Row row = getOrCreateRow(member);
        return row.exitReason.or(() ->
                row.lastResponse.flatMap(lastResponse -> lastResponse.report().impairmentReason()));
    }

    /** Returns the current status of every member except this node. */
    public synchronized List<MemberStatus> snapshot(ClusterConfiguration members, NodeId self) {
        return members.allMembers().stream()
                .filter(member -> !member.id().equals(self))
                .map(member -> buildStatus(member, members.isVoter(member.id())))
                .toList();
    }

    /** Returns the other members' last reports, except for those of members that have stopped responding. */
    public Stream<NodeReport> recentReports(ClusterConfiguration members, NodeId self) {
        return snapshot(members, self).stream().flatMap(other -> other.reportNoOlderThan(ClusterView.LAG_MAX).stream());
    }

    long nowNanos() {
        return nanoTime.getAsLong();
    }

    synchronized void retainMembers(ClusterConfiguration members) {
        rows.keySet().removeIf(id -> !members.hasMember(id));
    }

    private MemberStatus buildStatus(Member member, boolean isVoter) {
        Row row = getOrCreateRow(member.id());
        long now = nowNanos();
        return new MemberStatus(
                member,
                isVoter,
                now,
                row.lastResponse,
                row.failedRequestNanos,
                row.stableSinceNanos,
                row.isResponding,
                row.lastSeenNanos.map(since -> Duration.ofNanos(now - since)),
                row.leaderlessPollNanos.stream()
                        .anyMatch(polledAt -> now - polledAt <= MemberStatus.RECENT_AGE_MAX.toNanos()));
    }

    private Row getOrCreateRow(NodeId member) {
        return rows.computeIfAbsent(member, id -> new Row());
    }
}
