package dev.quorumgate.http.pages.view;

import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.cluster.model.JoiningNode;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.cluster.model.RaftStatus;
import dev.quorumgate.proto.admin.Role;
import dev.quorumgate.proto.admin.StatusReply;
import dev.quorumgate.storage.directory.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** The view model of one member's row on the cluster page. */
public final class MemberRow {
    private static final String PLACEHOLDER = "–";

    private final StatusReply.Row row;
    private final NodeReport report;
    private final NodeId self;
    private final List<Member> members;

    /**
     * Creates the row from a member's status.
     *
     * @param self the ID of the node that serves the page
     */
    MemberRow(StatusReply.Row row, NodeId self, List<Member> members) {
        this.members = members;
        this.row = row;
        this.report = new NodeReport(row.getReport());
        this.self = self;
    }

    public Member member() {
        return report.self();
    }

    public boolean isSelf() {
        return member().id().equals(self);
    }

    private boolean isWaitingToJoin() {
        return row.getReport().getRole() == Role.WAITING;
    }

    /**
     * Returns true if the member responded to the status request. The report of an unreachable member has no version.
     */
    private boolean hasResponded() {
        return !row.getReport().getVersion().isEmpty();
    }

    public String role() {
        if (isWaitingToJoin()) {
            return "waiting";
        }
        return hasResponded() ? DisplayFormat.formatRole(report.role()) : "unreachable";
    }

    public boolean isLeader() {
        return report.role() == RaftStatus.Role.LEADER;
    }

    public boolean isDrained() {
        return report.isDrained();
    }

    /** Returns the CSS class that colors the member's health status. */
    public String healthCssClass() {
        if (isWaitingToJoin()) {
            return "warning";
        }
        if (!hasResponded()
                || !alarms().isEmpty()
                || row.getBrokenLinksCount() > 0
                || !row.getNotReplicatingBecause().isEmpty()) {
            return "error";
        }
        return findUnreadyReason().isEmpty() ? "fine" : "warning";
    }

    public String describeHealth() {
        if (!hasResponded() && !isWaitingToJoin()) {
            return row.getSilentBecause();
        }
        if (!row.getNotReplicatingBecause().isEmpty()) {
            return "not replicating: " + row.getNotReplicatingBecause()
                    + findUnreadyReason().map(reason -> "; " + reason).orElse("");
        }
        if (row.getBrokenLinksCount() > 0) {
            return String.join("; ", row.getBrokenLinksList())
                    + findUnreadyReason().map(reason -> "; " + reason).orElse("");
        }
        return findUnreadyReason()
                .orElse(
                        isWaitingToJoin()
                                ? "waiting for: quorumgate " + JoiningNode.buildAddOrReplaceCommand(member(), members)
                                : "ready");
    }

    private Optional<String> findUnreadyReason() {
        boolean isLeaderless = report.isRunning() && report.leader().isEmpty();
        return report.notReadyReason().or(() -> isLeaderless ? Optional.of("no leader") : Optional.empty());
    }

    public List<Alarm> alarms() {
        return report.alarms();
    }

    public String version() {
        return formatIfResponded(row.getReport()::getVersion);
    }

    public String uptime() {
        return formatIfResponded(
                () -> DisplayFormat.formatDuration(row.getReport().getUptimeSeconds()));
    }

    public String appliedIndex() {
        return formatIfResponded(() -> formatCount(report.appliedIndex()));
    }

    public String replicationLag() {
        return hasResponded() || isWaitingToJoin() ? formatCount(row.getLagEntries()) : "unknown";
    }

    /** Formats the time since the leader last heard from the member, or returns a dash if it is unknown. */
    public String timeSinceLastContact() {
        long millis = row.getLastContactMillis();
        if (millis < 0) {
            return PLACEHOLDER;
        }
        return millis < 1000 ? millis + " ms" : DisplayFormat.formatDuration(millis / 1000);
    }

    public String diskFree() {
        long freeBytes = report.disk().freeBytes();
        return formatIfResponded(() -> freeBytes < 0 ? PLACEHOLDER : DisplayFormat.formatBytes(freeBytes));
    }

    public String describeDiskCapacity() {
        return formatIfResponded(() -> DisplayFormat.formatBytes(
                        Math.max(0, report.disk().totalBytes())) + " in total; pushes are rejected below "
                + DisplayFormat.formatBytes(Math.max(0, report.disk().reserveBytes())));
    }

    public String groupCount() {
        return formatIfResponded(() -> DisplayFormat.formatCount(row.getReport().getGroups()));
    }

    private String formatIfResponded(Supplier<String> formatter) {
        return hasResponded() ? formatter.get() : PLACEHOLDER;
    }

    private static String formatCount(long count) {
        return count < 0 ? PLACEHOLDER : DisplayFormat.formatCount(count);
    }
}
