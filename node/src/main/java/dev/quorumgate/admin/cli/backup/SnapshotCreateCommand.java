package dev.quorumgate.admin.cli.backup;

import dev.quorumgate.admin.cli.base.Endpoints;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.admin.cli.base.OnlineCommand;
import dev.quorumgate.admin.cli.output.Cell;
import dev.quorumgate.admin.cli.output.Report;
import dev.quorumgate.proto.admin.CreateSnapshotReply;
import dev.quorumgate.proto.admin.CreateSnapshotRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code snapshot create}: takes a snapshot on one member or on all members. */
@Command(
        name = "create",
        description =
                "Take a snapshot now, which makes the next start faster. Nodes also take snapshots automatically.")
public final class SnapshotCreateCommand extends OnlineCommand {
    @Parameters(
            paramLabel = "NAME",
            arity = "0..1",
            defaultValue = "",
            description = "Only this member. Default: all members.")
    private String name = "";

    @Override
    protected ExitCode run(Endpoints endpoints) {
        CreateSnapshotReply reply = endpoints
                .stub()
                .createSnapshot(CreateSnapshotRequest.newBuilder().setName(name).build());
        Report report = new Report();
        Report.Section snapshots = report.section("snapshots")
                .column("name")
                .number("index")
                .number("millis", "TIME")
                .column("problem");
        boolean allDone = true;
        for (CreateSnapshotReply.Snapshot each : reply.getSnapshotsList()) {
            boolean isDone = each.getProblem().isEmpty();
            allDone &= isDone;
            snapshots.row(
                    Cell.of(each.getName()),
                    Cell.count(each.getIndex()),
                    Cell.millis(isDone ? each.getMillis() : -1),
                    Cell.of(each.getProblem()));
        }
        show(report);
        return allDone ? ExitCode.DONE : ExitCode.FAILED;
    }
}
