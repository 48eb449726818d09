package dev.quorumgate.admin.cli.group;

import dev.quorumgate.admin.cli.base.CliMessages;
import dev.quorumgate.admin.cli.base.Endpoints;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.admin.cli.output.Cell;
import dev.quorumgate.admin.cli.output.Report;
import dev.quorumgate.proto.admin.PauseJobReply;
import dev.quorumgate.proto.admin.PauseJobRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code job pause}: keeps a job or check from alerting for a while. */
@Command(
        name = "pause",
        description =
                "Pause the alerts of a job or one check. Its runs are still recorded. Afterwards, it is due at its"
                        + " next scheduled time, and a failure that no run has cleared alerts.")
public final class JobPauseCommand extends PauseCommand {
    @Option(
            names = "--for",
            paramLabel = "DURATION",
            required = true,
            description = "How long, such as 12h or 3d; at most 365d.")
    private String duration = "";

    @Option(names = "--note", paramLabel = "TEXT", description = "The reason, shown to all users who can see the job.")
    private String note = "";

    @Override
    protected ExitCode run(Endpoints endpoints) {
        PauseJobReply reply = send(
                endpoints, PauseJobRequest.newBuilder().setDuration(duration).setNote(note));
        printReport(new Report()
                .addField("checks", Cell.of(reply.getChecks()))
                .addField("until", CliMessages.timeCell(reply.getUntilNanos())));
        return ExitCode.DONE;
    }
}
