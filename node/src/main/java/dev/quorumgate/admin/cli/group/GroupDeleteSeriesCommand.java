package dev.quorumgate.admin.cli.group;

import dev.quorumgate.admin.cli.base.CliException;
import dev.quorumgate.admin.cli.base.CliMessages;
import dev.quorumgate.admin.cli.base.Endpoints;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.admin.cli.base.OnlineCommand;
import dev.quorumgate.admin.cli.output.Cell;
import dev.quorumgate.admin.cli.output.Report;
import dev.quorumgate.proto.admin.DeleteSeriesReply;
import dev.quorumgate.proto.admin.DeleteSeriesRequest;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code group delete-series}: deletes the series that match a selector from one group. */
@Command(
        name = "delete-series",
        description = "Delete a metric, or the matching series, from one group. If more than one series matches,"
                + " --yes or --expect is required; without either, the series are listed, and the exit code is 6."
                + " 'group restore' undoes the deletion.")
public final class GroupDeleteSeriesCommand extends OnlineCommand {
    @Mixin
    private GroupingKeyOptions group = new GroupingKeyOptions();

    @Option(
            names = "--match",
            paramLabel = "SELECTOR",
            required = true,
            description =
                    "A PromQL selector, such as views_total, 'views_total{release=\"1.0\"}' or '{release=~\"0.*\"}'.")
    private String selector = "";

    @Option(
            names = "--exact",
            description = "Only series that have exactly the selector's labels, apart from the grouping labels.")
    private boolean isExact;

    @Option(names = "--dry-run", description = "Show what would be deleted.")
    private boolean isDryRun;

    @Option(names = "--expect", paramLabel = "N", description = "Delete the series only if exactly N match.")
    private Optional<Long> expected = Optional.empty();

    @Option(names = "--yes", description = "Delete all matching series.")
    private boolean isSure;

    @Override
    protected Duration maxWait() {
        return isDryRun ? timeout() : timeout().plus(STEPS);
    }

    @Override
    protected ExitCode run(Endpoints endpoints) {
        if (group.labels().isEmpty()) {
            throw usage("specify the group with --job JOB, and -g NAME=VALUE for each additional label");
        }
        DeleteSeriesRequest.Builder request = DeleteSeriesRequest.newBuilder()
                .addAllLabels(group.labels())
                .setSelector(selector)
                .setExact(isExact);
        if (!isDryRun && (isSure || expected.isPresent())) {
            expected.ifPresent(request::setExpectedCount);
            return deleted(endpoints, request);
        }
        DeleteSeriesReply matching =
                endpoints.stub().deleteSeries(request.setDryRun(true).build());
        long count = matching.getSeries();
        if (count <= 1 && !isDryRun) {
            return deleted(endpoints, request.setDryRun(false).setExpectedCount(count));
        }
        show(report(matching));
        if (matching.getMatchingCount() < count) {
            say("showing the first " + matching.getMatchingCount() + " of " + count + " series");
        }
        if (matching.getNotRestorable() > 0) {
            say("warning: the trash has no space for about " + matching.getNotRestorable()
                    + " or more of these series, so their deletion cannot be undone");
        }
        if (isDryRun) {
            return ExitCode.DONE;
        }
        say("nothing was deleted: " + count + " series match; --expect=" + count
                + " deletes them, unless the count changes");
        return ExitCode.REFUSED;
    }

    private static Report report(DeleteSeriesReply reply) {
        Report report = new Report().fact("matching", Cell.of(reply.getSeries()));
        Report.Section metrics = report.section("metrics")
                .column("name", "METRIC")
                .number("matching")
                .number("series");
        for (DeleteSeriesReply.Metric metric : reply.getMetricsList()) {
            metrics.row(Cell.of(metric.getName()), Cell.of(metric.getMatching()), Cell.of(metric.getSeries()));
        }
        Report.Section series =
                report.section("series").column("name", "METRIC").column("labels");
        reply.getMatchingList()
                .forEach(each -> series.row(Cell.of(each.getName()), CliMessages.group(each.getLabelsList())));
        return report;
    }

    private ExitCode deleted(Endpoints endpoints, DeleteSeriesRequest.Builder request) {
        DeleteSeriesReply reply = endpoints.stub().deleteSeries(request.build());
        if (reply.getSeries() == 0) {
            throw new CliException(ExitCode.NOT_FOUND, "no series of this group matches " + selector);
        }
        show(new Report()
                .fact("deleted", Cell.of(reply.getSeries()))
                .fact("deletion", reply.getDeletion() == 0 ? Cell.nothing() : Cell.of(reply.getDeletion())));
        if (reply.getNotRestorable() > 0) {
            say(reply.getNotRestorable()
                    + " of the deleted series cannot be restored, because the trash has no space for them");
        }
        if (reply.getDeletion() != 0) {
            say("to undo this within 24 hours: quorumgate group restore --deletion " + reply.getDeletion());
        }
        return ExitCode.DONE;
    }
}
