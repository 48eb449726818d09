package dev.quorumgate.cluster.leader;

import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.cluster.reports.ClusterPeers;
import dev.quorumgate.cluster.reports.MemberStatus;
import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.storage.directory.NodeId;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers leadership if this node is drained, if it could send only corrupt snapshots, or if another voter can reach
 * a member that this node cannot.
 */
final class LeaderHandover {
    private static final Logger logger = LoggerFactory.getLogger(LeaderHandover.class);

    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /**
     * The initial backoff after a failed leadership transfer. The backoff doubles after each failure, because a
     * transfer blocks all writes.
     */
    private static final Duration PAUSE = Duration.ofSeconds(2);

    private static final int DOUBLINGS_MAX = 5;

    /**
     * The minimum time as leader before a broken link causes a transfer. Prevents flapping if two nodes each reach a
     * member that the other cannot.
     */
    private static final Duration TENURE_MIN = Duration.ofSeconds(20);

    private final ClusterPeers peers;
    private final LongSupplier nanos;
    private final Executor thread;
    private boolean isUnderWay;
    private int failures;
    private long nextNanos;

    LeaderHandover(ClusterPeers peers, LongSupplier nanos, Executor thread) {
        this.peers = peers;
        this.nanos = nanos;
        this.thread = thread;
        this.nextNanos = nanos.getAsLong();
    }

    /** Transfers leadership to a ready voter if necessary. Without a candidate, this node remains the leader. */
    void check(boolean isDrained, boolean isCorrupt, List<MemberStatus> voters, LeaderTerm tenure) {
        if (isUnderWay || nextNanos - nanos.getAsLong() > 0) {
            return;
        }
        voters.stream()
                .filter(tenure::hears)
                .flatMap(voter -> voter.recent().stream())
                .filter(voter -> isDrained || !voter.has(Alarm.Kind.CORRUPT))
                .filter(voter ->
                        isDrained || isCorrupt || voters.stream().anyMatch(other -> bridges(voter, other, tenure)))
                .filter(voter -> voter.isReady() && voter.impairedBecause().isEmpty())
                .max(Comparator.comparing((NodeReport voter) -> !voter.has(Alarm.Kind.NOSPACE))
                        .thenComparing(voter -> !voter.has(Alarm.Kind.CORRUPT))
                        .thenComparing(NodeReport::appliedIndex))
                .ifPresent(next -> transferTo(next.self().id(), isDrained || isCorrupt));
    }

    /**
     * Returns whether the voter is in contact with a leaderless member that has no contact with this node. A member
     * that can reach this node, but cannot be reached, would not benefit from another leader.
     */
    private static boolean bridges(NodeReport voter, MemberStatus other, LeaderTerm tenure) {
        return other.nowNanos() - tenure.sinceNanos() > TENURE_MIN.toNanos()
                && voter.leaderless().contains(other.member().id())
                && !tenure.hears(other)
                && !other.isLeaderless();
    }

    private void transferTo(NodeId next, boolean isUnfit) {
        isUnderWay = true;
        String why = "transferring leadership" + (isUnfit ? "" : " to a node that reaches more members");
        Futures.whenDone(
                peers.transferLeadership(next, TIMEOUT),
                (done, failure) -> thread.execute(() -> {
                    isUnderWay = false;
                    failures = failure == null ? 0 : Math.min(failures + 1, DOUBLINGS_MAX);
                    nextNanos = nanos.getAsLong() + (failures == 0 ? 0 : PAUSE.toNanos() << (failures - 1));
                    logger.atInfo()
                            .addKeyValue("to", next.name())
                            .addKeyValue("result", failure == null ? "done" : Futures.cause(failure))
                            .log(why);
                }));
    }
}
