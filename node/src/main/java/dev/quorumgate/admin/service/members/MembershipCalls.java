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
import dev.quorumgate.cluster.model.RefusedException;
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

    private final JoiningNodeFinder newNodes;
    private final MembershipChangeRunner changes;
    private final ReplaceCall replacing;

    /**
     * Creates the membership RPC handlers.
     *
     * @param flags the local node's flags that a joining node also needs
     */
    public MembershipCalls(ClusterAdmin admin, Membership membership, List<String> flags, LongSupplier trashBytes) {
        this.admin = admin;
        this.newNodes = new JoiningNodeFinder(
                membership, new JoinCommandLine(admin.self(), flags), new HeapWarning(admin, trashBytes)::about);
        this.changes = new MembershipChangeRunner(membership);
        this.replacing = new ReplaceCall(admin, membership, newNodes);
    }

    public void add(AddMemberRequest request, CallDeadline deadline, FlowControlledStream<MemberProgress> out)
            throws Exception {
        MemberAddress wanted = request.getMember();
        JoiningNodeFinder.check(wanted);
        ClusterConfiguration before = admin.configuration();
        if (isMember(before, wanted, deadline, out)) {
            return;
        }
        MembershipSafetyCheck guard = MembershipSafetyCheck.of(admin, request.getForceClusterId(), deadline);
        Member placeholder = JoiningNodeFinder.placeholder(wanted);
        guard.requireReachable(placeholder);
        guard.requireNonVotersToAnswer(placeholder);
        QuorumChange quorum =
                guard.judge("adding " + wanted.getName(), before, before.adding(placeholder), Optional.empty());
        out.send(newNodes.awaited(wanted, before.all(), quorum, request.getDryRun()));
        if (request.getDryRun()) {
            return;
        }
        JoiningNode waiting = newNodes.await(wanted, request.getWaitMillis(), deadline, before.all());
        if (waiting.previousId().isPresent()) {
            throw new RefusedException(
                    wanted.getName() + " was a member at another address, and is waiting to rejoin with its data",
                    Optional.empty(),
                    "quorumgate member replace " + waiting.previousId().get().name() + " " + waiting.node(),
                    false);
        }
        out.send(newNodes.awaited(wanted, before.all(), quorum, false));
        ClusterConfiguration from = admin.configuration();
        if (isMember(from, wanted, deadline, out)) {
            return; // another operator added the node in the meantime
        }
        ClusterConfiguration to = from.adding(waiting.node());
        long index = changes.run(from, to, "adding " + waiting.node(), waiting.node(), deadline, out);
        String note = newNodes.noteOnTheFirst(admin.clusterId(), to);
        out.send(ProgressMessages.done(
                waiting.node(), index, quorum, note.isEmpty() ? quorum.note().orElse("") : note));
    }

    public MembershipReply promote(PromoteMemberRequest request, CallDeadline deadline) throws Exception {
        ClusterConfiguration from = admin.configuration();
        Member member = member(from, request.getName());
        if (from.isVoter(member.id())) {
            return reply(from.index()).setNothingToDo(true).build();
        }
        MembershipSafetyCheck guard = MembershipSafetyCheck.of(admin, request.getForceClusterId(), deadline);
        guard.requireCaughtUp(member);
        ClusterConfiguration to = from.promoting(member);
        QuorumChange quorum = guard.judge("promoting " + member.name(), from, to, Optional.empty());
        return change(from, to, "promoting " + member.name(), quorum, request.getDryRun(), deadline);
    }

    public MembershipReply remove(RemoveMemberRequest request, CallDeadline deadline) throws Exception {
        ClusterConfiguration from = admin.configuration();
        Member member = member(from, request.getName());
        MembershipSafetyCheck guard = MembershipSafetyCheck.of(admin, request.getForceClusterId(), deadline);
        ClusterConfiguration to = from.without(member);
        QuorumChange quorum = guard.judge("removing " + member.name(), from, to, Optional.empty());
        if (!request.getDryRun()) {
            LeaderRemoval.transferLeadership(admin, member, guard, deadline);
        }
        return change(from, to, "removing " + member.name(), quorum, request.getDryRun(), deadline);
    }

    public void replace(ReplaceMemberRequest request, CallDeadline deadline, FlowControlledStream<MemberProgress> out)
            throws Exception {
        replacing.replace(request, deadline, out);
    }

    private MembershipReply change(
            ClusterConfiguration from,
            ClusterConfiguration to,
            String why,
            QuorumChange quorum,
            boolean isDryRun,
            CallDeadline deadline)
            throws Exception {
        long index = isDryRun ? from.index() : deadline.await(changes.start(from, to, why, progress -> {}));
        return reply(index)
                .setQuorum(QuorumMessages.message(quorum))
                .setNote(quorum.note().orElse(""))
                .build();
    }

    /**
     * Sends a "nothing to do" response and returns true if the requested node is already a member.
     *
     * @throws io.grpc.StatusRuntimeException if the member with the requested name has different addresses, or a
     *     joining node is waiting to replace it
     */
    private boolean isMember(
            ClusterConfiguration members,
            MemberAddress wanted,
            CallDeadline deadline,
            FlowControlledStream<MemberProgress> out)
            throws InterruptedException {
        Optional<Member> known = members.named(wanted.getName());
        if (known.isEmpty()) {
            return false;
        }
        if (!JoiningNodeFinder.isAt(known.get(), wanted)
                || newNodes.find(wanted).isPresent()) {
            throw Status.ALREADY_EXISTS
                    .withDescription(wanted.getName() + " is a member at "
                            + known.get() + "; to replace it: quorumgate member replace "
                            + wanted.getName() + " "
                            + JoiningNodeFinder.placeholder(wanted))
                    .asRuntimeException();
        }
        out.send(ProgressMessages.nothingToDo(known.get(), members, MembershipSafetyCheck.of(admin, "", deadline)));
        return true;
    }

    private static Member member(ClusterConfiguration members, String name) {
        return members.named(name).orElseThrow(() -> GrpcErrors.noMember(members, name));
    }

    private static MembershipReply.Builder reply(long index) {
        return MembershipReply.newBuilder().setConfigurationIndex(index);
    }
}
