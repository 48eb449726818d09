package dev.quorumgate.http.pages.view;

import dev.quorumgate.cluster.model.ClusterView;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.storage.directory.NodeId;
import java.util.List;
import java.util.Optional;

/**
 * The view model of the cluster page: the cluster as this node sees it, with each member's status report. The page uses
 * the same terms as {@code quorumgate status}.
 *
 * @param node this node's status report
 * @param leader the leader's name, or empty unless a quorum has just confirmed the leader
 */
public record ClusterPage(
        String clusterId, NodeReport node, ClusterView view, Optional<String> leader, List<MemberRow> members) {
    /**
     * Builds the cluster page from the members' status reports.
     *
     * @param isUpToDate true if a quorum has just confirmed that this node is up to date
     */
    public static ClusterPage of(String clusterId, NodeReport node, ClusterView view, boolean isUpToDate) {
        return new ClusterPage(
                clusterId,
                node,
                view,
                isUpToDate ? node.leader().map(NodeId::name) : Optional.empty(),
                view.buildStatusRows(node).stream()
                        .map(row -> new MemberRow(
                                row, node.self().id(), view.configuration().allMembers()))
                        .toList());
    }

    /** Formats the number of members that responded, such as {@code 2 of 3}. */
    public String formatReachableCount() {
        return view.reports().size() + " of "
                + view.configuration().allMembers().size();
    }

    /** Formats the highest reported commit index, or returns a dash if it is unknown. */
    public String commitIndex() {
        return view.commitIndex() < 0 ? "–" : DisplayFormat.formatCount(view.commitIndex());
    }

    /** Formats this node's applied index, or returns a dash if it is unknown. */
    public String appliedIndex() {
        return node.appliedIndex() < 0 ? "–" : DisplayFormat.formatCount(node.appliedIndex());
    }
}
