package dev.quorumgate.admin.cli.member;

import dev.quorumgate.admin.cli.base.Endpoints;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.admin.cli.base.OnlineCommand;
import dev.quorumgate.admin.cli.output.Cell;
import dev.quorumgate.admin.cli.output.Report;
import dev.quorumgate.proto.admin.TransferLeadershipReply;
import dev.quorumgate.proto.admin.TransferLeadershipRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The {@code leader transfer} command, which hands leadership to another member. */
@Command(name = "transfer", description = "Transfer leadership to another member. The cluster keeps accepting pushes.")
public final class LeaderTransferCommand extends OnlineCommand {
    @Parameters(
            paramLabel = "NAME",
            arity = "0..1",
            defaultValue = "",
            description = "The new leader. Default: the most up-to-date member.")
    private String name = "";

    @Override
    protected ExitCode run(Endpoints endpoints) {
        TransferLeadershipReply reply = endpoints
                .stub()
                .transferLeadership(
                        TransferLeadershipRequest.newBuilder().setTo(name).build());
        printReport(buildReport(reply));
        return ExitCode.DONE;
    }

    static Report buildReport(TransferLeadershipReply reply) {
        return new Report()
                .addField("leader", Cell.of(reply.getLeader()))
                .addField("leader_before", Cell.of(reply.getLeaderBefore()))
                .addField("term", Cell.of(reply.getTerm()))
                .addField("millis", "time", Cell.ofMillis(reply.getMillis()));
    }
}
