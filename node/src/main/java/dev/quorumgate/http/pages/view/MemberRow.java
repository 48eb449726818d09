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
    private static final String NOTHING = "–";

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

    private boolean isWaiting() {
        return row.getReport().getRole() == Role.WAITING;
    }

    /**
     * Returns true if the member responded to the status request. The report of an unreachable member has no version.
     */
    private boolean hasAnswered() {
        return !row.getReport().getVersion().isEmpty();
    }

    public String role() {
        if (isWaiting()) {
            return "waiting";
        }
        return hasAnswered() ? DisplayFormat.role(report.role()) : "unreachable";
    }

    public boolean isLeader() {
        return report.role() == RaftStatus.Role.LEADER;
    }

    public boolean isDrained() {
        return report.drained();
    }

    /** Returns the CSS class that colors the member's health status. */
    public String mood() {
        if (isWaiting()) {
            return "warning";
        }
        if (!hasAnswered() || !alarms().isEmpty()) {
            return "error";
        }
        return problem().isEmpty() ? "fine" : "warning";
    }

    public String health() {
        if (!hasAnswered() && !isWaiting()) {
            return row.getSilentBecause();
        }
        return problem()
                .orElse(isWaiting() ? "waiting for: quorumgate " + JoiningNode.commandFor(member(), members) : "ready");
    }

    private Optional<String> problem() {
        boolean isLeaderless = report.isRunning() && report.leader().isEmpty();
        return report.unreadyBecause().or(() -> isLeaderless ? Optional.of("no leader") : Optional.empty());
    }

    public List<Alarm> alarms() {
        return report.alarms();
    }

    public String version() {
        return ifAnswered(row.getReport()::getVersion);
    }

    public String uptime() {
        return ifAnswered(() -> DisplayFormat.span(row.getReport().getUptimeSeconds()));
    }

    public String applied() {
        return ifAnswered(() -> count(report.appliedIndex()));
    }

    public String lag() {
        return hasAnswered() || isWaiting() ? count(row.getLagEntries()) : "unknown";
    }

    /** Formats the time since the leader last heard from the member, or returns a dash if it is unknown. */
    public String lastContact() {
        long millis = row.getLastContactMillis();
        if (millis < 0) {
            return NOTHING;
        }
        return millis < 1000 ? millis + " ms" : DisplayFormat.span(millis / 1000);
    }

    public String diskFree() {
        long free = report.disk().freeBytes();
        return ifAnswered(() -> free < 0 ? NOTHING : DisplayFormat.bytes(free));
    }

    public String disk() {
        return ifAnswered(() ->
                DisplayFormat.bytes(Math.max(0, report.disk().totalBytes())) + " in total; pushes are rejected below "
                        + DisplayFormat.bytes(Math.max(0, report.disk().reserveBytes())));
    }

    public String groups() {
        return ifAnswered(() -> DisplayFormat.count(row.getReport().getGroups()));
    }

    private String ifAnswered(Supplier<String> text) {
        return hasAnswered() ? text.get() : NOTHING;
    }

    private static String count(long count) {
        return count < 0 ? NOTHING : DisplayFormat.count(count);
    }
}
