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
    private String memberName = "";

    @Override
    protected ExitCode run(Endpoints endpoints) {
        CreateSnapshotReply reply = endpoints
                .stub()
                .createSnapshot(
                        CreateSnapshotRequest.newBuilder().setName(memberName).build());
        Report report = new Report();
        Report.Section snapshots = report.addSection("snapshots")
                .addColumn("name")
                .addNumberColumn("index")
                .addNumberColumn("millis", "TIME")
                .addColumn("problem");
        boolean allDone = true;
        for (CreateSnapshotReply.Snapshot snapshot : reply.getSnapshotsList()) {
            boolean isDone = snapshot.getProblem().isEmpty();
            allDone &= isDone;
            snapshots.addRow(
                    Cell.of(snapshot.getName()),
                    Cell.ofCount(snapshot.getIndex()),
                    Cell.ofMillis(isDone ? snapshot.getMillis() : -1),
                    Cell.of(snapshot.getProblem()));
        }
        printReport(report);
        return allDone ? ExitCode.DONE : ExitCode.FAILED;
    }
}
