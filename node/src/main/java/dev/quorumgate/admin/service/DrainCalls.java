package dev.quorumgate.admin.service;

import dev.quorumgate.admin.service.base.CallDeadline;
import dev.quorumgate.admin.service.base.Round;
import dev.quorumgate.cluster.model.ClusterAdmin;
import dev.quorumgate.cluster.model.ClusterView;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.cluster.model.RefusedException;
import dev.quorumgate.proto.admin.SetDrainedReply;
import dev.quorumgate.proto.admin.SetDrainedRequest;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Drains this node before a stop. */
final class DrainCalls {
    private static final long PAUSE_MILLIS = 50;

    private final ClusterAdmin admin;
    private final StopCheck stopCheck;

    DrainCalls(ClusterAdmin admin) {
        this.admin = admin;
        this.stopCheck = new StopCheck(admin);
    }

    /** Returns when another node leads, or when this one has to stay the leader. */
    SetDrainedReply set(SetDrainedRequest request, CallDeadline deadline) throws Exception {
        boolean isForced = request.getForceClusterId().equals(admin.clusterId());
        if (request.getDrained()) {
            ClusterView view = Round.ask(admin, deadline);
            boolean hasReadyOther = hasReadyOther(view);
            // A node that is to be stopped is drained at once, even if it has to wait: the other nodes then know about
            // it.
            boolean isLeaving =
                    request.getBeforeStop() && view.configuration().voters().size() > 1;
            if (!hasReadyOther && !isForced && !isLeaving) {
                throw new RefusedException(
                        admin.self().name()
                                + " is the last ready member that is not drained: clients could not use any node",
                        Optional.empty(),
                        "repair the other members first: quorumgate status",
                        true);
            }
            boolean before = admin.setDrained(true);
            while (hasReadyOther && leads() && !deadline.isOver()) {
                TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
            }
            SetDrainedReply.Builder reply = reply(before);
            if (request.getBeforeStop()) {
                stopCheck.run(reply, deadline);
            }
            return reply.build();
        }
        return reply(admin.setDrained(false)).build();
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

    private boolean hasReadyOther(ClusterView view) {
        return view.configuration().voters().stream()
                .filter(voter -> !voter.id().equals(admin.self().id()))
                .flatMap(voter -> view.of(voter.id()).stream())
                .anyMatch(NodeReport::isReady);
    }
}
