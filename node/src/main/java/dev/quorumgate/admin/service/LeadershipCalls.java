package dev.quorumgate.admin.service;

import dev.quorumgate.admin.service.base.CallDeadline;
import dev.quorumgate.admin.service.base.CallForwarder;
import dev.quorumgate.admin.service.base.MemberPoll;
import dev.quorumgate.cluster.model.ClusterAdmin;
import dev.quorumgate.cluster.model.ClusterView;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.cluster.model.RefusedException;
import dev.quorumgate.proto.admin.TransferLeadershipReply;
import dev.quorumgate.proto.admin.TransferLeadershipRequest;
import dev.quorumgate.storage.directory.NodeId;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Handles the RPC that transfers leadership. Runs on the leader. */
final class LeadershipCalls {
    private final ClusterAdmin admin;
    private final CallForwarder forwarding;

    LeadershipCalls(ClusterAdmin admin, CallForwarder forwarding) {
        this.admin = admin;
        this.forwarding = forwarding;
    }

    TransferLeadershipReply transfer(TransferLeadershipRequest request, CallDeadline deadline) throws Exception {
        long begun = System.nanoTime();
        Member leader;
        if (request.getTo().equals(admin.self().name())) {
            leader = admin.self();
        } else {
            ClusterView view = MemberPoll.ask(admin, deadline);
            requireOthers(view);
            if (request.getStepDown()) {
                leader = deadline.await(admin.stepDown(deadline.left()));
            } else {
                NodeId to = request.getTo().isEmpty()
                        ? nextLeader(view, admin.self().id())
                        : nextLeader(forwarding.member(request.getTo()), view);
                leader = deadline.await(admin.transferLeadership(to, deadline.left()));
            }
        }
        return TransferLeadershipReply.newBuilder()
                .setLeader(leader.name())
                .setLeaderBefore(admin.self().name())
                .setTerm(admin.report().term())
                .setMillis(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun))
                .build();
    }

    private static void requireOthers(ClusterView view) throws RefusedException {
        if (view.configuration().voters().size() == 1) {
            throw new RefusedException(
                    "there is no other voter that could become leader",
                    Optional.empty(),
                    "add another member first",
                    false);
        }
        if (view.safety().tolerance() < 0) {
            throw new RefusedException(
                    "only " + view.safety().healthy() + " of " + view.safety().voters()
                            + " voters are healthy, so another leader might not be elected",
                    Optional.empty(),
                    "repair the other members first: quorumgate status",
                    false);
        }
    }

    private static NodeId nextLeader(ClusterView view, NodeId leader) throws RefusedException {
        return view.candidates(leader).stream()
                .findFirst()
                .orElseThrow(() -> new RefusedException(
                        "no other voter is healthy and not drained",
                        Optional.empty(),
                        "repair the other members first: quorumgate status",
                        false));
    }

    private static NodeId nextLeader(Member to, ClusterView view) throws RefusedException {
        if (!view.configuration().isVoter(to.id())) {
            throw refused(to, "it is a non-voter", "quorumgate member promote " + to.name());
        }
        if (!view.isHealthy(to.id())) {
            throw refused(
                    to,
                    Optional.ofNullable(view.silent().get(to.id())).orElse("it is far behind, or its disk is full"),
                    "choose another member, or omit the name to use the most up-to-date member");
        }
        if (view.of(to.id()).filter(NodeReport::drained).isPresent()) {
            throw refused(to, "it is drained", "quorumgate undrain " + to.name());
        }
        return to.id();
    }

    private static RefusedException refused(Member to, String why, String instead) {
        return new RefusedException(to.name() + " cannot become leader: " + why, Optional.empty(), instead, false);
    }
}
