package dev.quorumgate.admin.cli.group;

import dev.quorumgate.admin.cli.base.CliException;
import dev.quorumgate.admin.cli.base.CliMessages;
import dev.quorumgate.admin.cli.base.Endpoints;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.admin.cli.output.Cell;
import dev.quorumgate.admin.cli.output.Report;
import dev.quorumgate.proto.admin.DeleteSeriesReply;
import dev.quorumgate.proto.admin.DeleteSeriesRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code group delete-series}: deletes the series that match a selector from one group. */
@Command(
        name = "delete-series",
        description = "Delete a metric, or the matching series, from one group. If more than one series matches,"
                + " --yes or --expect is required; without either, the series are listed, and the exit code is 6."
                + " 'group restore' undoes the deletion.")
public final class GroupDeleteSeriesCommand extends DeletionCommand {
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

    @Override
    protected ExitCode run(Endpoints endpoints) {
        if (group.labels().isEmpty()) {
            throw usageError("specify the group with --job JOB, and -g NAME=VALUE for each additional label");
        }
        DeleteSeriesRequest.Builder request = DeleteSeriesRequest.newBuilder()
                .addAllLabels(group.labels())
                .setSelector(selector)
                .setExact(isExact);
        if (isConfirmed()) {
            expectedCount.ifPresent(request::setExpectedCount);
            return deleteSeries(endpoints, request);
        }
        DeleteSeriesReply preview =
                endpoints.stub().deleteSeries(request.setDryRun(true).build());
        long count = preview.getSeries();
        if (count <= 1 && !isDryRun) {
            return deleteSeries(endpoints, request.setDryRun(false).setExpectedCount(count));
        }
        printReport(buildPreviewReport(preview));
        if (preview.getMatchingCount() < count) {
            printMessage("showing the first " + preview.getMatchingCount() + " of " + count + " series");
        }
        if (preview.getNotRestorable() > 0) {
            printMessage("warning: the trash has no space for about " + preview.getNotRestorable()
                    + " or more of these series, so their deletion cannot be undone");
        }
        return finishPreview("nothing was deleted: " + count + " series match; --expect=" + count + " deletes them");
    }

    private static Report buildPreviewReport(DeleteSeriesReply reply) {
        Report report = new Report().addField("matching", Cell.of(reply.getSeries()));
        Report.Section metrics = report.addSection("metrics")
                .addColumn("name", "METRIC")
                .addNumberColumn("matching")
                .addNumberColumn("series");
        for (DeleteSeriesReply.Metric metric : reply.getMetricsList()) {
            metrics.addRow(Cell.of(metric.getName()), Cell.of(metric.getMatching()), Cell.of(metric.getSeries()));
        }
        Report.Section series =
                report.addSection("series").addColumn("name", "METRIC").addColumn("labels");
        reply.getMatchingList()
                .forEach(each -> series.addRow(Cell.of(each.getName()), CliMessages.labelsCell(each.getLabelsList())));
        return report;
    }

    private ExitCode deleteSeries(Endpoints endpoints, DeleteSeriesRequest.Builder request) {
        DeleteSeriesReply reply = endpoints.stub().deleteSeries(request.build());
        if (reply.getSeries() == 0) {
            throw new CliException(ExitCode.NOT_FOUND, "no series of this group matches " + selector);
        }
        printReport(new Report()
                .addField("deleted", Cell.of(reply.getSeries()))
                .addField("deletion", reply.getDeletion() == 0 ? Cell.empty() : Cell.of(reply.getDeletion())));
        if (reply.getNotRestorable() > 0) {
            printMessage(reply.getNotRestorable()
                    + " of the deleted series cannot be restored, because the trash has no space for them");
        }
        if (reply.getDeletion() != 0) {
            printMessage("to undo this within 24 hours: quorumgate group restore --deletion " + reply.getDeletion());
        }
        return ExitCode.DONE;
    }
}
