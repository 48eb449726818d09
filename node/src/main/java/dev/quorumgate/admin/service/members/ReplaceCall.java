package dev.quorumgate.admin.service.members;

import dev.quorumgate.admin.service.base.CallDeadline;
import dev.quorumgate.admin.service.base.GrpcErrors;
import dev.quorumgate.cluster.model.ChangeInProgressException;
import dev.quorumgate.cluster.model.ClusterAdmin;
import dev.quorumgate.cluster.model.ClusterConfiguration;
import dev.quorumgate.cluster.model.JoiningNode;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.MemberUnreachableException;
import dev.quorumgate.cluster.model.Membership;
import dev.quorumgate.cluster.model.QuorumChange;
import dev.quorumgate.cluster.model.RefusedException;
import dev.quorumgate.common.grpc.FlowControlledStream;
import dev.quorumgate.common.grpc.PortCheck;
import dev.quorumgate.proto.admin.MemberAddress;
import dev.quorumgate.proto.admin.MemberProgress;
import dev.quorumgate.proto.admin.ReplaceMemberRequest;
import io.grpc.Context;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Replaces a member by another node, one voter at a time; see {@link MemberReplacement}. If the leader died or changed during an earlier call, the same
 * call completes the replacement. Runs on the leader.
 */
final class ReplaceCall {
    /** With fewer voters, acknowledged pushes would be on only one disk after the old member was removed. */
    private static final int VOTERS_MIN_FOR_SAME_NAME = 3;

    private static final long SETTLING_SECONDS = 10;
    private static final long CHECK_MILLIS = 200;
    private static final Duration CONNECT_MAX = Duration.ofSeconds(2);

    private final ClusterAdmin admin;
    private final JoiningNodeFinder newNodes;
    private final MembershipChangeRunner changes;

    ReplaceCall(ClusterAdmin admin, Membership membership, JoiningNodeFinder newNodes) {
        this.admin = admin;
        this.newNodes = newNodes;
        this.changes = new MembershipChangeRunner(membership);
    }

    void replace(ReplaceMemberRequest request, CallDeadline deadline, FlowControlledStream<MemberProgress> out)
            throws Exception {
        MemberAddress wanted = request.getComing();
        JoiningNodeFinder.check(wanted);
        boolean hasSameName = wanted.getName().equals(request.getLeaving());
        ClusterConfiguration before = admin.configuration();
        MembershipSafetyCheck guard = MembershipSafetyCheck.of(admin, request.getForceClusterId(), deadline);
        Optional<Member> oldMember = before.named(request.getLeaving());
        Optional<Member> there = before.named(wanted.getName())
                .filter(member -> JoiningNodeFinder.isAt(member, wanted)
                        && newNodes.find(wanted).isEmpty());
        if (!hasSameName && oldMember.isPresent() && there.isPresent()) {
            requireHalfDone(oldMember.get(), there.get(), before);
        }
        boolean isInPlace = there.filter(member -> guard.isHealthy(member.id())).isPresent();
        if (isInPlace && (hasSameName || (oldMember.isEmpty() && !lacksItsVote(there.get(), before, guard)))) {
            out.send(ProgressMessages.nothingToDo(there.get(), before, guard));
            return;
        }
        if (oldMember.isEmpty() && !isInPlace && !(hasSameName && (mayBeHalfDone(before) || hasMoved(wanted)))) {
            throw GrpcErrors.noMember(before, request.getLeaving());
        }
        Optional<Member> added = hasSameName ? Optional.empty() : there;
        requireOtherName(hasSameName, added, before, wanted);
        Member expected = added.orElse(JoiningNodeFinder.placeholder(wanted));
        MemberReplacement plan = new MemberReplacement(
                oldMember,
                expected,
                oldMember.map(old -> before.isVoter(old.id())).orElse(true));
        QuorumChange quorum = judge(plan, before, guard, request.getLeaving());
        if (added.isEmpty() || request.getDryRun()) {
            out.send(newNodes.awaited(wanted, before.all(), quorum, request.getDryRun()));
        }
        if (request.getDryRun()) {
            return;
        }
        Member newMember =
                added.isPresent() ? expected : awaitNode(plan, wanted, before, request.getWaitMillis(), deadline);
        if (added.isEmpty()) {
            out.send(newNodes.awaited(wanted, before.all(), quorum, false));
        }
        MemberReplacement sure = new MemberReplacement(oldMember, newMember, plan.votes());
        if (sure.removesOldFirst()) {
            requireConnection(newMember, deadline);
        }
        // The remaining steps continue if the caller disconnects. A new leader makes them when the call is repeated.
        long index = Context.current().fork().call(() -> take(sure, request.getForceClusterId(), deadline, out));
        out.send(ProgressMessages.done(newMember, index, quorum, quorum.note().orElse("")));
    }

    /**
     * Whether a replacement may be incomplete. Clusters have an odd number of voters. With an even number, a voter was removed and not yet replaced,
     * or there is one too many.
     */
    private static boolean mayBeHalfDone(ClusterConfiguration members) {
        return members.voters().size() % 2 == 0;
    }

    /** Whether the node has the data of a removed member and waits to take its place at another address. */
    private boolean hasMoved(MemberAddress wanted) {
        return newNodes.find(wanted)
                .flatMap(JoiningNode::previousId)
                .filter(old -> old.name().equals(wanted.getName()))
                .isPresent();
    }

    /** Checks that an earlier call has begun to replace one of these two members by the other. Otherwise the cluster would only lose a member. */
    private static void requireHalfDone(Member oldMember, Member newMember, ClusterConfiguration members)
            throws RefusedException {
        boolean isHalfDone =
                members.isVoter(oldMember.id()) && (!members.isVoter(newMember.id()) || mayBeHalfDone(members));
        if (!isHalfDone) {
            throw new RefusedException(
                    newMember.name() + " is already a member, so it cannot replace " + oldMember.name(),
                    Optional.empty(),
                    "to remove " + oldMember.name() + ": quorumgate member remove " + oldMember.name(),
                    false);
        }
    }

    /** Checks this before the old member is removed. Otherwise the cluster could be left with one voter less. */
    private static void requireConnection(Member newMember, CallDeadline deadline) throws Exception {
        for (String address : List.of(newMember.raftAddress(), newMember.adminAddress())) {
            Optional<String> problem = deadline.await(PortCheck.problem(address, deadline.upTo(CONNECT_MAX)));
            if (problem.isPresent()) {
                throw new MemberUnreachableException(
                        newMember.name(),
                        address,
                        "the leader cannot reach " + newMember.name() + " at " + address + ": " + problem.get()
                                + "; nothing was changed");
            }
        }
    }

    /**
     * Whether a member without a vote is the new one of an interrupted replacement whose old member is gone already. This
     * cannot be known for sure. But then the cluster has one voter less than before, and this member would restore its
     * tolerance.
     */
    private static boolean lacksItsVote(Member member, ClusterConfiguration now, MembershipSafetyCheck guard) {
        if (now.isVoter(member.id())) {
            return false;
        }
        QuorumChange promotion = QuorumChange.of(now, now.promoting(member), guard::isHealthy);
        return promotion.after().tolerance() > promotion.before().tolerance();
    }

    private static void requireOtherName(
            boolean hasSameName, Optional<Member> added, ClusterConfiguration before, MemberAddress wanted) {
        if (!hasSameName && added.isEmpty() && before.named(wanted.getName()).isPresent()) {
            throw Status.ALREADY_EXISTS
                    .withDescription(wanted.getName() + " is already a member; choose another name")
                    .asRuntimeException();
        }
    }

    private static QuorumChange judge(
            MemberReplacement plan, ClusterConfiguration before, MembershipSafetyCheck guard, String oldMember)
            throws RefusedException {
        Member newMember = plan.newMember();
        boolean isIn = before.has(newMember.id());
        if (!isIn) {
            guard.requireNonVotersToAnswer(plan.oldMember().orElse(newMember));
            guard.requireReachable(newMember);
        }
        if (plan.removesOldFirst() && before.voters().size() < VOTERS_MIN_FOR_SAME_NAME) {
            throw new RefusedException(
                    "with fewer than three voters, " + oldMember
                            + " cannot be replaced by a node of the same name: it would have to be removed first",
                    Optional.empty(),
                    "start the new node with another --cluster.node-id",
                    false);
        }
        QuorumChange quorum = guard.judge(
                "replacing " + oldMember,
                before,
                plan.target(before),
                Optional.of(newMember.id()).filter(id -> !isIn));
        if (plan.removesOldFirst()) {
            guard.requireMajority(before, before.without(plan.oldMember().get()), newMember);
        }
        return quorum;
    }

    /** Waits for the new node. */
    private Member awaitNode(
            MemberReplacement plan,
            MemberAddress wanted,
            ClusterConfiguration before,
            long waitMillis,
            CallDeadline deadline)
            throws Exception {
        JoiningNode waiting = newNodes.await(wanted, waitMillis, deadline, before.all());
        ClusterConfiguration now = admin.configuration();
        if (plan.oldMember().isPresent()
                && !now.has(plan.oldMember().get().id())
                && !now.has(waiting.node().id())) {
            throw new ChangeInProgressException(
                    "the membership has changed in the meantime; check 'quorumgate member list'");
        }
        requireOwnPlace(waiting, plan);
        return waiting.node();
    }

    /** Checks that a node with the data of a member only replaces that member. */
    private static void requireOwnPlace(JoiningNode waiting, MemberReplacement plan) throws RefusedException {
        if (waiting.previousId().isEmpty() || plan.oldMember().isEmpty()) {
            return;
        }
        Member oldMember = plan.oldMember().get();
        if (!waiting.previousId().get().equals(oldMember.id())) {
            throw new RefusedException(
                    waiting.node().name() + " is waiting with another member's data",
                    Optional.empty(),
                    "give it an empty --storage.path",
                    false);
        }
        if (!plan.votes()) {
            throw new RefusedException(
                    oldMember.name()
                            + " is a non-voter, and a non-voter cannot change its address while keeping its data",
                    Optional.empty(),
                    "quorumgate member remove " + oldMember.name() + ", then add it with an empty --storage.path",
                    false);
        }
    }

    /** Makes the remaining changes. Returns the log index of the last configuration. */
    private long take(
            MemberReplacement plan,
            String forceClusterId,
            CallDeadline deadline,
            FlowControlledStream<MemberProgress> out)
            throws Exception {
        while (true) {
            ClusterConfiguration now = admin.configuration();
            if (plan.next(now, id -> true).isEmpty()) {
                return now.index();
            }
            MembershipSafetyCheck guard = settled(plan.newMember(), now, forceClusterId, deadline);
            ClusterConfiguration next = plan.next(now, guard::isHealthy).orElse(now);
            guard.requireMajority(now, next, plan.newMember());
            Optional<Member> oldMember = plan.oldMember().filter(old -> now.has(old.id()));
            if (oldMember.isPresent()
                    && (!next.has(oldMember.get().id())
                            || guard.nextLeader(oldMember.get()).isPresent())) {
                LeaderRemoval.transferLeadership(admin, oldMember.get(), guard, deadline);
            }
            changes.run(now, next, why(plan, now, next), plan.newMember(), deadline, out);
        }
    }

    /** Describes a step and the replacement it belongs to, for the log. */
    private static String why(MemberReplacement plan, ClusterConfiguration now, ClusterConfiguration next) {
        String newMember = plan.newMember().name();
        String step = next.all().size() < now.all().size()
                ? "removing the old member"
                : now.has(plan.newMember().id()) ? "promoting " + newMember : "adding " + newMember;
        return "replacing " + plan.oldMember().map(Member::name).orElse(newMember) + " with " + plan.newMember() + ": "
                + step;
    }

    /** Waits until a member that was just added or promoted reports that. Only then the next voter is changed. */
    private MembershipSafetyCheck settled(
            Member newMember, ClusterConfiguration now, String forceClusterId, CallDeadline deadline) throws Exception {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(SETTLING_SECONDS);
        while (true) {
            MembershipSafetyCheck guard = MembershipSafetyCheck.of(admin, forceClusterId, deadline);
            try {
                guard.requireSettled(newMember, now);
                return guard;
            } catch (RefusedException e) {
                if (end - System.nanoTime() <= 0 || deadline.isOver()) {
                    throw e;
                }
            }
            TimeUnit.MILLISECONDS.sleep(CHECK_MILLIS);
        }
    }
}
