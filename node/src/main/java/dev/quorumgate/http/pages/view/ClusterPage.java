package dev.quorumgate.http.pages.view;

import dev.quorumgate.cluster.model.ClusterView;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.storage.directory.NodeId;
import java.util.List;
import java.util.Optional;

/**
 * The cluster as this node sees it, with what the members report about themselves. The terms are those of {@code quorumgate
 * status}.
 *
 * @param node what this node reports about itself
 * @param leader the leader, if a majority has just confirmed it
 */
public record ClusterPage(
        String clusterId, NodeReport node, ClusterView view, Optional<String> leader, List<MemberRow> members) {
    /**
     * The page.
     *
     * @param isCurrent whether a majority has just confirmed that this node is current
     */
    public static ClusterPage of(String clusterId, NodeReport node, ClusterView view, boolean isCurrent) {
        return new ClusterPage(
                clusterId,
                node,
                view,
                isCurrent ? node.leader().map(NodeId::name) : Optional.empty(),
                view.rows(node).stream()
                        .map(row -> new MemberRow(
                                row, node.self().id(), view.configuration().all()))
                        .toList());
    }

    /** How many members have answered. */
    public String answering() {
        return view.reports().size() + " of " + view.configuration().all().size();
    }

    /** The highest known value, or a dash. */
    public String commitIndex() {
        return view.commitIndex() < 0 ? "–" : DisplayFormat.count(view.commitIndex());
    }

    /** The value of this node. */
    public String appliedIndex() {
        return node.appliedIndex() < 0 ? "–" : DisplayFormat.count(node.appliedIndex());
    }
}
