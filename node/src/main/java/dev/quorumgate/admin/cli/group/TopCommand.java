package dev.quorumgate.admin.cli.group;

import dev.quorumgate.admin.cli.base.Endpoints;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.admin.cli.base.OnlineCommand;
import dev.quorumgate.admin.cli.output.Cell;
import dev.quorumgate.admin.cli.output.Report;
import dev.quorumgate.proto.admin.TopReply;
import dev.quorumgate.proto.admin.TopRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code top}: shows the largest groups and jobs, and the jobs with the most rejected pushes. */
@Command(
        name = "top",
        description = {
            "Show the largest groups and jobs, and the jobs with the most rejected pushes.",
            "Each node counts rejected pushes since its last start."
        })
public final class TopCommand extends OnlineCommand {
    /** The maximum number of rows that a node returns for each list. */
    private static final int ROWS_MAX = 1000;

    @Option(
            names = "--limit",
            paramLabel = "N",
            defaultValue = "10",
            description = "Number of rows, up to 1000. Default: ${DEFAULT-VALUE}.")
    private int limit;

    @Override
    protected ExitCode run(Endpoints endpoints) {
        if (limit < 1) {
            throw usageError("--limit: expected a number of at least 1, got " + limit);
        }
        TopReply reply =
                endpoints.stub().top(TopRequest.newBuilder().setLimit(limit).build());
        Report report = new Report().addField("answered_by", Cell.of(reply.getAnsweredBy()));
        Report.Section groups = GroupListCommand.addGroupSection(report, "groups");
        reply.getGroupsBySeriesList().forEach(group -> GroupListCommand.addGroupRow(groups, group));
        Report.Section jobs = report.addSection("jobs")
                .addColumn("job")
                .addNumberColumn("groups")
                .addNumberColumn("series")
                .addNumberColumn("bytes");
        for (TopReply.Job job : reply.getJobsBySeriesList()) {
            jobs.addRow(
                    Cell.of(job.getJob()),
                    Cell.of(job.getGroups()),
                    Cell.of(job.getSeries()),
                    Cell.ofBytes(job.getBytes()));
        }
        Report.Section refused = report.addSection("refused_jobs")
                .addColumn("job", "REFUSED JOB")
                .addNumberColumn("refused")
                .addColumn("last_reason");
        for (TopReply.RefusedJob job : reply.getJobsByRefusalsList()) {
            refused.addRow(Cell.of(job.getJob()), Cell.of(job.getRefused()), Cell.of(job.getLastReason()));
        }
        printReport(report);
        if (limit > ROWS_MAX && reply.getGroupsBySeriesCount() == ROWS_MAX) {
            printMessage(
                    "each list has at most " + ROWS_MAX + " rows; 'group list --sort=size --limit=0' shows all groups");
        }
        if (reply.getSilentCount() > 0) {
            printMessage("rejected pushes counted by " + String.join(", ", reply.getSilentList())
                    + " are missing, because there was no response");
        }
        return ExitCode.DONE;
    }
}
