package dev.quorumgate.admin.service;

import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.cluster.model.ClusterView;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.proto.admin.NodeReport.StopState;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The status of the other voters (peers), from one poll by a node that is about to stop. {@link SafeStopCheck} uses the
 * status to decide whether a quorum would remain.
 *
 * @param isForced true if the operator accepts that all drained nodes stop
 */
record PeerVoterStatus(ClusterView view, Member self, boolean isForced) {
    boolean hasReady() {
        return reports().anyMatch(NodeReport::isReady);
    }

    /**
     * Returns whether this node can stop without a quorum check, because it is a non-voter or all other voters already
     * have permission to stop.
     */
    boolean needNoMajority() {
        return !view.configuration().isVoter(self.id())
                || reports().filter(this::isGivenUp).count() == members().count();
    }

    /**
     * Returns whether every other voter reports that it is about to stop. An unreachable voter may have failed, so it
     * does not count as stopping.
     */
    boolean areAllLeaving() {
        return reports().filter(this::isLeaving).count() == members().count();
    }

    /** Returns whether the cluster has a leader, and the reachable voters, including this node, form a quorum. */
    boolean showWorkingCluster() {
        return view.leader().isPresent()
                && reports().count() + 1 >= view.safety().majority();
    }

    /** Returns whether a quorum of other voters will keep running and has applied the given log index. */
    boolean areMajority(long index) {
        return isMajority(report -> keepsRunning(report) && report.appliedIndex() >= index);
    }

    /**
     * Returns whether a quorum would keep running without this node, provided that voters whose names sort later
     * withdraw their pending requests to stop.
     */
    boolean mayBeMajority() {
        return isMajority(report -> keepsRunning(report) || isLaterClaim(report));
    }

    boolean hasLaterClaim() {
        return reports().anyMatch(this::isLaterClaim);
    }

    /**
     * Returns whether this node must let a drained peer of an older version stop first, to avoid a deadlock. Older
     * versions wait for drained nodes whose names sort earlier, so this node must stay in service until the peer has
     * restarted.
     */
    boolean olderVersionGoesFirst() {
        return !needNoMajority()
                && !mayBeMajority()
                && reports().anyMatch(report -> isOlderAndDrained(report) && isLater(report));
    }

    List<String> unreadyNames() {
        return members()
                .filter(voter -> view.of(voter.id()).filter(NodeReport::isReady).isEmpty())
                .map(Member::name)
                .toList();
    }

    List<String> stoppingNames() {
        return reports()
                .filter(PeerVoterStatus::mayStop)
                .map(report -> report.self().name())
                .toList();
    }

    private boolean isLeaving(NodeReport report) {
        return mayStop(report) || report.stopState() == StopState.QUEUED;
    }

    /**
     * Returns whether the voter has permission to stop, or is drained during a forced stop. A pending request to stop
     * is not enough, because it may be rejected.
     */
    private boolean isGivenUp(NodeReport report) {
        return report.stopState() == StopState.PERMITTED || (isForced && report.drained());
    }

    /**
     * Returns whether the voter will remain available for a quorum. A voter with a full disk counts, because it can
     * still vote, and the remedy may be a rolling restart.
     */
    private boolean keepsRunning(NodeReport report) {
        return !mayStop(report)
                && (report.isReady() || report.drained())
                && (view.isHealthy(report.self().id()) || report.has(Alarm.Kind.NOSPACE));
    }

    private static boolean mayStop(NodeReport report) {
        return report.mayStop() || isOlderAndDrained(report);
    }

    private static boolean isOlderAndDrained(NodeReport report) {
        return report.stopState() == StopState.STOP_STATE_UNSPECIFIED && report.drained();
    }

    private boolean isLaterClaim(NodeReport report) {
        return report.stopState() == StopState.CLAIMING && isLater(report);
    }

    private boolean isLater(NodeReport report) {
        return self.name().compareTo(report.self().name()) < 0;
    }

    private boolean isMajority(Predicate<NodeReport> counts) {
        return reports().filter(counts).count() >= view.safety().majority();
    }

    private Stream<NodeReport> reports() {
        return members().flatMap(voter -> view.of(voter.id()).stream());
    }

    private Stream<Member> members() {
        return view.configuration().voters().stream()
                .filter(voter -> !voter.id().equals(self.id()));
    }
}
