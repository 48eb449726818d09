package dev.quorumgate.admin.cli.group;

import dev.quorumgate.admin.cli.base.CliMessages;
import dev.quorumgate.admin.cli.base.Endpoints;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.admin.cli.base.OnlineCommand;
import dev.quorumgate.admin.cli.output.Cell;
import dev.quorumgate.admin.cli.output.Report;
import dev.quorumgate.proto.admin.ListRefusedPushesReply;
import dev.quorumgate.proto.admin.ListRefusedPushesRequest;
import dev.quorumgate.proto.admin.RefusedPush;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code job refused}: lists recently rejected pushes, with the reasons. */
@Command(name = "refused", description = "List the pushes that the members have rejected recently, with the reasons.")
public final class JobRefusedCommand extends OnlineCommand {
    @Option(names = "--job", paramLabel = "NAME", description = "Only the pushes of this job.")
    private String job = "";

    @Override
    protected ExitCode run(Endpoints endpoints) {
        ListRefusedPushesReply reply = endpoints
                .stub()
                .listRefusedPushes(
                        ListRefusedPushesRequest.newBuilder().setJob(job).build());
        Report report = new Report();
        Report.Section pushes = report.addSection("refused_pushes")
                .addColumn("time")
                .addColumn("job")
                .addColumn("request")
                .addColumn("source")
                .addColumn("node")
                .addNumberColumn("status")
                .addNumberColumn("count")
                .addColumn("reason");
        for (RefusedPush push : reply.getPushesList()) {
            // A caret below the offending line points at nothing once the lines are joined.
            String line = push.getReason().replaceAll("\n *\\^", "").replace("\n", "; ");
            pushes.addRow(
                    CliMessages.timeCell(push.getTimeNanos()),
                    Cell.of(push.getLabelsOrDefault("job", "")),
                    Cell.of(push.getRequest()),
                    Cell.of(push.getSource()),
                    Cell.of(push.getNode()),
                    Cell.of(push.getStatus()),
                    Cell.of(push.getCount()),
                    Cell.of(push.getReason(), line));
        }
        printReport(report);

        reply.getSilentList().forEach(member -> printMessage(unreachableMemberWarning(member)));
        return ExitCode.DONE;
    }

    static String unreachableMemberWarning(String member) {
        return member + " does not respond, so the pushes that it rejected are missing";
    }
}
