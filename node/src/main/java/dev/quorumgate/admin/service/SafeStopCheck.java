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
    private static final long PAUSE_MILLIS = 10;

    private final ClusterAdmin admin;

    /** The decision whether this node may stop, and the voter reports on which the decision is based. */
    record Result(Stop stop, PeerVoterStatus others) {}

    SafeStopCheck(ClusterAdmin admin) {
        this.admin = admin;
    }

    /**
     * Decides whether this node may stop, and grants the permission if so.
     *
     * @param others the other voters' recent status, checked first so that a node that cannot stop does not block other
     *     nodes by announcing its intent to stop
     */
    Result run(PeerVoterStatus others, SetDrainedRequest request, CallDeadline deadline) throws InterruptedException {
        if (others.needNoMajority() || (request.getAllowFullStop() && others.areAllLeaving())) {
            return grantUnchecked(Stop.SAFE, others);
        }
        if (others.mayBeMajority()) {
            // A restarted node may be ready before the leader reaches it, so require the peers to apply a new barrier
            // entry.
            Optional<Long> mark = mark(deadline);
            return mark.isPresent() ? claim(others, mark.get(), deadline) : new Result(Stop.COSTS_MAJORITY, others);
        }
        // A slow cluster may fail to confirm its leader in time, although it stores pushes.
        if (others.showWorkingCluster() || hasMajority(deadline)) {
            return new Result(Stop.COSTS_MAJORITY, others);
        }
        return request.getAcceptNoMajority()
                ? grantUnchecked(Stop.COSTS_NOTHING, others)
                : new Result(Stop.COSTS_NOTHING, others);
    }

    private Result claim(PeerVoterStatus before, long mark, CallDeadline deadline) throws InterruptedException {
        try (Claim claim = admin.stopPermission().claim()) {
            while (true) {
                PeerVoterStatus others = new PeerVoterStatus(
                        MemberPoll.ask(admin, mark, deadline.upTo(MemberPoll.TIME)), before.self(), before.isForced());
                if (others.areMajority(mark)) {
                    return grant(claim, Stop.SAFE, others);
                }
                if (!others.hasLaterClaim() || !others.mayBeMajority() || deadline.isOver()) {
                    return new Result(Stop.COSTS_MAJORITY, others);
                }
                TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
            }
        }
    }

    private Result grantUnchecked(Stop stop, PeerVoterStatus others) {
        try (Claim claim = admin.stopPermission().claim()) {
            return grant(claim, stop, others);
        }
    }

    private static Result grant(Claim claim, Stop stop, PeerVoterStatus others) {
        return new Result(claim.grant() ? stop : Stop.COSTS_MAJORITY, others);
    }

    private Optional<Long> mark(CallDeadline deadline) throws InterruptedException {
        try {
            return Optional.of(deadline.await(admin.mark(deadline.upTo(MemberPoll.TIME))));
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception e) {
            logger.debug("the cluster cannot accept writes", e);
            return Optional.empty();
        }
    }

    private boolean hasMajority(CallDeadline deadline) throws InterruptedException {
        try {
            admin.confirmedLeader(deadline.upTo(MemberPoll.TIME)).get();
            return true;
        } catch (ExecutionException e) {
            return false;
        }
    }
}
