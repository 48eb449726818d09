package dev.quorumgate.admin.service;

import dev.quorumgate.admin.service.base.CallDeadline;
import dev.quorumgate.admin.service.base.MemberPoll;
import dev.quorumgate.cluster.model.ClusterAdmin;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.RefusedException;
import dev.quorumgate.cluster.model.StopPermission;
import dev.quorumgate.proto.admin.NodeReport.StopState;
import dev.quorumgate.proto.admin.SetDrainedReply;
import dev.quorumgate.proto.admin.SetDrainedReply.Stop;
import dev.quorumgate.proto.admin.SetDrainedRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Handles the RPC that drains or undrains this node, and that requests permission to stop the node. */
final class DrainCalls {
    private static final Logger logger = LoggerFactory.getLogger(DrainCalls.class);
    private static final long PAUSE_MILLIS = 50;

    /**
     * How long a stop request stays queued. A client that has not polled within this time is assumed to have stopped
     * waiting.
     */
    private static final long QUEUED_MILLIS_MAX = 10_000;

    private final ClusterAdmin admin;
    private final SafeStopCheck stopCheck;
    private volatile List<String> loggedAway = List.of();

    DrainCalls(ClusterAdmin admin) {
        this.admin = admin;
        this.stopCheck = new SafeStopCheck(admin);
    }

    /**
     * Drains or undrains this node. A draining leader waits for another node to take over, unless no other voter is
     * ready or the deadline passes.
     */
    SetDrainedReply set(SetDrainedRequest request, CallDeadline deadline) throws Exception {
        if (!request.getDrained()) {
            admin.stopPermission().revoke();
            return reply(admin.setDrained(false)).build();
        }
        PeerVoterStatus others = new PeerVoterStatus(
                MemberPoll.ask(admin, deadline),
                admin.self(),
                request.getForceClusterId().equals(admin.clusterId()));
        boolean isLeaving = request.getBeforeStop()
                && others.view().configuration().voters().size() > 1;
        if (!others.hasReady() && !others.isForced() && !isLeaving) {
            throw new RefusedException(
                    admin.self().name()
                            + " is the last ready member that is not drained: clients could not use any node",
                    Optional.empty(),
                    "repair the other members first: quorumgate status",
                    true);
        }
        return request.getBeforeStop()
                ? beforeStop(request, others, deadline)
                : reply(drain(others, deadline.left())).build();
    }

    private SetDrainedReply beforeStop(SetDrainedRequest request, PeerVoterStatus others, CallDeadline deadline)
            throws InterruptedException {
        StopPermission permission = admin.stopPermission();
        long waitMillis = request.hasWaitMillis() ? Math.max(0, request.getWaitMillis()) : QUEUED_MILLIS_MAX;
        permission.queueFor(Duration.ofMillis(Math.min(waitMillis, QUEUED_MILLIS_MAX)));
        if (others.olderVersionGoesFirst() && permission.state() != StopState.PERMITTED) {
            return answer(admin.setDrained(false), new SafeStopCheck.Result(Stop.COSTS_MAJORITY, others));
        }
        // Reserve half of the time for the stop check, which would find no quorum if no time were left.
        boolean before = drain(others, deadline.left().dividedBy(2));
        return answer(before, stopCheck.run(others, request, deadline));
    }

    /** Drains this node, and waits for leadership to move away. Returns whether the node was already drained. */
    private boolean drain(PeerVoterStatus others, Duration time) throws InterruptedException {
        long end = System.nanoTime() + time.toNanos();
        boolean before = admin.setDrained(true);
        while (others.hasReady() && leads() && end - System.nanoTime() > 0) {
            TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
        }
        return before;
    }

    private SetDrainedReply answer(boolean before, SafeStopCheck.Result result) {
        List<String> away = result.others().unreadyNames();
        List<String> stopping = result.others().stoppingNames();
        boolean waits = result.stop() == Stop.COSTS_MAJORITY;
        if (waits && !away.equals(loggedAway)) {
            logger.atInfo()
                    .addKeyValue("away", String.join(",", away))
                    .addKeyValue("may_stop", String.join(",", stopping))
                    .log("this node is delaying its shutdown: the other nodes have no quorum without it");
        }
        loggedAway = waits ? away : List.of();
        return reply(before)
                .setStop(result.stop())
                .addAllAway(away)
                .addAllStopping(stopping)
                .build();
    }

    private SetDrainedReply.Builder reply(boolean before) {
        return SetDrainedReply.newBuilder()
                .setWasDrained(before)
                .setLeader(admin.leader().map(Member::name).orElse(""));
    }

    private boolean leads() {
        return admin.leader()
                .filter(leader -> leader.id().equals(admin.self().id()))
                .isPresent();
    }
}
