package dev.quorumgate.admin.service.members;

import dev.quorumgate.admin.service.base.CallDeadline;
import dev.quorumgate.admin.service.base.GrpcErrors;
import dev.quorumgate.admin.service.base.QuorumMessages;
import dev.quorumgate.cluster.model.ClusterAdmin;
import dev.quorumgate.cluster.model.ClusterConfiguration;
import dev.quorumgate.cluster.model.JoiningNode;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.Membership;
import dev.quorumgate.cluster.model.QuorumChange;
import dev.quorumgate.cluster.model.UnsafeOperationException;
import dev.quorumgate.common.grpc.FlowControlledStream;
import dev.quorumgate.proto.admin.AddMemberRequest;
import dev.quorumgate.proto.admin.MemberAddress;
import dev.quorumgate.proto.admin.MemberProgress;
import dev.quorumgate.proto.admin.MembershipReply;
import dev.quorumgate.proto.admin.PromoteMemberRequest;
import dev.quorumgate.proto.admin.RemoveMemberRequest;
import dev.quorumgate.proto.admin.ReplaceMemberRequest;
import io.grpc.Status;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/** Implements the admin RPCs that add, promote, remove and replace members. Runs on the leader. */
public final class MembershipCalls {
    private final ClusterAdmin admin;

    private final JoiningNodeFinder nodeFinder;
    private final MembershipChangeRunner changeRunner;
    private final OpennessCheck opennessCheck;
    private final ReplaceCall replaceCall;

    /**
     * Creates the membership RPC handlers.
     *
     * @param flags the local node's flags that a joining node also needs
     */
    public MembershipCalls(
            ClusterAdmin admin,
            Membership membership,
            List<String> flags,
            LongSupplier trashBytes,
            OpennessCheck.AuthenticationSource authentication) {
        this.admin = admin;
        this.nodeFinder = new JoiningNodeFinder(
                membership, new JoinCommandLine(admin.self(), flags), new HeapWarning(admin, trashBytes)::checkNode);
        this.changeRunner = new MembershipChangeRunner(membership);
        this.opennessCheck = new OpennessCheck(admin, authentication);
        this.replaceCall = new ReplaceCall(admin, membership, nodeFinder, opennessCheck);
    }

    public void add(AddMemberRequest request, CallDeadline deadline, FlowControlledStream<MemberProgress> out)
            throws Exception {
        MemberAddress requested = request.getMember();
        JoiningNodeFinder.validateAddress(requested);
        ClusterConfiguration before = admin.configuration();
        if (respondIfAlreadyMember(before, requested, deadline, out)) {
            return;
        }
        MembershipSafetyCheck safetyCheck = MembershipSafetyCheck.of(admin, request.getForceClusterId(), deadline);
        Member placeholder = JoiningNodeFinder.placeholderMember(requested);
        safetyCheck.requireVotersReachableFrom(placeholder);
        safetyCheck.requireResponsiveNonVoters(placeholder);
        QuorumChange quorum = safetyCheck.evaluateChange(
                "adding " + requested.getName(), before, before.withNonVoter(placeholder), Optional.empty());
        out.send(nodeFinder.buildWaitingProgress(requested, before.allMembers(), quorum, request.getDryRun()));
        if (request.getDryRun()) {
            opennessCheck.previewIfWaiting(nodeFinder.find(requested), deadline);
            return;
        }
        JoiningNode joiningNode =
                nodeFinder.awaitNode(requested, request.getWaitMillis(), deadline, before.allMembers());
        if (joiningNode.previousId().isPresent()) {
            throw new UnsafeOperationException(
                    requested.getName() + " was a member at another address, and is waiting to rejoin with its data",
                    Optional.empty(),
                    "quorumgate member replace "
                            + joiningNode.previousId().get().name() + " " + joiningNode.node(),
                    false);
        }
        opennessCheck.requireNoMoreOpen(joiningNode.node(), deadline);
        out.send(nodeFinder.buildWaitingProgress(requested, before.allMembers(), quorum, false));
        ClusterConfiguration from = admin.configuration();
        if (respondIfAlreadyMember(from, requested, deadline, out)) {
            return; // another operator added the node in the meantime
        }
        ClusterConfiguration to = from.withNonVoter(joiningNode.node());
        long index = changeRunner.run(from, to, "adding " + joiningNode.node(), joiningNode.node(), deadline, out);
        String note = nodeFinder.firstNodeJoinAdvice(admin.clusterId(), to);
        out.send(ProgressMessages.buildCompleted(
                joiningNode.node(),
                index,
                quorum,
                note.isEmpty() ? quorum.voterCountHint().orElse("") : note));
    }

    public MembershipReply promote(PromoteMemberRequest request, CallDeadline deadline) throws Exception {
        ClusterConfiguration from = admin.configuration();
        Member member = requireMember(from, request.getName());
        if (from.isVoter(member.id())) {
            return newReplyBuilder(from.index()).setNothingToDo(true).build();
        }
        MembershipSafetyCheck safetyCheck = MembershipSafetyCheck.of(admin, request.getForceClusterId(), deadline);
        safetyCheck.requireCaughtUp(member);
        ClusterConfiguration to = from.withMemberPromoted(member);
        QuorumChange quorum = safetyCheck.evaluateChange("promoting " + member.name(), from, to, Optional.empty());
        return changeConfiguration(from, to, "promoting " + member.name(), quorum, request.getDryRun(), deadline);
    }

    public MembershipReply remove(RemoveMemberRequest request, CallDeadline deadline) throws Exception {
        ClusterConfiguration from = admin.configuration();
        Member member = requireMember(from, request.getName());
        MembershipSafetyCheck safetyCheck = MembershipSafetyCheck.of(admin, request.getForceClusterId(), deadline);
        ClusterConfiguration to = from.withoutMember(member);
        QuorumChange quorum = safetyCheck.evaluateChange("removing " + member.name(), from, to, Optional.empty());
        if (!request.getDryRun()) {
            LeaderRemoval.transferLeadership(admin, member, safetyCheck, deadline);
        }
        return changeConfiguration(from, to, "removing " + member.name(), quorum, request.getDryRun(), deadline);
    }

    public void replace(ReplaceMemberRequest request, CallDeadline deadline, FlowControlledStream<MemberProgress> out)
            throws Exception {
        replaceCall.replace(request, deadline, out);
    }

    private MembershipReply changeConfiguration(
            ClusterConfiguration from,
            ClusterConfiguration to,
            String description,
            QuorumChange quorum,
            boolean isDryRun,
            CallDeadline deadline)
            throws Exception {
        long index =
                isDryRun ? from.index() : deadline.await(changeRunner.start(from, to, description, progress -> {}));
        return newReplyBuilder(index)
                .setQuorum(QuorumMessages.toProto(quorum))
                .setNote(quorum.voterCountHint().orElse(""))
                .build();
    }

    /**
     * Sends a "nothing to do" response and returns true if the requested node is already a member.
     *
     * @throws io.grpc.StatusRuntimeException if the member with the requested name has different addresses, or a
     *     joining node is waiting to replace it
     */
    private boolean respondIfAlreadyMember(
            ClusterConfiguration members,
            MemberAddress requested,
            CallDeadline deadline,
            FlowControlledStream<MemberProgress> out)
            throws InterruptedException {
        Optional<Member> existing = members.findByName(requested.getName());
        if (existing.isEmpty()) {
            return false;
        }
        if (!JoiningNodeFinder.hasNameAndAddresses(existing.get(), requested)
                || nodeFinder.find(requested).isPresent()) {
            throw Status.ALREADY_EXISTS
                    .withDescription(requested.getName() + " is a member at "
                            + existing.get() + "; to replace it: quorumgate member replace "
                            + requested.getName() + " "
                            + JoiningNodeFinder.placeholderMember(requested))
                    .asRuntimeException();
        }
        out.send(ProgressMessages.buildNothingToDo(
                existing.get(), members, MembershipSafetyCheck.of(admin, "", deadline)));
        return true;
    }

    private static Member requireMember(ClusterConfiguration members, String name) {
        return members.findByName(name).orElseThrow(() -> GrpcErrors.memberNotFound(members, name));
    }

    private static MembershipReply.Builder newReplyBuilder(long index) {
        return MembershipReply.newBuilder().setConfigurationIndex(index);
    }
}
