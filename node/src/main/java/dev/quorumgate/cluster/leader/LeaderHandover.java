package dev.quorumgate.cluster.leader;

import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.cluster.model.ClusterView;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.cluster.model.SuccessorRanking;
import dev.quorumgate.cluster.reports.ClusterPeers;
import dev.quorumgate.cluster.reports.LocalState;
import dev.quorumgate.cluster.reports.MemberStatus;
import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.storage.directory.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers leadership if this node is drained or diverged, if it cannot repair its snapshot, or if another voter can
 * reach a member that this node cannot.
 *
 * <p>The successor is the first voter of the {@link SuccessorRanking} that replicates and is ready. A voter whose link
 * to the leader is down cannot serve scrapes, so leadership moves after 3 s.
 */
final class LeaderHandover {
    private static final Logger logger = LoggerFactory.getLogger(LeaderHandover.class);

    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /**
     * The initial backoff after a failed leadership transfer. The backoff doubles after each failure, because a
     * transfer blocks all writes.
     */
    private static final Duration INITIAL_BACKOFF = Duration.ofSeconds(2);

    private static final int DOUBLINGS_MAX = 5;

    /**
     * The minimum time as leader before a broken link causes a transfer. Prevents flapping if two nodes each reach a
     * member that the other cannot.
     */
    private static final Duration TIME_AS_LEADER_MIN = Duration.ofSeconds(20);

    private final ClusterPeers peers;
    private final LongSupplier nanoTime;
    private final Executor thread;
    private boolean isInProgress;
    private int failures;
    private long nextAttemptNanos;

    LeaderHandover(ClusterPeers peers, LongSupplier nanoTime, Executor thread) {
        this.peers = peers;
        this.nanoTime = nanoTime;
        this.thread = thread;
        this.nextAttemptNanos = nanoTime.getAsLong();
    }

    /** Transfers leadership to a ready voter if necessary. Without a candidate, this node remains the leader. */
    void transferIfNeeded(LocalState local, boolean isCorrupt, List<MemberStatus> voters, LeaderTerm leaderTerm) {
        if (isInProgress || nextAttemptNanos - nanoTime.getAsLong() > 0) {
            return;
        }
        boolean isOutOfService = local.isDrained() || local.isDiverged();
        ClusterView view = ClusterView.of(
                local.members(),
                voters.stream().filter(leaderTerm::hasRecentReport).flatMap(voter -> voter.recentReport().stream()));
        SuccessorRanking.rank(view, local.self(), local.followers()).stream()
                .filter(view::isReplicating)
                .flatMap(id -> view.reportOf(id).stream())
                .filter(voter -> isOutOfService || !voter.hasAlarm(Alarm.Kind.CORRUPT))
                .filter(voter -> isOutOfService
                        || isCorrupt
                        || voters.stream().anyMatch(other -> canReachPartitionedMember(voter, other, leaderTerm)))
                // A drain must not cut off a member that this node reaches. A shutdown transfers leadership anyway.
                .filter(voter -> !local.isDrained()
                        || local.isDiverged()
                        || view.connectivity().linksFrom(voter.self().id()).isEmpty())
                .filter(voter -> voter.isReady() && voter.impairmentReason().isEmpty())
                .findFirst()
                .ifPresent(successor -> transferTo(successor.self().id(), isOutOfService || isCorrupt));
    }

    /**
     * Returns whether the voter is in contact with a leaderless member that has no contact with this node. A member
     * that can reach this node, but cannot be reached, would not benefit from another leader.
     */
    private static boolean canReachPartitionedMember(NodeReport voter, MemberStatus other, LeaderTerm leaderTerm) {
        return other.nowNanos() - leaderTerm.sinceNanos() > TIME_AS_LEADER_MIN.toNanos()
                && voter.leaderlessMembers().contains(other.member().id())
                && !leaderTerm.hasRecentReport(other)
                && !other.isLeaderless();
    }

    private void transferTo(NodeId successor, boolean isUnfit) {
        isInProgress = true;
        String message = "transferring leadership" + (isUnfit ? "" : " to a node that reaches more members");
        Futures.whenDone(
                peers.transferLeadership(successor, TIMEOUT),
                (ignored, failure) -> thread.execute(() -> {
                    isInProgress = false;
                    failures = failure == null ? 0 : Math.min(failures + 1, DOUBLINGS_MAX);
                    nextAttemptNanos =
                            nanoTime.getAsLong() + (failures == 0 ? 0 : INITIAL_BACKOFF.toNanos() << (failures - 1));
                    logger.atInfo()
                            .addKeyValue("to", successor.name())
                            .addKeyValue("result", failure == null ? "done" : Futures.unwrap(failure))
                            .log(message);
                }));
    }
}
