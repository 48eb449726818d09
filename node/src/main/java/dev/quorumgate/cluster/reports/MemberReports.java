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
 * The table of the other members. A row lasts as long as its membership, and each reader decides which age of a report it accepts.
 * Thread-safe. It must not call Ratis, because the health watch needs its lock while the disk hangs.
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

    /** @param nanos a monotonic clock */
    public MemberReports(LongSupplier nanos) {
        this.nanos = nanos;
    }

    public synchronized void answered(NodeId member, MemberStatus.Response response) {
        Row row = row(member);
        if (!row.responses) {
            row.exitReason = Optional.empty();
        }
        row.responses = true;
        // Responses can overtake each other.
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

    /** Records a request from a member that knows no leader. */
    public synchronized void askedWithoutLeader(NodeId member) {
        row(member).leaderlessNanos = OptionalLong.of(now());
    }

    /** Returns the last problem that a member has reported, for the time in which it is silent. */
    public synchronized Optional<String> lastProblem(NodeId member) {
        Row row = row(member);
        return row.exitReason.or(() -> row.last.flatMap(last -> last.report().impairedBecause()));
    }

    /** Returns a row for each member except this node. */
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
