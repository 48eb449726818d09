package dev.quorumgate.admin.cli.status;

import dev.quorumgate.admin.cli.base.Endpoints;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.admin.cli.base.OnlineCommand;
import dev.quorumgate.admin.cli.output.Cell;
import dev.quorumgate.admin.cli.output.CellStyle;
import dev.quorumgate.admin.cli.output.Report;
import dev.quorumgate.proto.admin.VerifyReply;
import dev.quorumgate.proto.admin.VerifyRequest;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code verify} command, which checks that all members store the same data. */
@Command(
        name = "verify",
        description = {
            "Check that all members store the same data. The cluster keeps accepting pushes.",
            "Exit code 1: the members differ, or not all could be compared. The first differing groups are listed."
        })
public final class VerifyCommand extends OnlineCommand {
    @Option(
            names = "--differences",
            paramLabel = "N",
            defaultValue = "10",
            description = "Maximum number of differing groups to list. Default: ${DEFAULT-VALUE}.")
    private int differencesMax;

    @Override
    protected ExitCode run(Endpoints endpoints) throws InterruptedException {
        if (differencesMax < 1) {
            throw usageError("--differences: expected a number of at least 1, got " + differencesMax);
        }
        VerifyReply reply = endpoints
                .stub()
                .verify(VerifyRequest.newBuilder()
                        .setDifferencesMax(differencesMax)
                        .build());
        printReport(buildReport(reply));
        if (!reply.getEqual() && reply.getDifferencesCount() > 0) {
            printMessage(
                    "replace the member that differs from the majority; for the steps, see: quorumgate alarm list");
        }
        return reply.getEqual() ? ExitCode.DONE : ExitCode.FAILED;
    }

    private static Report buildReport(VerifyReply reply) {
        Report report = new Report()
                .addField("index", Cell.of(reply.getIndex()))
                .addField(
                        "equal",
                        Cell.ofYesNo(reply.getEqual()).withStyle(reply.getEqual() ? CellStyle.GOOD : CellStyle.BAD));
        Report.Section members = report.addSection("members")
                .addColumn("name")
                .addColumn("state_hash")
                .addNumberColumn("groups")
                .addColumn("problem");
        for (VerifyReply.Member member : reply.getMembersList()) {
            boolean isCompared = member.getProblem().isEmpty();
            members.addRow(
                    Cell.of(member.getName()),
                    isCompared ? Cell.ofHash(member.getStateHash()) : Cell.empty(),
                    Cell.ofCount(isCompared ? member.getGroups() : -1),
                    Cell.of(member.getProblem()));
        }
        Report.Section differences = report.addSection("differences").addColumn("group");
        reply.getMembersList().forEach(member -> differences.addColumn(member.getName(), member.getName()));
        for (VerifyReply.Difference difference : reply.getDifferencesList()) {
            List<Cell> row = new ArrayList<>(List.of(Cell.of(difference.getGroup())));
            difference.getHashesList().forEach(hash -> row.add(hash == 0 ? Cell.empty() : Cell.ofHash(hash)));
            differences.addRow(row.toArray(Cell[]::new));
        }
        return report;
    }
}
