package dev.quorumgate.admin.cli.group;

import dev.quorumgate.admin.cli.base.CliMessages;
import dev.quorumgate.admin.cli.base.Endpoints;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.admin.cli.base.OnlineCommand;
import dev.quorumgate.admin.cli.output.Cell;
import dev.quorumgate.admin.cli.output.Report;
import dev.quorumgate.proto.admin.WipeReply;
import dev.quorumgate.proto.admin.WipeRequest;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code wipe}: deletes all groups. */
@Command(name = "wipe", description = "Delete all groups. Requires the cluster id, which 'status' shows.")
public final class WipeCommand extends OnlineCommand {
    @Option(names = "--cluster-id", paramLabel = "ID", defaultValue = "", description = "The cluster id.")
    private String clusterId = "";

    @Option(names = "--dry-run", description = "Show what would be deleted.")
    private boolean isDryRun;

    @Override
    protected Duration maxWait() {
        return isDryRun ? timeout() : timeout().plus(BULK_TIMEOUT);
    }

    @Override
    protected ExitCode run(Endpoints endpoints) {
        WipeReply reply = endpoints
                .stub()
                .wipe(WipeRequest.newBuilder()
                        .setClusterId(clusterId)
                        .setDryRun(isDryRun)
                        .build());
        printReport(new Report()
                .addField("dry_run", Cell.ofYesNo(isDryRun))
                .addField("groups", Cell.of(reply.getGroups()))
                .addField("series", Cell.of(reply.getSeries())));
        CliMessages.notRestorableWarning(reply.getNotRestorable()).ifPresent(this::printMessage);
        return ExitCode.DONE;
    }
}
