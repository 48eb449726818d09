package dev.quorumgate.cluster.reports;

import dev.quorumgate.cluster.model.ClusterConfiguration;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.storage.directory.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/**
 * Stores the latest status report and the reachability of each other member. A member's row is kept until it leaves the
 * cluster, so each reader decides how old a report may be.
 *
 * <p>Thread-safe. This class must not call Ratis, because the health monitor needs its lock even while the disk hangs.
 */
public final class MemberReports {
    private final LongSupplier nanos;
    private final Map<NodeId, Row> rows = new TreeMap<>();

    private final class Row {
        Optional<MemberStatus.Response> last = Optional.empty();
        Optional<String> exitReason = Optional.empty();
        Optional<Long> silentSinceNanos = Optional.empty();
        long steadySinceNanos = now();
        OptionalLong unansweredNanos = OptionalLong.empty();
        OptionalLong leaderlessNanos = OptionalLong.empty();
        boolean responses;
    }

    /**
     * Creates an empty table.
     *
     * @param nanos a monotonic clock, in nanoseconds
     */
    public MemberReports(LongSupplier nanos) {
        this.nanos = nanos;
    }

    public synchronized void answered(NodeId member, MemberStatus.Response response) {
        Row row = row(member);
        if (!row.responses) {
            row.exitReason = Optional.empty();
        }
        row.responses = true;
        // Responses can arrive out of order.
        row.last = row.last
                .filter(last -> last.askedNanos() - response.askedNanos() > 0)
                .or(() -> Optional.of(response));
        if (response.report().isRunning() || row.silentSinceNanos.isEmpty()) {
            row.silentSinceNanos = Optional.of(response.answeredNanos());
        }
    }

    public synchronized void failed(NodeId member, long askedNanos) {
        Row row = row(member);
        row.responses = false;
        row.unansweredNanos = OptionalLong.of(askedNanos);
        row.steadySinceNanos = now();
        row.silentSinceNanos = Optional.of(row.silentSinceNanos.orElse(now()));
    }

    public synchronized void exits(NodeId member, String reason) {
        row(member).exitReason = Optional.of(reason);
    }

    /** Records a poll from a member that has no known leader. */
    public synchronized void askedWithoutLeader(NodeId member) {
        row(member).leaderlessNanos = OptionalLong.of(now());
    }

    /** Returns the exit reason or impairment that a member last reported, which may explain why it is unreachable. */
    public synchronized Optional<String> lastProblem(NodeId member) {
        Row row = row(member);
        return row.exitReason.or(() -> row.last.flatMap(last -> last.report().impairedBecause()));
    }

    /** Returns the current status of every member except this node. */
    public synchronized List<MemberStatus> snapshot(ClusterConfiguration members, NodeId self) {
        return members.all().stream()
                .filter(member -> !member.id().equals(self))
                .map(member -> status(member, members.isVoter(member.id())))
                .toList();
    }

    long now() {
        return nanos.getAsLong();
    }

    synchronized void keepOnly(ClusterConfiguration members) {
        rows.keySet().removeIf(id -> !members.has(id));
    }

    private MemberStatus status(Member member, boolean isVoter) {
        Row row = row(member.id());
        long now = now();
        return new MemberStatus(
                member,
                isVoter,
                now,
                row.last,
                row.unansweredNanos,
                row.steadySinceNanos,
                row.responses,
                row.silentSinceNanos.map(since -> Duration.ofNanos(now - since)),
                row.leaderlessNanos.stream().anyMatch(at -> now - at <= MemberStatus.RECENT.toNanos()));
    }

    private Row row(NodeId member) {
        return rows.computeIfAbsent(member, any -> new Row());
    }
}
