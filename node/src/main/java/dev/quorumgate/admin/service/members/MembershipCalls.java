package dev.quorumgate.admin.service.members;

import dev.quorumgate.admin.service.base.CallDeadline;
import dev.quorumgate.admin.service.base.Errors;
import dev.quorumgate.admin.service.base.Quorums;
import dev.quorumgate.cluster.model.ClusterAdmin;
import dev.quorumgate.cluster.model.Configuration;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.Membership;
import dev.quorumgate.cluster.model.QuorumChange;
import dev.quorumgate.cluster.model.RefusedException;
import dev.quorumgate.cluster.model.WaitingNode;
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

/** Adds, promotes and removes members. Runs on the leader. */
public final class MembershipCalls {
    private final ClusterAdmin admin;

    private final NewNodes newNodes;
    private final ChangeRun changes;
    private final ReplaceCall replacing;

    /** @param flags the flags of this node that a new node needs as well */
    public MembershipCalls(ClusterAdmin admin, Membership membership, List<String> flags, LongSupplier trashBytes) {
        this.admin = admin;
        this.newNodes = new NewNodes(
                membership, new StartCommand(admin.self(), flags), new HeapWarning(admin, trashBytes)::about);
        this.changes = new ChangeRun(membership);
        this.replacing = new ReplaceCall(admin, membership, newNodes);
    }

    public void add(AddMemberRequest request, CallDeadline deadline, FlowControlledStream<MemberProgress> out)
            throws Exception {
        MemberAddress wanted = request.getMember();
        NewNodes.check(wanted);
        Configuration before = admin.configuration();
        if (isMember(before, wanted, deadline, out)) {
            return;
        }
        ChangeGuard guard = ChangeGuard.of(admin, request.getForceClusterId(), deadline);
        Member placeholder = NewNodes.placeholder(wanted);
        guard.requireReachable(placeholder);
        guard.requireNonVotersToAnswer(placeholder);
        QuorumChange quorum =
                guard.judge("adding " + wanted.getName(), before, before.adding(placeholder), Optional.empty());
        out.send(newNodes.awaited(wanted, before.all(), quorum, request.getDryRun()));
        if (request.getDryRun()) {
            return;
        }
        WaitingNode waiting = newNodes.await(wanted, request.getWaitMillis(), deadline, before.all());
        if (waiting.previousId().isPresent()) {
            throw new RefusedException(
                    wanted.getName() + " was a member at another address, and is waiting to rejoin with its data",
                    Optional.empty(),
                    "quorumgate member replace " + waiting.previousId().get().name() + " " + waiting.node(),
                    false);
        }
        out.send(newNodes.awaited(wanted, before.all(), quorum, false));
        Configuration from = admin.configuration();
        if (isMember(from, wanted, deadline, out)) {
            return; // another operator has added it in the meantime
        }
        Configuration to = from.adding(waiting.node());
        long index = changes.run(from, to, "adding " + waiting.node(), waiting.node(), deadline, out);
        String note = newNodes.noteOnTheFirst(admin.clusterId(), to);
        out.send(Progress.done(
                waiting.node(), index, quorum, note.isEmpty() ? quorum.note().orElse("") : note));
    }

    public MembershipReply promote(PromoteMemberRequest request, CallDeadline deadline) throws Exception {
        Configuration from = admin.configuration();
        Member member = member(from, request.getName());
        if (from.isVoter(member.id())) {
            return reply(from.index()).setNothingToDo(true).build();
        }
        ChangeGuard guard = ChangeGuard.of(admin, request.getForceClusterId(), deadline);
        guard.requireCaughtUp(member);
        Configuration to = from.promoting(member);
        QuorumChange quorum = guard.judge("promoting " + member.name(), from, to, Optional.empty());
        return change(from, to, "promoting " + member.name(), quorum, request.getDryRun(), deadline);
    }

    public MembershipReply remove(RemoveMemberRequest request, CallDeadline deadline) throws Exception {
        Configuration from = admin.configuration();
        Member member = member(from, request.getName());
        ChangeGuard guard = ChangeGuard.of(admin, request.getForceClusterId(), deadline);
        Configuration to = from.without(member);
        QuorumChange quorum = guard.judge("removing " + member.name(), from, to, Optional.empty());
        if (!request.getDryRun()) {
            LeavingLeader.transferLeadership(admin, member, guard, deadline);
        }
        return change(from, to, "removing " + member.name(), quorum, request.getDryRun(), deadline);
    }

    public void replace(ReplaceMemberRequest request, CallDeadline deadline, FlowControlledStream<MemberProgress> out)
            throws Exception {
        replacing.replace(request, deadline, out);
    }

    private MembershipReply change(
            Configuration from,
            Configuration to,
            String why,
            QuorumChange quorum,
            boolean isDryRun,
            CallDeadline deadline)
            throws Exception {
        long index = isDryRun ? from.index() : deadline.await(changes.start(from, to, why, progress -> {}));
        return reply(index)
                .setQuorum(Quorums.message(quorum))
                .setNote(quorum.note().orElse(""))
                .build();
    }

    /**
     * Whether the wanted member already exists. If so, this sends that to the caller.
     *
     * @throws io.grpc.StatusRuntimeException if a member of this name has another address, or a new node waits to replace it
     */
    private boolean isMember(
            Configuration members,
            MemberAddress wanted,
            CallDeadline deadline,
            FlowControlledStream<MemberProgress> out)
            throws InterruptedException {
        Optional<Member> known = members.named(wanted.getName());
        if (known.isEmpty()) {
            return false;
        }
        if (!NewNodes.isAt(known.get(), wanted) || newNodes.find(wanted).isPresent()) {
            throw Status.ALREADY_EXISTS
                    .withDescription(wanted.getName() + " is a member at "
                            + known.get() + "; to replace it: quorumgate member replace "
                            + wanted.getName() + " "
                            + NewNodes.placeholder(wanted))
                    .asRuntimeException();
        }
        out.send(Progress.nothingToDo(known.get(), members, ChangeGuard.of(admin, "", deadline)));
        return true;
    }

    private static Member member(Configuration members, String name) {
        return members.named(name).orElseThrow(() -> Errors.noMember(members, name));
    }

    private static MembershipReply.Builder reply(long index) {
        return MembershipReply.newBuilder().setConfigurationIndex(index);
    }
}
