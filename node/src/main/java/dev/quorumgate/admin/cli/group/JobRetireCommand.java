package dev.quorumgate.admin.cli.group;

import dev.quorumgate.admin.cli.base.CliMessages;
import dev.quorumgate.admin.cli.base.Endpoints;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.admin.cli.output.Cell;
import dev.quorumgate.admin.cli.output.OutputFormat;
import dev.quorumgate.admin.cli.output.Report;
import dev.quorumgate.proto.admin.RetireJobReply;
import dev.quorumgate.proto.admin.RetireJobRequest;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code job retire}: deletes the groups, runs and ping settings of a job or check, so that it is no longer expected to
 * run.
 */
@Command(
        name = "retire",
        description =
                "Retire a job, one check or a host: delete its groups, its runs and its ping settings,"
                        + " so that it is no longer expected. With --match or more than one group, --yes or --expect is required;"
                        + " without either, the groups are listed, and the exit code is 6. 'group restore' undoes the retirement.")
public final class JobRetireCommand extends DeletionCommand {
    @Mixin
    private JobTargetOptions target = new JobTargetOptions();

    @Option(
            names = "--match",
            paramLabel = "MATCHERS",
            description = "Instead of a job: the checks of all jobs that match, such as '{instance=\"web-3\"}'.")
    private Optional<String> match = Optional.empty();

    @Override
    protected ExitCode run(Endpoints endpoints) {
        RetireJobRequest.Builder request = buildRequest();
        if (isConfirmed()) {
            expectedCount.ifPresent(request::setExpectedCount);
            return retire(endpoints, request);
        }
        RetireJobReply preview =
                endpoints.stub().retireJob(request.setDryRun(true).build());
        if (preview.getGroups() == 1 && !isDryRun && match.isEmpty()) {
            return retire(endpoints, request.setDryRun(false).setExpectedCount(1));
        }
        Report report = new Report().addField("matching", Cell.of(preview.getGroups()));
        Report.Section groups = report.addSection("groups").addColumn("group");
        preview.getMatchingList().forEach(group -> groups.addRow(CliMessages.labelsCell(group.getLabelsList())));
        printWithWarnings(report, preview);
        if (preview.getMatchingCount() < preview.getGroups()) {
            printMessage("showing " + preview.getMatchingCount() + " of " + preview.getGroups() + " groups");
        }
        return finishPreview("nothing was retired: the selection has " + preview.getGroups() + " groups; --expect="
                + preview.getGroups() + " retires them");
    }

    private RetireJobRequest.Builder buildRequest() {
        if (match.isPresent()) {
            if (!target.isEmpty() || match.get().isEmpty()) {
                throw usageError(
                        "specify either a job or label matchers; to limit --match to one job, add job=\"NAME\" to it");
            }
            return RetireJobRequest.newBuilder().setMatch(match.get());
        }
        target.findUsageError().ifPresent(message -> {
            throw usageError(message);
        });
        RetireJobRequest.Builder request = RetireJobRequest.newBuilder().setJob(target.job());
        target.checkId().ifPresent(request::setCheck);
        return request;
    }

    private ExitCode retire(Endpoints endpoints, RetireJobRequest.Builder request) {
        RetireJobReply reply = endpoints.stub().retireJob(request.build());
        long deletionId = reply.getDeletion();
        printWithWarnings(
                new Report()
                        .addField("deleted", Cell.of(reply.getGroups()))
                        .addField("deletion", deletionId == 0 ? Cell.empty() : Cell.of(deletionId)),
                reply);
        CliMessages.notRestorableWarning(reply.getNotRestorable()).ifPresent(this::printMessage);
        if (deletionId != 0) {
            printMessage("'quorumgate group restore --deletion " + deletionId + "' undoes it");
        } else if (reply.getNotRestorable() < reply.getGroups()) {
            printMessage("'quorumgate group restore --dry-run' shows the deletion id needed to undo it");
        }
        return ExitCode.DONE;
    }

    private void printWithWarnings(Report report, RetireJobReply reply) {
        printReport(
                format() == OutputFormat.TABLE
                        ? report
                        : report.addField("warnings", Cell.of(List.copyOf(reply.getWarningsList()))));
        reply.getWarningsList().forEach(warning -> printMessage("warning: " + warning));
    }
}
