package dev.quorumgate.admin.service;

import dev.quorumgate.admin.service.base.CallDeadline;
import dev.quorumgate.admin.service.base.MemberPoll;
import dev.quorumgate.cluster.model.ClusterAdmin;
import dev.quorumgate.cluster.model.StopPermission.Claim;
import dev.quorumgate.proto.admin.SetDrainedReply.Stop;
import dev.quorumgate.proto.admin.SetDrainedRequest;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether this node may stop without causing a loss of quorum.
 *
 * <p>The node first publishes a stop claim (its intent to stop) in its status report, and then reads the other voters'
 * reports. If two nodes do this concurrently, at least one sees the other's claim. If both do, the node whose name
 * sorts later has lower priority, and withdraws its claim.
 */
final class SafeStopCheck {
    private static final Logger logger = LoggerFactory.getLogger(SafeStopCheck.class);
    private static final long POLL_INTERVAL_MILLIS = 10;

    private final ClusterAdmin admin;

    /** The decision whether this node may stop, and the voter reports on which the decision is based. */
    record Result(Stop stop, PeerVoterStatus peers) {}

    SafeStopCheck(ClusterAdmin admin) {
        this.admin = admin;
    }

    /**
     * Decides whether this node may stop, and grants the permission if so.
     *
     * @param peers the other voters' recent status, checked first so that a node that cannot stop does not block other
     *     nodes by announcing its intent to stop
     */
    Result run(PeerVoterStatus peers, SetDrainedRequest request, CallDeadline deadline) throws InterruptedException {
        if (peers.canSkipQuorumCheck() || (request.getAllowFullStop() && peers.areAllStopping())) {
            return grantWithoutQuorumCheck(Stop.SAFE, peers);
        }
        if (peers.canKeepQuorum()) {
            // A restarted node may be ready before the leader reaches it, so require the peers to apply a new barrier
            // entry.
            Optional<Long> barrierIndex = tryAppendBarrier(deadline);
            return barrierIndex.isPresent()
                    ? tryAcquireStopPermission(peers, barrierIndex.get(), deadline)
                    : new Result(Stop.COSTS_MAJORITY, peers);
        }
        // A slow cluster may fail to confirm its leader in time, although it stores pushes.
        if (peers.hasLeaderAndQuorum() || hasConfirmedLeader(deadline)) {
            return new Result(Stop.COSTS_MAJORITY, peers);
        }
        return request.getAcceptNoMajority()
                ? grantWithoutQuorumCheck(Stop.COSTS_NOTHING, peers)
                : new Result(Stop.COSTS_NOTHING, peers);
    }

    private Result tryAcquireStopPermission(PeerVoterStatus initialStatus, long barrierIndex, CallDeadline deadline)
            throws InterruptedException {
        try (Claim claim = admin.stopPermission().claim()) {
            while (true) {
                PeerVoterStatus peers = new PeerVoterStatus(
                        MemberPoll.collectReports(admin, barrierIndex, deadline.remainingAtMost(MemberPoll.TIMEOUT)),
                        initialStatus.self(),
                        initialStatus.isForced());
                if (peers.hasCaughtUpQuorum(barrierIndex)) {
                    return grantStopPermission(claim, Stop.SAFE, peers);
                }
                if (!peers.hasLowerPriorityStopClaim() || !peers.canKeepQuorum() || deadline.isExpired()) {
                    return new Result(Stop.COSTS_MAJORITY, peers);
                }
                TimeUnit.MILLISECONDS.sleep(POLL_INTERVAL_MILLIS);
            }
        }
    }

    private Result grantWithoutQuorumCheck(Stop stop, PeerVoterStatus peers) {
        try (Claim claim = admin.stopPermission().claim()) {
            return grantStopPermission(claim, stop, peers);
        }
    }

    private static Result grantStopPermission(Claim claim, Stop stop, PeerVoterStatus peers) {
        return new Result(claim.grant() ? stop : Stop.COSTS_MAJORITY, peers);
    }

    private Optional<Long> tryAppendBarrier(CallDeadline deadline) throws InterruptedException {
        try {
            return Optional.of(deadline.await(admin.appendBarrier(deadline.remainingAtMost(MemberPoll.TIMEOUT))));
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception e) {
            logger.debug("the cluster cannot accept writes", e);
            return Optional.empty();
        }
    }

    private boolean hasConfirmedLeader(CallDeadline deadline) throws InterruptedException {
        try {
            admin.findConfirmedLeader(deadline.remainingAtMost(MemberPoll.TIMEOUT))
                    .get();
            return true;
        } catch (ExecutionException e) {
            return false;
        }
    }
}
