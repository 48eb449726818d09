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
 * The other voters, as a node that is to be stopped sees them in one round of reports.
 *
 * @param isForced whether the operator accepts that all drained nodes stop
 */
record PeerVoterStatus(ClusterView view, Member self, boolean isForced) {
    boolean hasReady() {
        return reports().anyMatch(NodeReport::isReady);
    }

    /** Whether this node has no vote, or all others may stop already. */
    boolean needNoMajority() {
        return !view.configuration().isVoter(self.id())
                || reports().filter(this::isGivenUp).count() == members().count();
    }

    /** Whether each of them reports that it is to be stopped. A silent one may have failed, so it does not count. */
    boolean areAllLeaving() {
        return reports().filter(this::isLeaving).count() == members().count();
    }

    /** Whether there is a leader, and those that answer are a majority together with this node. */
    boolean showWorkingCluster() {
        return view.leader().isPresent()
                && reports().count() + 1 >= view.safety().majority();
    }

    /** Whether a majority keeps running and has applied a log index. */
    boolean areMajority(long index) {
        return isMajority(report -> keepsRunning(report) && report.appliedIndex() >= index);
    }

    /** Whether a majority keeps running if the voters with later names give up their claims. */
    boolean mayBeMajority() {
        return isMajority(report -> keepsRunning(report) || isLaterClaim(report));
    }

    boolean hasLaterClaim() {
        return reports().anyMatch(this::isLaterClaim);
    }

    /**
     * Whether this node and one of an older version could wait for each other. That one waits for drained nodes with
     * earlier names, so this node has to stay in service until it is back.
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

    /** A claim is not enough, because it may be refused. */
    private boolean isGivenUp(NodeReport report) {
        return report.stopState() == StopState.PERMITTED || (isForced && report.drained());
    }

    /** A full disk does not stop a member from voting, and the remedy may be to restart one member after the other. */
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
