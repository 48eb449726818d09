package dev.quorumgate.admin.service.members;

import dev.quorumgate.admin.service.base.CallDeadline;
import dev.quorumgate.admin.service.base.GrpcErrors;
import dev.quorumgate.admin.service.base.MemberPoll;
import dev.quorumgate.cluster.model.ClusterAdmin;
import dev.quorumgate.cluster.model.ClusterConfiguration;
import dev.quorumgate.cluster.model.ClusterView;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.cluster.model.QuorumChange;
import dev.quorumgate.cluster.model.RaftStatus;
import dev.quorumgate.cluster.model.UnsafeOperationException;
import dev.quorumgate.config.Machine;
import dev.quorumgate.storage.directory.NodeId;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Checks on the leader whether a membership change is safe, based on the members' current status reports. Rejects, with
 * an explanation, a change that would lose quorum immediately or at the next failure. Operators can force some rejected
 * changes by passing the cluster ID.
 */
final class MembershipSafetyCheck {
    private static final Duration RESPONSE_AGE_MAX = Duration.ofSeconds(2);

    private final ClusterAdmin admin;
    private final ClusterView view;
    private final boolean isForced;

    private MembershipSafetyCheck(ClusterAdmin admin, ClusterView view, boolean isForced) {
        this.admin = admin;
        this.view = view;
        this.isForced = isForced;
    }

    /**
     * Collects the members' status reports, and returns a check based on them.
     *
     * @param forceClusterId the cluster ID that the operator entered to force the change, or empty if the change is not
     *     forced
     */
    static MembershipSafetyCheck of(ClusterAdmin admin, String forceClusterId, CallDeadline deadline) {
        if (!forceClusterId.isEmpty() && !forceClusterId.equals(admin.clusterId())) {
            throw GrpcErrors.invalidArgument("'" + forceClusterId + "' is not the id of this cluster");
        }
        return new MembershipSafetyCheck(admin, MemberPoll.collectReports(admin, deadline), !forceClusterId.isEmpty());
    }

    /**
     * Evaluates how a membership change affects the quorum.
     *
     * @param action describes the change in the error message, for example {@code removing n2}
     * @param added the new member, if any, which counts as healthy because it catches up first
     * @throws UnsafeOperationException if the change is not safe
     */
    QuorumChange evaluateChange(
            String action, ClusterConfiguration from, ClusterConfiguration to, Optional<NodeId> added)
            throws UnsafeOperationException {
        Predicate<NodeId> isHealthy = id -> added.filter(id::equals).isPresent() || isHealthy(id);
        QuorumChange change = QuorumChange.of(from, to, isHealthy, view.connectivity());
        requireQuorumAfterStops(action, from, to, isHealthy);
        boolean isAllowed = change.evaluateRisk() == QuorumChange.Risk.SAFE || (isForced && change.canBeForced());
        if (!isAllowed) {
            throw new UnsafeOperationException(
                    formatRefusal(action, to, change),
                    Optional.of(change),
                    suggestAlternative(from, to, change),
                    change.canBeForced());
        }
        return change;
    }

    /** Returns how a membership change would affect the quorum, whether or not it is safe. */
    QuorumChange previewChange(ClusterConfiguration from, ClusterConfiguration to) {
        return QuorumChange.of(from, to, this::isHealthy, view.connectivity());
    }

    /** Rejects a change if the new quorum would depend on voters that have permission to stop. */
    private void requireQuorumAfterStops(
            String action, ClusterConfiguration from, ClusterConfiguration to, Predicate<NodeId> isHealthy)
            throws UnsafeOperationException {
        Predicate<NodeId> mayStop =
                id -> view.reportOf(id).filter(NodeReport::isStopPending).isPresent();
        Optional<String> stopping = to.voters().stream()
                .filter(voter -> mayStop.test(voter.id()))
                .map(Member::name)
                .findFirst();
        if (isForced || stopping.isEmpty() || from.voters().equals(to.voters())) {
            return;
        }
        QuorumChange change = QuorumChange.of(from, to, isHealthy.and(mayStop.negate()), view.connectivity());
        if (change.evaluateRisk() == QuorumChange.Risk.LOSES) {
            throw new UnsafeOperationException(
                    stopping.get() + " may stop at any moment, so " + formatRefusal(action, to, change),
                    Optional.of(change),
                    "restart it first, or revoke its permission to stop: quorumgate undrain " + stopping.get(),
                    true);
        }
    }

    private String formatRefusal(String action, ClusterConfiguration to, QuorumChange change) {
        return action + " leaves " + formatCount(change.after().voters(), "voter")
                + (change.votersAfter().isEmpty() ? "" : " (" + String.join(", ", change.votersAfter()) + ")")
                + ", of which " + change.after().healthy() + (change.after().healthy() == 1 ? " is" : " are")
                + " healthy; the quorum is " + change.after().quorumSize()
                + view.describeBrokenLinksAmong(to.voters()).stream()
                        .map(link -> "; " + link)
                        .collect(Collectors.joining());
    }

    private static String formatCount(int number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }

    private String suggestAlternative(ClusterConfiguration from, ClusterConfiguration to, QuorumChange change) {
        if (!view.describeBrokenLinksAmong(to.voters()).isEmpty()) {
            return "repair the network between the members first: quorumgate doctor";
        }
        Optional<Member> unhealthy =
                from.voters().stream().filter(voter -> !isHealthy(voter.id())).findFirst();
        if (unhealthy.isPresent() && from.voters().size() > 2) {
            return "repair " + unhealthy.get().name() + " first, or replace it: quorumgate member replace "
                    + unhealthy.get().name() + " NAME=HOST:RAFTPORT:ADMINPORT";
        }
        return change.after().voters() == 0
                ? "add another member and promote it first"
                : "add another member first, or replace this one: quorumgate member replace";
    }

    /**
     * Returns whether a voter counts toward the quorum: it is healthy, and its Raft port has just responded to this
     * leader. A status display tolerates a brief silence, but a change that relies on a lost voter cannot be undone.
     */
    boolean isHealthy(NodeId id) {
        return view.isHealthy(id)
                && (id.equals(admin.self().id())
                        || timeSinceLastResponse(id)
                                .filter(each -> each.compareTo(RESPONSE_AGE_MAX) <= 0)
                                .isPresent());
    }

    /**
     * Checks one step of a member replacement. The step may reduce fault tolerance to zero, but must not lose quorum,
     * which the remaining steps need.
     *
     * @param added the new member, which counts as healthy until it is in the configuration, because it catches up
     *     first
     */
    void requireQuorumAfterStep(ClusterConfiguration from, ClusterConfiguration to, Member added)
            throws UnsafeOperationException {
        Predicate<NodeId> isHealthy = id -> isHealthy(id) || (id.equals(added.id()) && !from.hasMember(added.id()));
        requireQuorumAfterStops("a step of the replacement", from, to, isHealthy);
        QuorumChange step = QuorumChange.of(from, to, isHealthy, view.connectivity());
        if (step.evaluateRisk() == QuorumChange.Risk.LOSES && !(isForced && step.canBeForced())) {
            throw new UnsafeOperationException(
                    formatRefusal("removing the old member first", to, step),
                    Optional.of(step),
                    "repair the other members first: quorumgate status; or start the new node with another --cluster.node-id, so"
                            + " that it is added before the old one is removed",
                    step.canBeForced());
        }
    }

    /**
     * Checks that the new member has completed the previous replacement step: it must be caught up if it is a
     * non-voter, and healthy if it is a voter.
     */
    void requireNewMemberReady(Member added, ClusterConfiguration current) throws UnsafeOperationException {
        if (current.isVoter(added.id()) && !isHealthy(added.id())) {
            throw new UnsafeOperationException(
                    added.name() + " was promoted but is not healthy, so the old member stays for now",
                    Optional.empty(),
                    "repair " + added.name() + ", then run the same command again to finish the replacement",
                    false);
        }
        if (current.hasMember(added.id()) && !current.isVoter(added.id())) {
            requireCaughtUp(added);
        }
    }

    /**
     * Checks that all non-voters except {@code removed} respond, because Ratis waits for them before it adds another
     * member.
     */
    void requireResponsiveNonVoters(Member removed) throws UnsafeOperationException {
        for (Member nonVoter : view.configuration().nonVoters()) {
            if (!nonVoter.id().equals(removed.id())
                    && view.reportOf(nonVoter.id()).isEmpty()) {
                throw new UnsafeOperationException(
                        nonVoter.name() + ", a non-voter, does not respond; no member can be added until it does",
                        Optional.empty(),
                        "start it, or: quorumgate member remove " + nonVoter.name(),
                        false);
            }
        }
    }

    /** Checks that a non-voter has caught up with the leader, so that it can be promoted. */
    void requireCaughtUp(Member member) throws UnsafeOperationException {
        Optional<NodeReport> report = view.reportOf(member.id());
        String reason = "";
        if (report.isEmpty()) {
            reason = "it does not respond";
        } else if (report.get().role() != RaftStatus.Role.NON_VOTER) {
            reason = "it is not receiving the Raft log";
        } else if (!view.isReplicating(member.id())) {
            reason = view.findReplicationProblem(member.id()).orElseThrow();
        } else if (timeSinceLastResponse(member.id()).isEmpty()) {
            reason = "the leader is not currently replicating to it";
        } else if (timeSinceLastResponse(member.id()).get().compareTo(RESPONSE_AGE_MAX) > 0) {
            reason = "the leader has not heard from it for "
                    + timeSinceLastResponse(member.id()).get().toSeconds() + " s";
        }
        if (!reason.isEmpty()) {
            throw new UnsafeOperationException(
                    member.name() + " cannot be promoted yet: " + reason,
                    Optional.empty(),
                    "wait until it has caught up: quorumgate status",
                    false);
        }
    }

    /**
     * Returns the time since a follower last responded to this leader, or empty if the leader is not replicating to the
     * follower.
     */
    private Optional<Duration> timeSinceLastResponse(NodeId id) {
        return view.reportOf(admin.self().id())
                .flatMap(report -> report.findFollower(id))
                .map(follower -> Duration.ofMillis(follower.getSilenceMillis()));
    }

    /** Checks that no voter advertises a loopback address, which a new member on another machine could not reach. */
    void requireVotersReachableFrom(Member added) throws UnsafeOperationException {
        if (Machine.LOCAL.locateHost(added.host()) == Machine.Location.LOOPBACK) {
            return;
        }
        for (Member voter : view.configuration().voters()) {
            // Host names are not resolved, because on Debian a machine's name resolves to loopback only on that
            // machine.
            if (Member.isLoopback(voter.host())) {
                throw new UnsafeOperationException(
                        voter.name() + " advertises " + voter.raftAddress() + ", which " + added.name() + " at "
                                + added.raftAddress() + " could not reach",
                        Optional.empty(),
                        view.configuration().allMembers().size() == 1
                                ? "start it again with --cluster.advertise-address=HOST"
                                : "change its address first: start it with --cluster.advertise-address=HOST:RAFTPORT and"
                                        + " --cluster.join added to its flags, then: quorumgate member replace "
                                        + voter.name(),
                        false);
            }
        }
    }

    /**
     * Returns the best healthy voter to succeed the leader that is being removed, or empty if there is no candidate.
     */
    Optional<NodeId> findNextLeader(Member removed) {
        return view.leaderCandidates(removed.id()).stream()
                .filter(this::isHealthy)
                .findFirst();
    }
}
