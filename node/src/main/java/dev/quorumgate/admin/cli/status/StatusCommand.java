package dev.quorumgate.admin.cli.status;

import dev.quorumgate.admin.cli.base.CliMessages;
import dev.quorumgate.admin.cli.base.Endpoints;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.admin.cli.base.OnlineCommand;
import dev.quorumgate.admin.cli.doctor.ClusterCheck;
import dev.quorumgate.admin.cli.output.Cell;
import dev.quorumgate.admin.cli.output.CellStyle;
import dev.quorumgate.admin.cli.output.Report;
import dev.quorumgate.cluster.model.ClusterView;
import dev.quorumgate.proto.admin.Alarm;
import dev.quorumgate.proto.admin.NodeReport;
import dev.quorumgate.proto.admin.Role;
import dev.quorumgate.proto.admin.StatusReply;
import dev.quorumgate.proto.admin.StatusRequest;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;

/** The {@code status} command, which summarizes the cluster's members, leader and alarms. */
@Command(name = "status", description = "Show the members, the leader and the alarms. Also works without a leader.")
public final class StatusCommand extends OnlineCommand {

    @Override
    protected ExitCode run(Endpoints endpoints) {
        StatusReply reply = endpoints.stub().status(StatusRequest.getDefaultInstance());
        boolean isHealthy = isHealthy(reply);
        Report report = new Report()
                .fact("cluster_id", Cell.of(reply.getClusterId()))
                .fact(
                        "healthy",
                        Cell.of(isHealthy, isHealthy ? "yes" : "no: " + problems(reply))
                                .in(isHealthy ? CellStyle.GOOD : CellStyle.BAD))
                .fact("quorum", CliMessages.quorum(reply.getQuorum()))
                .fact(
                        "leader",
                        reply.getLeader().isEmpty()
                                ? Cell.of("", "none confirmed by a quorum").in(CellStyle.BAD)
                                : Cell.of(reply.getLeader()))
                .fact("term", Cell.of(reply.getTerm()))
                .fact("answered_by", Cell.of(reply.getAnsweredBy()));
        if (!reply.getPushesRefusedBecause().isEmpty()) {
            report.fact(
                    "pushes_refused_because",
                    "pushes are refused",
                    Cell.of(reply.getPushesRefusedBecause()).in(CellStyle.BAD));
        }
        Report.Section members = report.section("members")
                .column("name")
                .column("role")
                .column("version")
                .number("last_contact_millis", "CONTACT")
                .number("applied_index", "APPLIED")
                .number("lag_entries", "LAG")
                .number("disk_free_bytes", "DISK FREE")
                .number("groups")
                .number("series")
                .column("alarms")
                .column("problem");
        reply.getMembersList().forEach(row -> add(members, row));
        show(report);
        return ExitCode.DONE;
    }

    private static boolean isHealthy(StatusReply reply) {
        return problems(reply).isEmpty();
    }

    private static String problems(StatusReply reply) {
        String refusal = reply.getPushesRefusedBecause();
        boolean lacksMajority = !CliMessages.model(reply.getQuorum()).hasMajority();
        return CliMessages.joined(
                "; ",
                refusal,
                reply.getQuorum().getVoters() == 0 ? "this node is not in a cluster yet" : "",
                lacksMajority && !refusal.startsWith(ClusterView.NO_MAJORITY) ? ClusterView.NO_MAJORITY : "",
                ClusterCheck.severalLeaders(reply).orElse(""),
                ClusterCheck.missingVotes(reply).orElse(""),
                reply.getMembersList().stream()
                        .filter(row -> row.getReport().getRole() == Role.SILENT)
                        .map(row -> row.getReport().getMember().getName() + " does not respond")
                        .collect(Collectors.joining("; ")),
                reply.getMembersList().stream()
                        .flatMap(row -> row.getReport().getAlarmsList().stream())
                        .map(alarm -> alarm.getKind() + " on " + alarm.getMember())
                        .collect(Collectors.joining("; ")));
    }

    private static void add(Report.Section members, StatusReply.Row row) {
        NodeReport report = row.getReport();
        boolean isTold = !report.getVersion().isEmpty();
        boolean isSilent = report.getRole() == Role.SILENT;
        List<String> alarms = report.getAlarmsList().stream()
                .map(Alarm::getKind)
                .map(Enum::name)
                .toList();
        members.row(
                Cell.of(report.getMember().getName()),
                Cell.of(
                                CliMessages.word(report.getRole()),
                                CliMessages.word(report.getRole()).replace('_', '-')
                                        + (report.getDrained() ? ", drained" : ""))
                        .in(isSilent ? CellStyle.BAD : CellStyle.PLAIN),
                isTold ? Cell.of(report.getVersion()) : Cell.nothing(),
                Cell.millis(row.getLastContactMillis()),
                Cell.count(isTold ? report.getAppliedIndex() : -1),
                Cell.count(row.getLagEntries()),
                Cell.bytes(isTold ? report.getDiskFreeBytes() : -1),
                Cell.count(isTold ? report.getGroups() : -1),
                Cell.count(isTold ? report.getSeries() : -1),
                alarms.isEmpty()
                        ? Cell.of(alarms, "-")
                        : Cell.of(alarms, String.join(",", alarms)).in(CellStyle.BAD),
                Cell.of(isTold ? report.getUnreadyBecause() : row.getSilentBecause()));
    }
}
