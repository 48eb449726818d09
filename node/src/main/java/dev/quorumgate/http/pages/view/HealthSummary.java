package dev.quorumgate.http.pages.view;

import dev.quorumgate.cluster.model.ClusterView;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.cluster.model.QuorumSafety;
import dev.quorumgate.cluster.quorum.BrokenLink;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The one-sentence summary of cluster health that every web UI page shows.
 *
 * @param cssClass the CSS class for the severity
 * @param hasLeader true if the cluster has a leader that can accept writes
 * @param nodes the members that responded, or an empty list in a single-node cluster
 */
public record HealthSummary(String cssClass, String message, boolean hasLeader, List<NodeLink> nodes) {
    /** A member's name, and the URL of its web UI if the member has a URL of its own. */
    public record NodeLink(String name, Optional<String> href) {}

    public static HealthSummary of(ClusterView view, boolean isUpToDate) {
        List<NodeLink> nodes = view.configuration().allMembers().size() == 1
                ? List.of()
                : view.reports().values().stream()
                        .map(report -> linkTo(report, view))
                        .sorted(Comparator.comparing(NodeLink::name))
                        .toList();
        QuorumSafety safety = view.quorumSafety();
        List<BrokenLink> brokenLinks = view.connectivity().brokenLinks();
        // Unlike the tolerance, this counts the members that only lack a leader.
        long up = view.configuration().voters().stream()
                .filter(voter -> view.isHealthy(voter.id()))
                .count();
        String availability = up + " of " + DisplayFormat.formatCount(safety.voters(), "member") + " up"
                + (view.unreachable().isEmpty()
                        ? ""
                        : ", " + String.join(" and ", view.unreachableMemberNames()) + " unreachable")
                + brokenLinks.stream().map(link -> ", " + link.describe()).collect(Collectors.joining());
        if (view.hasSeveralLeaders()) {
            return new HealthSummary("error", "More than one leader: " + availability + ".", true, nodes);
        }
        if (!isUpToDate) {
            // The read may have timed out only because this node is slow.
            return view.leaderReport().isPresent() && safety.tolerance() >= 0
                    ? new HealthSummary(
                            "warning", "Degraded: " + availability + ", but this node lags behind.", true, nodes)
                    : new HealthSummary("error", "No leader: " + availability + ".", false, nodes);
        }
        if (safety.healthy() < safety.voters() || !brokenLinks.isEmpty()) {
            String outlook = safety.tolerance() > 0 ? "" : " If another member fails, pushes will fail.";
            return new HealthSummary("warning", "Degraded: " + availability + "." + outlook, true, nodes);
        }
        long alarmCount = view.reports().values().stream()
                .mapToLong(report -> report.alarms().size())
                .sum();
        if (alarmCount > 0) {
            return new HealthSummary(
                    "warning",
                    "Degraded: " + availability + ", with " + DisplayFormat.formatCount(alarmCount, "alarm") + ".",
                    true,
                    nodes);
        }
        return new HealthSummary("fine", "Healthy: " + describeFaultTolerance(safety) + ".", true, nodes);
    }

    /** Omits a URL that several members report, because it leads to their load balancer. */
    private static NodeLink linkTo(NodeReport member, ClusterView view) {
        long membersAtUrl = view.reports().values().stream()
                .filter(report -> report.webUrl().equals(member.webUrl()))
                .count();
        return new NodeLink(
                member.self().name(),
                member.webUrl().filter(url -> membersAtUrl == 1).map(url -> url + "/"));
    }

    private static String describeFaultTolerance(QuorumSafety safety) {
        if (safety.voters() == 1) {
            return "a single node";
        }
        return safety.tolerance() == 0
                ? "both members are up, and both are needed"
                : "tolerates the loss of " + DisplayFormat.formatCount(safety.tolerance(), "member");
    }
}
