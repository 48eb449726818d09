package dev.quorumgate.admin.service;

import dev.quorumgate.admin.service.base.CallDeadline;
import dev.quorumgate.admin.service.base.CallForwarder;
import dev.quorumgate.admin.service.base.MemberPoll;
import dev.quorumgate.cluster.model.ClusterAdmin;
import dev.quorumgate.cluster.model.ClusterView;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.cluster.model.QuorumSafety;
import dev.quorumgate.cluster.model.UnsafeOperationException;
import dev.quorumgate.proto.admin.TransferLeadershipReply;
import dev.quorumgate.proto.admin.TransferLeadershipRequest;
import dev.quorumgate.storage.directory.NodeId;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Handles the RPC that transfers leadership. Runs on the leader. */
final class LeadershipCalls {
    private final ClusterAdmin admin;
    private final CallForwarder forwarder;

    LeadershipCalls(ClusterAdmin admin, CallForwarder forwarder) {
        this.admin = admin;
        this.forwarder = forwarder;
    }

    TransferLeadershipReply transfer(TransferLeadershipRequest request, CallDeadline deadline) throws Exception {
        long startNanos = System.nanoTime();
        Member leader;
        if (request.getTo().equals(admin.self().name())) {
            leader = admin.self();
        } else {
            ClusterView view = MemberPoll.collectReports(admin, deadline);
            requireElectionPossible(view);
            if (request.getStepDown()) {
                leader = deadline.await(admin.stepDown(deadline.remaining()));
            } else {
                NodeId target = request.getTo().isEmpty()
                        ? chooseNextLeader(view, admin.self().id())
                        : requireEligibleLeader(forwarder.requireMember(request.getTo()), view);
                leader = deadline.await(admin.transferLeadership(target, deadline.remaining()));
            }
        }
        return TransferLeadershipReply.newBuilder()
                .setLeader(leader.name())
                .setLeaderBefore(admin.self().name())
                .setTerm(admin.localReport().term())
                .setMillis(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos))
                .build();
    }

    private static void requireElectionPossible(ClusterView view) throws UnsafeOperationException {
        if (view.configuration().voters().size() == 1) {
            throw new UnsafeOperationException(
                    "there is no other voter that could become leader",
                    Optional.empty(),
                    "add another member first",
                    false);
        }
        QuorumSafety safety = view.quorumSafety();
        if (safety.tolerance() < 0) {
            throw new UnsafeOperationException(
                    "only " + safety.healthy() + " of "
                            + safety.voters()
                            + " voters are healthy, so another leader might not be elected",
                    Optional.empty(),
                    "repair the other members first: quorumgate status",
                    false);
        }
    }

    private static NodeId chooseNextLeader(ClusterView view, NodeId leader) throws UnsafeOperationException {
        return view.leaderCandidates(leader).stream()
                .findFirst()
                .orElseThrow(() -> new UnsafeOperationException(
                        "no other voter is healthy and not drained",
                        Optional.empty(),
                        "repair the other members first: quorumgate status",
                        false));
    }

    private static NodeId requireEligibleLeader(Member target, ClusterView view) throws UnsafeOperationException {
        if (!view.configuration().isVoter(target.id())) {
            throw ineligibleLeaderError(target, "it is a non-voter", "quorumgate member promote " + target.name());
        }
        if (!view.isHealthy(target.id())) {
            throw ineligibleLeaderError(
                    target,
                    Optional.ofNullable(view.unreachable().get(target.id()))
                            .or(() -> view.findReplicationProblem(target.id()))
                            .orElse("it is degraded or diverged, or its disk is full"),
                    "choose another member, or omit the name to use the most up-to-date member");
        }
        if (view.reportOf(target.id()).filter(NodeReport::isDrained).isPresent()) {
            throw ineligibleLeaderError(target, "it is drained", "quorumgate undrain " + target.name());
        }
        return target.id();
    }

    private static UnsafeOperationException ineligibleLeaderError(Member target, String reason, String remedy) {
        return new UnsafeOperationException(
                target.name() + " cannot become leader: " + reason, Optional.empty(), remedy, false);
    }
}
