package dev.quorumgate.admin.cli.member;

import dev.quorumgate.admin.cli.base.CliMessages;
import dev.quorumgate.admin.cli.base.Endpoints;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.admin.cli.base.OnlineCommand;
import dev.quorumgate.admin.cli.output.Cell;
import dev.quorumgate.admin.cli.output.Report;
import dev.quorumgate.proto.admin.MemberAddress;
import dev.quorumgate.proto.admin.NodeReport;
import dev.quorumgate.proto.admin.StatusReply;
import dev.quorumgate.proto.admin.StatusRequest;
import picocli.CommandLine.Command;

/** The {@code member list} command, which lists the members and the nodes waiting to join. */
@Command(name = "list", description = "List the members, their addresses, and nodes waiting to be added.")
public final class MemberListCommand extends OnlineCommand {
    @Override
    protected ExitCode run(Endpoints endpoints) {
        StatusReply reply = endpoints.stub().status(StatusRequest.getDefaultInstance());
        Report report = new Report();
        Report.Section members = report.addSection("members")
                .addColumn("name")
                .addColumn("role")
                .addColumn("peer_id")
                .addColumn("raft_address", "RAFT")
                .addColumn("admin_address", "ADMIN")
                .addNumberColumn("applied_index", "APPLIED")
                .addNumberColumn("lag_entries", "LAG");
        for (StatusReply.Row row : reply.getMembersList()) {
            NodeReport node = row.getReport();
            MemberAddress member = node.getMember();
            members.addRow(
                    Cell.of(member.getName()),
                    Cell.of(
                            CliMessages.lowerCaseName(node.getRole()),
                            CliMessages.lowerCaseName(node.getRole()).replace('_', '-')),
                    Cell.of(member.getPeerId()),
                    Cell.of(member.getRaftAddress()),
                    Cell.of(member.getAdminAddress()),
                    Cell.ofCount(node.getVersion().isEmpty() ? -1 : node.getAppliedIndex()),
                    Cell.ofCount(row.getLagEntries()));
        }
        printReport(report);
        return ExitCode.DONE;
    }
}
