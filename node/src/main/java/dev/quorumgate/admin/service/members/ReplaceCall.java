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
 * Implements the admin RPC that replaces a member, changing one voter at a time as planned by
 * {@link MemberReplacement}. If a leader failure or change interrupts the replacement, retrying the RPC completes it.
 * Runs on the leader.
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
        // The remaining steps continue if the client disconnects. A new leader runs them when the RPC is retried.
        long index = Context.current().fork().call(() -> take(sure, request.getForceClusterId(), deadline, out));
        out.send(ProgressMessages.done(newMember, index, quorum, quorum.note().orElse("")));
    }

    /**
     * Returns whether an earlier replacement may be incomplete. Clusters normally have an odd number of voters, so an
     * even number suggests that the new voter is missing or the old voter remains.
     */
    private static boolean mayBeHalfDone(ClusterConfiguration members) {
        return members.voters().size() % 2 == 0;
    }

    /**
     * Returns whether the requested node has the data of a former member of the same name, and is waiting to rejoin at
     * a new address.
     */
    private boolean hasMoved(MemberAddress wanted) {
        return newNodes.find(wanted)
                .flatMap(JoiningNode::previousId)
                .filter(old -> old.name().equals(wanted.getName()))
                .isPresent();
    }

    /**
     * Checks that two existing members appear to be in the middle of a replacement. Otherwise, replacing one with the
     * other would only shrink the cluster.
     */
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

    /**
     * Checks that the leader can connect to the new member's Raft and admin ports. Called before the old member is
     * removed, so that the cluster is not left one voter short.
     */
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
     * Returns whether the member seems to be a non-voter left by a replacement that was interrupted after removing the
     * old member. This is a heuristic: the cluster would then be one voter short, so the promotion would increase its
     * fault tolerance.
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

    /** Waits for the new node, and checks that it may still replace the old member. */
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

    /** Checks that a node with an existing member's data replaces only that member, which must be a voter. */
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

    /** Runs the remaining replacement steps, and returns the log index of the final configuration. */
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

    /** Describes a replacement and its next step, for logging. */
    private static String why(MemberReplacement plan, ClusterConfiguration now, ClusterConfiguration next) {
        String newMember = plan.newMember().name();
        String step = next.all().size() < now.all().size()
                ? "removing the old member"
                : now.has(plan.newMember().id()) ? "promoting " + newMember : "adding " + newMember;
        return "replacing " + plan.oldMember().map(Member::name).orElse(newMember) + " with " + plan.newMember() + ": "
                + step;
    }

    /**
     * Waits until the newly added or promoted member is ready for the next step, and returns a safety check with fresh
     * status reports.
     */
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
