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
    private Optional<Long> deletion = Optional.empty();

    @Option(
            names = "--match",
            paramLabel = "SELECTOR",
            description = "Only groups that match, such as '{job=\"etl\"}'.")
    private String selector = "";

    @Option(
            names = "--since",
            paramLabel = "DURATION",
            converter = DurationConverter.Age.class,
            description = "Only groups that were deleted within this time, such as 10m or 1d.")
    private Duration since = Duration.ZERO;

    @Option(names = "--all", description = "All deleted groups and series.")
    private boolean isAll;

    @Option(names = "--dry-run", description = "List the deletions, and restore nothing.")
    private boolean isDryRun;

    @Override
    protected Duration maxWait() {
        return isDryRun ? timeout() : timeout().plus(STEPS);
    }

    @Override
    protected ExitCode run(Endpoints endpoints) {
        TrashFilter.Builder filter = TrashFilter.newBuilder().setSearch(selector);
        deletion.ifPresent(filter::setDeletion);
        if (!since.isZero()) {
            filter.setMaxAgeSeconds(Math.max(1, since.toSeconds()));
        }
        if (isDryRun) {
            ListDeletionsReply found = endpoints.stub().listDeletions(filter.build());
            show(report(found));
            warn(found.getWarning());
            long listed = found.getDeletionsList().stream()
                    .mapToLong(ListDeletionsReply.Deletion::getGroups)
                    .sum();
            if (listed < found.getGroups()) {
                say("showing the latest " + found.getDeletionsCount() + " deletions, with " + listed + " of "
                        + found.getGroups() + " groups; --match finds older ones");
            }
            long listedSeries = found.getSeriesDeletionsList().stream()
                    .mapToLong(ListDeletionsReply.SeriesDeletion::getSeries)
                    .sum();
            if (listedSeries < found.getSeries()) {
                say("showing the latest " + found.getSeriesDeletionsCount()
                        + " series deletions; --match finds older ones");
            }
            return ExitCode.DONE;
        }
        RestoreGroupsReply reply = endpoints
                .stub()
                .restoreGroups(RestoreGroupsRequest.newBuilder()
                        .setFilter(filter)
                        .setAll(isAll)
                        .build());
        long series = reply.getSeriesRestored() + reply.getSeriesSkipped() + reply.getSeriesPushedAgain();
        if (reply.getRestored() + reply.getSkipped() + reply.getPushedAgain() + series == 0) {
            throw new CliException(
                    ExitCode.NOT_FOUND,
                    "no matching group can be restored; 'group restore --dry-run' lists the restorable deletions");
        }
        Report report = new Report()
                .fact("restored", Cell.of(reply.getRestored()))
                .fact("pushed_again", Cell.of(reply.getPushedAgain()))
                .fact("skipped", Cell.of(reply.getSkipped()))
                .fact("reason", Cell.of(reply.getReason()));
        if (series > 0 || format() != OutputFormat.TABLE) {
            report.fact("series_restored", Cell.of(reply.getSeriesRestored()))
                    .fact("series_pushed_again", Cell.of(reply.getSeriesPushedAgain()))
                    .fact("series_skipped", Cell.of(reply.getSeriesSkipped()))
                    .fact("series_reason", Cell.of(reply.getSeriesReason()));
        }
        show(report);
        warn(reply.getWarning());
        return reply.getSkipped() + reply.getSeriesSkipped() == 0 ? ExitCode.DONE : ExitCode.REFUSED;
    }

    private void warn(String warning) {
        if (!warning.isEmpty()) {
            say("warning: " + warning);
        }
    }

    private Report report(ListDeletionsReply reply) {
        Report report = new Report().fact("restorable", Cell.of(reply.getGroups()));
        Report.Section deletions = report.section("deletions")
                .number("id", "DELETION")
                .column("time")
                .number("groups")
                .column("first_group");
        for (ListDeletionsReply.Deletion each : reply.getDeletionsList()) {
            deletions.row(
                    Cell.of(each.getId()),
                    CliMessages.time(each.getTimeNanos()),
                    Cell.of(each.getGroups()),
                    CliMessages.group(each.getFirstGroupList()));
        }
        if (reply.getSeries() > 0 || format() != OutputFormat.TABLE) {
            report.fact("series_restorable", Cell.of(reply.getSeries()));
        }
        Report.Section series = report.section("series_deletions")
                .number("id", "DELETION")
                .column("time")
                .number("series")
                .column("group")
                .column("first_metric");
        for (ListDeletionsReply.SeriesDeletion each : reply.getSeriesDeletionsList()) {
            series.row(
                    Cell.of(each.getId()),
                    CliMessages.time(each.getTimeNanos()),
                    Cell.of(each.getSeries()),
                    CliMessages.group(each.getGroupList()),
                    Cell.of(each.getMetrics(0)));
        }
        return report;
    }
}
