package dev.quorumgate.admin.cli.member;

import dev.quorumgate.admin.cli.base.Endpoints;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.admin.cli.base.OnlineCommand;
import dev.quorumgate.proto.admin.SetDrainedRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The {@code undrain} command, which returns a drained node to service. */
@Command(name = "undrain", description = "Return a drained node to service, and revoke its permission to stop.")
public final class UndrainCommand extends OnlineCommand {
    @Parameters(paramLabel = "NAME", description = "The node.")
    private String name = "";

    @Override
    protected ExitCode run(Endpoints endpoints) {
        printReport(DrainCommand.buildReport(
                name,
                false,
                endpoints
                        .stub()
                        .setDrained(SetDrainedRequest.newBuilder().setName(name).build())));
        return ExitCode.DONE;
    }
}
