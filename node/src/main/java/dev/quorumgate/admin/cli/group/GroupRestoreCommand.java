package dev.quorumgate.admin.cli.group;

import dev.quorumgate.admin.cli.base.CliException;
import dev.quorumgate.admin.cli.base.CliMessages;
import dev.quorumgate.admin.cli.base.DurationConverter;
import dev.quorumgate.admin.cli.base.Endpoints;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.admin.cli.base.OnlineCommand;
import dev.quorumgate.admin.cli.output.Cell;
import dev.quorumgate.admin.cli.output.OutputFormat;
import dev.quorumgate.admin.cli.output.Report;
import dev.quorumgate.proto.admin.ListDeletionsReply;
import dev.quorumgate.proto.admin.RestoreGroupsReply;
import dev.quorumgate.proto.admin.RestoreGroupsRequest;
import dev.quorumgate.proto.admin.TrashFilter;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code group restore}: restores deleted groups and series from the trash. */
@Command(
        name = "restore",
        description = "Restore groups that were deleted or wiped in the last 24 hours, with their original push times."
                + " Restored totals are added to any totals accumulated since the deletion, and newer values are kept."
                + " If a group conflicts with others or exceeds a limit, it is skipped, and the exit code is 6."
                + " Series that were deleted from the selected groups are also restored.")
public final class GroupRestoreCommand extends OnlineCommand {
    @Option(
            names = "--deletion",
            paramLabel = "ID",
            description = "Only the groups or series of this deletion. --dry-run shows the ids.")
    private Optional<Long> deletionId = Optional.empty();

    @Option(
            names = "--match",
            paramLabel = "SELECTOR",
            description = "Only groups that match, such as '{job=\"etl\"}'.")
    private String selector = "";

    @Option(
            names = "--since",
            paramLabel = "DURATION",
            converter = DurationConverter.AgeConverter.class,
            description = "Only groups that were deleted within this time, such as 10m or 1d.")
    private Duration since = Duration.ZERO;

    @Option(names = "--all", description = "All deleted groups and series.")
    private boolean restoresAll;

    @Option(names = "--dry-run", description = "List the deletions, and restore nothing.")
    private boolean isDryRun;

    @Override
    protected Duration maxWait() {
        return isDryRun ? timeout() : timeout().plus(BULK_TIMEOUT);
    }

    @Override
    protected ExitCode run(Endpoints endpoints) {
        TrashFilter.Builder filter = TrashFilter.newBuilder().setSearch(selector);
        deletionId.ifPresent(filter::setDeletion);
        if (!since.isZero()) {
            filter.setMaxAgeSeconds(Math.max(1, since.toSeconds()));
        }
        if (isDryRun) {
            ListDeletionsReply preview = endpoints.stub().listDeletions(filter.build());
            printReport(buildDeletionsReport(preview));
            printWarningIfAny(preview.getWarning());
            long listedGroups = preview.getDeletionsList().stream()
                    .mapToLong(ListDeletionsReply.Deletion::getGroups)
                    .sum();
            if (listedGroups < preview.getGroups()) {
                printMessage("showing the latest " + preview.getDeletionsCount() + " deletions, with " + listedGroups
                        + " of " + preview.getGroups() + " groups; --match finds older ones");
            }
            long listedSeries = preview.getSeriesDeletionsList().stream()
                    .mapToLong(ListDeletionsReply.SeriesDeletion::getSeries)
                    .sum();
            if (listedSeries < preview.getSeries()) {
                printMessage("showing the latest " + preview.getSeriesDeletionsCount()
                        + " series deletions; --match finds older ones");
            }
            return ExitCode.DONE;
        }
        RestoreGroupsReply reply = endpoints
                .stub()
                .restoreGroups(RestoreGroupsRequest.newBuilder()
                        .setFilter(filter)
                        .setAll(restoresAll)
                        .build());
        long series = reply.getSeriesRestored() + reply.getSeriesSkipped() + reply.getSeriesPushedAgain();
        if (reply.getRestored() + reply.getSkipped() + reply.getPushedAgain() + series == 0) {
            throw new CliException(
                    ExitCode.NOT_FOUND,
                    "no matching group can be restored; 'group restore --dry-run' lists the restorable deletions");
        }
        Report report = new Report()
                .addField("restored", Cell.of(reply.getRestored()))
                .addField("pushed_again", Cell.of(reply.getPushedAgain()))
                .addField("skipped", Cell.of(reply.getSkipped()))
                .addField("reason", Cell.of(reply.getReason()));
        if (series > 0 || format() != OutputFormat.TABLE) {
            report.addField("series_restored", Cell.of(reply.getSeriesRestored()))
                    .addField("series_pushed_again", Cell.of(reply.getSeriesPushedAgain()))
                    .addField("series_skipped", Cell.of(reply.getSeriesSkipped()))
                    .addField("series_reason", Cell.of(reply.getSeriesReason()));
        }
        printReport(report);
        printWarningIfAny(reply.getWarning());
        return reply.getSkipped() + reply.getSeriesSkipped() == 0 ? ExitCode.DONE : ExitCode.REFUSED;
    }

    private void printWarningIfAny(String warning) {
        if (!warning.isEmpty()) {
            printMessage("warning: " + warning);
        }
    }

    private Report buildDeletionsReport(ListDeletionsReply reply) {
        Report report = new Report().addField("restorable", Cell.of(reply.getGroups()));
        Report.Section deletions = report.addSection("deletions")
                .addNumberColumn("id", "DELETION")
                .addColumn("time")
                .addNumberColumn("groups")
                .addColumn("first_group");
        for (ListDeletionsReply.Deletion entry : reply.getDeletionsList()) {
            deletions.addRow(
                    Cell.of(entry.getId()),
                    CliMessages.timeCell(entry.getTimeNanos()),
                    Cell.of(entry.getGroups()),
                    CliMessages.labelsCell(entry.getFirstGroupList()));
        }
        if (reply.getSeries() > 0 || format() != OutputFormat.TABLE) {
            report.addField("series_restorable", Cell.of(reply.getSeries()));
        }
        Report.Section series = report.addSection("series_deletions")
                .addNumberColumn("id", "DELETION")
                .addColumn("time")
                .addNumberColumn("series")
                .addColumn("group")
                .addColumn("first_metric");
        for (ListDeletionsReply.SeriesDeletion entry : reply.getSeriesDeletionsList()) {
            series.addRow(
                    Cell.of(entry.getId()),
                    CliMessages.timeCell(entry.getTimeNanos()),
                    Cell.of(entry.getSeries()),
                    CliMessages.labelsCell(entry.getGroupList()),
                    Cell.of(entry.getMetrics(0)));
        }
        return report;
    }
}
