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
    private int differences;

    @Override
    protected ExitCode run(Endpoints endpoints) {
        if (differences < 1) {
            throw usage("--differences: expected a number of at least 1, got " + differences);
        }
        VerifyReply reply = endpoints
                .stub()
                .verify(VerifyRequest.newBuilder()
                        .setDifferencesMax(differences)
                        .build());
        show(report(reply));
        if (!reply.getEqual() && reply.getDifferencesCount() > 0) {
            say("replace the member that differs from the majority: quorumgate member replace");
        }
        return reply.getEqual() ? ExitCode.DONE : ExitCode.FAILED;
    }

    private static Report report(VerifyReply reply) {
        Report report = new Report()
                .fact("index", Cell.of(reply.getIndex()))
                .fact("equal", Cell.yesOrNo(reply.getEqual()).in(reply.getEqual() ? CellStyle.GOOD : CellStyle.BAD));
        Report.Section members = report.section("members")
                .column("name")
                .column("state_hash")
                .number("groups")
                .column("problem");
        for (VerifyReply.Member member : reply.getMembersList()) {
            boolean isCompared = member.getProblem().isEmpty();
            members.row(
                    Cell.of(member.getName()),
                    isCompared ? Cell.hash(member.getStateHash()) : Cell.nothing(),
                    Cell.count(isCompared ? member.getGroups() : -1),
                    Cell.of(member.getProblem()));
        }
        Report.Section differences = report.section("differences").column("group");
        reply.getMembersList().forEach(member -> differences.column(member.getName(), member.getName()));
        for (VerifyReply.Difference each : reply.getDifferencesList()) {
            List<Cell> row = new ArrayList<>(List.of(Cell.of(each.getGroup())));
            each.getHashesList().forEach(hash -> row.add(hash == 0 ? Cell.nothing() : Cell.hash(hash)));
            differences.row(row.toArray(Cell[]::new));
        }
        return report;
    }
}
