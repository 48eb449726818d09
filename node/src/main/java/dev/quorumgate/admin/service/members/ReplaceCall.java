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
import dev.quorumgate.cluster.model.UnsafeOperationException;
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

    private static final long READY_TIMEOUT_SECONDS = 10;
    private static final long POLL_MILLIS = 200;
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);

    private final ClusterAdmin admin;
    private final JoiningNodeFinder nodeFinder;
    private final OpennessCheck opennessCheck;
    private final MembershipChangeRunner changeRunner;

    ReplaceCall(ClusterAdmin admin, Membership membership, JoiningNodeFinder nodeFinder, OpennessCheck opennessCheck) {
        this.opennessCheck = opennessCheck;
        this.admin = admin;
        this.nodeFinder = nodeFinder;
        this.changeRunner = new MembershipChangeRunner(membership);
    }

    void replace(ReplaceMemberRequest request, CallDeadline deadline, FlowControlledStream<MemberProgress> out)
            throws Exception {
        MemberAddress requested = request.getComing();
        JoiningNodeFinder.validateAddress(requested);
        boolean hasSameName = requested.getName().equals(request.getLeaving());
        ClusterConfiguration before = admin.configuration();
        MembershipSafetyCheck safetyCheck = MembershipSafetyCheck.of(admin, request.getForceClusterId(), deadline);
        Optional<Member> oldMember = before.findByName(request.getLeaving());
        Optional<Member> existing = before.findByName(requested.getName())
                .filter(member -> JoiningNodeFinder.hasNameAndAddresses(member, requested)
                        && nodeFinder.find(requested).isEmpty());
        if (!hasSameName && oldMember.isPresent() && existing.isPresent()) {
            requireMidReplacement(oldMember.get(), existing.get(), before);
        }
        boolean isHealthyMember =
                existing.filter(member -> safetyCheck.isHealthy(member.id())).isPresent();
        if (isHealthyMember
                && (hasSameName || (oldMember.isEmpty() && !needsPromotion(existing.get(), before, safetyCheck)))) {
            out.send(ProgressMessages.buildNothingToDo(existing.get(), before, safetyCheck));
            return;
        }
        if (oldMember.isEmpty()
                && !isHealthyMember
                && !(hasSameName && (mayBeMidReplacement(before) || hasChangedAddress(requested)))) {
            throw GrpcErrors.memberNotFound(before, request.getLeaving());
        }
        Optional<Member> alreadyAdded = hasSameName ? Optional.empty() : existing;
        requireAvailableName(hasSameName, alreadyAdded, before, requested);
        Member expected = alreadyAdded.orElse(JoiningNodeFinder.placeholderMember(requested));
        MemberReplacement plan = new MemberReplacement(
                oldMember,
                expected,
                oldMember.map(old -> before.isVoter(old.id())).orElse(true));
        QuorumChange quorum = evaluatePlan(plan, before, safetyCheck, request.getLeaving());
        if (alreadyAdded.isEmpty() || request.getDryRun()) {
            out.send(nodeFinder.buildWaitingProgress(requested, before.allMembers(), quorum, request.getDryRun()));
        }
        if (request.getDryRun()) {
            opennessCheck.previewIfWaiting(nodeFinder.find(requested), deadline);
            return;
        }
        Member newMember = alreadyAdded.isPresent()
                ? expected
                : awaitJoiningNode(plan, requested, before, request.getWaitMillis(), deadline);
        if (alreadyAdded.isEmpty()) {
            out.send(nodeFinder.buildWaitingProgress(requested, before.allMembers(), quorum, false));
        }
        MemberReplacement resolvedPlan = new MemberReplacement(oldMember, newMember, plan.replacesVoter());
        if (resolvedPlan.mustRemoveOldMemberFirst()) {
            requireConnection(newMember, deadline);
        }
        if (alreadyAdded.isEmpty()) {
            opennessCheck.requireNoMoreOpen(newMember, deadline);
        }
        // The remaining steps continue if the client disconnects. A new leader runs them when the RPC is retried.
        long index = Context.current()
                .fork()
                .call(() -> runRemainingSteps(resolvedPlan, request.getForceClusterId(), deadline, out));
        out.send(ProgressMessages.buildCompleted(
                newMember, index, quorum, quorum.voterCountHint().orElse("")));
    }

    /**
     * Returns whether an earlier replacement may be incomplete. Clusters normally have an odd number of voters, so an
     * even number suggests that the new voter is missing or the old voter remains.
     */
    private static boolean mayBeMidReplacement(ClusterConfiguration members) {
        return members.voters().size() % 2 == 0;
    }

    /**
     * Returns whether the requested node has the data of a former member of the same name, and is waiting to rejoin at
     * a new address.
     */
    private boolean hasChangedAddress(MemberAddress requested) {
        return nodeFinder
                .find(requested)
                .flatMap(JoiningNode::previousId)
                .filter(old -> old.name().equals(requested.getName()))
                .isPresent();
    }

    /**
     * Checks that two existing members appear to be in the middle of a replacement. Otherwise, replacing one with the
     * other would only shrink the cluster.
     */
    private static void requireMidReplacement(Member oldMember, Member newMember, ClusterConfiguration members)
            throws UnsafeOperationException {
        boolean isMidReplacement =
                members.isVoter(oldMember.id()) && (!members.isVoter(newMember.id()) || mayBeMidReplacement(members));
        if (!isMidReplacement) {
            throw new UnsafeOperationException(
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
            Optional<String> problem =
                    deadline.await(PortCheck.findConnectError(address, deadline.remainingAtMost(CONNECT_TIMEOUT)));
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
    private static boolean needsPromotion(
            Member member, ClusterConfiguration current, MembershipSafetyCheck safetyCheck) {
        if (current.isVoter(member.id())) {
            return false;
        }
        QuorumChange promotion = safetyCheck.previewChange(current, current.withMemberPromoted(member));
        return promotion.after().tolerance() > promotion.before().tolerance();
    }

    private static void requireAvailableName(
            boolean hasSameName, Optional<Member> alreadyAdded, ClusterConfiguration before, MemberAddress requested) {
        if (!hasSameName
                && alreadyAdded.isEmpty()
                && before.findByName(requested.getName()).isPresent()) {
            throw Status.ALREADY_EXISTS
                    .withDescription(requested.getName() + " is already a member; choose another name")
                    .asRuntimeException();
        }
    }

    private static QuorumChange evaluatePlan(
            MemberReplacement plan, ClusterConfiguration before, MembershipSafetyCheck safetyCheck, String oldName)
            throws UnsafeOperationException {
        Member newMember = plan.newMember();
        boolean isAdded = before.hasMember(newMember.id());
        if (!isAdded) {
            safetyCheck.requireResponsiveNonVoters(plan.oldMember().orElse(newMember));
            safetyCheck.requireVotersReachableFrom(newMember);
        }
        if (plan.mustRemoveOldMemberFirst() && before.voters().size() < VOTERS_MIN_FOR_SAME_NAME) {
            throw new UnsafeOperationException(
                    "with fewer than three voters, " + oldName
                            + " cannot be replaced by a node of the same name: it would have to be removed first",
                    Optional.empty(),
                    "start the new node with another --cluster.node-id",
                    false);
        }
        QuorumChange quorum = safetyCheck.evaluateChange(
                "replacing " + oldName,
                before,
                plan.finalConfiguration(before),
                Optional.of(newMember.id()).filter(id -> !isAdded));
        if (plan.mustRemoveOldMemberFirst()) {
            safetyCheck.requireQuorumAfterStep(
                    before, before.withoutMember(plan.oldMember().get()), newMember);
        }
        return quorum;
    }

    /** Waits for the new node, and checks that it may still replace the old member. */
    private Member awaitJoiningNode(
            MemberReplacement plan,
            MemberAddress requested,
            ClusterConfiguration before,
            long waitMillis,
            CallDeadline deadline)
            throws Exception {
        JoiningNode joiningNode = nodeFinder.awaitNode(requested, waitMillis, deadline, before.allMembers());
        ClusterConfiguration current = admin.configuration();
        if (plan.oldMember().isPresent()
                && !current.hasMember(plan.oldMember().get().id())
                && !current.hasMember(joiningNode.node().id())) {
            throw new ChangeInProgressException(
                    "the membership has changed in the meantime; check 'quorumgate member list'");
        }
        requireReusableMemberData(joiningNode, plan);
        return joiningNode.node();
    }

    /** Checks that a node with an existing member's data replaces only that member, which must be a voter. */
    private static void requireReusableMemberData(JoiningNode joiningNode, MemberReplacement plan)
            throws UnsafeOperationException {
        if (joiningNode.previousId().isEmpty() || plan.oldMember().isEmpty()) {
            return;
        }
        Member oldMember = plan.oldMember().get();
        if (!joiningNode.previousId().get().equals(oldMember.id())) {
            throw new UnsafeOperationException(
                    joiningNode.node().name() + " is waiting with another member's data",
                    Optional.empty(),
                    "give it an empty --storage.path",
                    false);
        }
        if (!plan.replacesVoter()) {
            throw new UnsafeOperationException(
                    oldMember.name()
                            + " is a non-voter, and a non-voter cannot change its address while keeping its data",
                    Optional.empty(),
                    "quorumgate member remove " + oldMember.name() + ", then add it with an empty --storage.path",
                    false);
        }
    }

    /** Runs the remaining replacement steps, and returns the log index of the final configuration. */
    private long runRemainingSteps(
            MemberReplacement plan,
            String forceClusterId,
            CallDeadline deadline,
            FlowControlledStream<MemberProgress> out)
            throws Exception {
        while (true) {
            ClusterConfiguration current = admin.configuration();
            if (plan.nextConfiguration(current, id -> true).isEmpty()) {
                return current.index();
            }
            MembershipSafetyCheck safetyCheck =
                    awaitNewMemberReady(plan.newMember(), current, forceClusterId, deadline);
            ClusterConfiguration next =
                    plan.nextConfiguration(current, safetyCheck::isHealthy).orElse(current);
            safetyCheck.requireQuorumAfterStep(current, next, plan.newMember());
            Optional<Member> oldMember = plan.oldMember().filter(old -> current.hasMember(old.id()));
            if (oldMember.isPresent()
                    && (!next.hasMember(oldMember.get().id())
                            || safetyCheck.findNextLeader(oldMember.get()).isPresent())) {
                LeaderRemoval.transferLeadership(admin, oldMember.get(), safetyCheck, deadline);
            }
            changeRunner.run(current, next, describeStep(plan, current, next), plan.newMember(), deadline, out);
        }
    }

    /** Describes a replacement and its next step, for logging. */
    private static String describeStep(
            MemberReplacement plan, ClusterConfiguration current, ClusterConfiguration next) {
        String newName = plan.newMember().name();
        String step = next.allMembers().size() < current.allMembers().size()
                ? "removing the old member"
                : current.hasMember(plan.newMember().id()) ? "promoting " + newName : "adding " + newName;
        return "replacing " + plan.oldMember().map(Member::name).orElse(newName) + " with " + plan.newMember() + ": "
                + step;
    }

    /**
     * Waits until the newly added or promoted member is ready for the next step, and returns a safety check with fresh
     * status reports.
     */
    private MembershipSafetyCheck awaitNewMemberReady(
            Member newMember, ClusterConfiguration current, String forceClusterId, CallDeadline deadline)
            throws Exception {
        long waitEndNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(READY_TIMEOUT_SECONDS);
        while (true) {
            MembershipSafetyCheck safetyCheck = MembershipSafetyCheck.of(admin, forceClusterId, deadline);
            try {
                safetyCheck.requireNewMemberReady(newMember, current);
                return safetyCheck;
            } catch (UnsafeOperationException e) {
                if (waitEndNanos - System.nanoTime() <= 0 || deadline.isExpired()) {
                    throw e;
                }
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }
}
