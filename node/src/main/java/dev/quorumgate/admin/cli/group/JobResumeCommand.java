package dev.quorumgate.admin.cli.group;

import dev.quorumgate.admin.cli.base.Endpoints;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.admin.cli.output.Cell;
import dev.quorumgate.admin.cli.output.Report;
import dev.quorumgate.proto.admin.PauseJobReply;
import dev.quorumgate.proto.admin.PauseJobRequest;
import picocli.CommandLine.Command;

/** {@code job resume}: ends a pause early. */
@Command(name = "resume", description = "End the pause of a job and all its checks, or of one check.")
public final class JobResumeCommand extends PauseCommand {
    @Override
    protected ExitCode run(Endpoints endpoints) {
        PauseJobReply reply = send(endpoints, PauseJobRequest.newBuilder());
        printReport(new Report().addField("checks", Cell.of(reply.getChecks())));
        if (reply.getChecks() == 0) {
            printMessage("nothing was paused");
        }
        return ExitCode.DONE;
    }
}
