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
                .addField("cluster_id", Cell.of(reply.getClusterId()))
                .addField(
                        "healthy",
                        Cell.of(isHealthy, isHealthy ? "yes" : "no: " + describeProblems(reply))
                                .withStyle(isHealthy ? CellStyle.GOOD : CellStyle.BAD))
                .addField("quorum", CliMessages.quorumCell(reply.getQuorum()))
                .addField(
                        "leader",
                        reply.getLeader().isEmpty()
                                ? Cell.of("", "none confirmed by a quorum").withStyle(CellStyle.BAD)
                                : Cell.of(reply.getLeader()))
                .addField("term", Cell.of(reply.getTerm()))
                .addField("answered_by", Cell.of(reply.getAnsweredBy()));
        if (!reply.getPushesRefusedBecause().isEmpty()) {
            report.addField(
                    "pushes_refused_because",
                    "pushes are refused",
                    Cell.of(reply.getPushesRefusedBecause()).withStyle(CellStyle.BAD));
        }
        Report.Section members = report.addSection("members")
                .addColumn("name")
                .addColumn("role")
                .addColumn("version")
                .addNumberColumn("last_contact_millis", "CONTACT")
                .addNumberColumn("applied_index", "APPLIED")
                .addNumberColumn("lag_entries", "LAG")
                .addNumberColumn("disk_free_bytes", "DISK FREE")
                .addNumberColumn("groups")
                .addNumberColumn("series")
                .addColumn("alarms")
                .addColumn("problem");
        reply.getMembersList().forEach(row -> addMemberRow(members, row));
        printReport(report);
        return ExitCode.DONE;
    }

    private static boolean isHealthy(StatusReply reply) {
        return describeProblems(reply).isEmpty();
    }

    private static String describeProblems(StatusReply reply) {
        String refusal = reply.getPushesRefusedBecause();
        boolean lacksQuorum = !CliMessages.fromProto(reply.getQuorum()).hasQuorum();
        return CliMessages.joinNonEmpty(
                "; ",
                refusal,
                reply.getQuorum().getVoters() == 0 ? "this node is not in a cluster yet" : "",
                lacksQuorum && !refusal.startsWith(ClusterView.NO_MAJORITY) ? ClusterView.NO_MAJORITY : "",
                ClusterCheck.multipleLeadersError(reply).orElse(""),
                ClusterCheck.tooFewVotersError(reply).orElse(""),
                reply.getMembersList().stream()
                        .filter(row -> row.getReport().getRole() == Role.SILENT)
                        .map(row -> row.getReport().getMember().getName() + " does not respond")
                        .collect(Collectors.joining("; ")),
                reply.getMembersList().stream()
                        .filter(row -> !row.getNotReplicatingBecause().isEmpty())
                        .map(row -> row.getReport().getMember().getName() + " is not replicating")
                        .collect(Collectors.joining("; ")),
                reply.getMembersList().stream()
                        .flatMap(row -> row.getBrokenLinksList().stream())
                        .collect(Collectors.joining("; ")),
                reply.getMembersList().stream()
                        .flatMap(row -> row.getReport().getAlarmsList().stream())
                        .map(alarm -> alarm.getKind() + " on " + alarm.getMember())
                        .collect(Collectors.joining("; ")));
    }

    private static void addMemberRow(Report.Section members, StatusReply.Row row) {
        NodeReport report = row.getReport();
        boolean hasReport = !report.getVersion().isEmpty();
        boolean isUnreachable = report.getRole() == Role.SILENT;
        List<String> alarms = report.getAlarmsList().stream()
                .map(Alarm::getKind)
                .map(Enum::name)
                .toList();
        members.addRow(
                Cell.of(report.getMember().getName()),
                Cell.of(
                                CliMessages.lowerCaseName(report.getRole()),
                                CliMessages.lowerCaseName(report.getRole()).replace('_', '-')
                                        + (report.getDrained() ? ", drained" : ""))
                        .withStyle(isUnreachable ? CellStyle.BAD : CellStyle.PLAIN),
                hasReport ? Cell.of(report.getVersion()) : Cell.empty(),
                Cell.ofMillis(row.getLastContactMillis()),
                Cell.ofCount(hasReport ? report.getAppliedIndex() : -1),
                Cell.ofCount(row.getLagEntries()),
                Cell.ofBytes(hasReport ? report.getDiskFreeBytes() : -1),
                Cell.ofCount(hasReport ? report.getGroups() : -1),
                Cell.ofCount(hasReport ? report.getSeries() : -1),
                alarms.isEmpty()
                        ? Cell.of(alarms, "-")
                        : Cell.of(alarms, String.join(",", alarms)).withStyle(CellStyle.BAD),
                Cell.of(CliMessages.joinNonEmpty(
                        "; ",
                        row.getSilentBecause(),
                        row.getNotReplicatingBecause(),
                        report.getUnreadyBecause(),
                        String.join("; ", row.getBrokenLinksList()))));
    }
}
