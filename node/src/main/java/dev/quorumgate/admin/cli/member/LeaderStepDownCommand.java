package dev.quorumgate.admin.cli.member;

import dev.quorumgate.admin.cli.base.Endpoints;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.admin.cli.base.OnlineCommand;
import dev.quorumgate.proto.admin.TransferLeadershipRequest;
import picocli.CommandLine.Command;

/** The {@code leader step-down} command, which makes the leader resign and triggers an election. */
@Command(
        name = "step-down",
        description = "Make the leader resign, so that the members elect a new one. The same node may win again.")
public final class LeaderStepDownCommand extends OnlineCommand {
    @Override
    protected ExitCode run(Endpoints endpoints) {
        printReport(LeaderTransferCommand.buildReport(endpoints
                .stub()
                .transferLeadership(
                        TransferLeadershipRequest.newBuilder().setStepDown(true).build())));
        return ExitCode.DONE;
    }
}
