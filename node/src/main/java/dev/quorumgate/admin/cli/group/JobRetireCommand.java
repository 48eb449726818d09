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
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code job retire}: deletes the groups, runs and ping settings of a job or check, so that it is no longer expected to
 * run.
 */
@Command(
        name = "retire",
        description =
                "Retire a job or one check: delete its groups, its runs and its ping settings,"
                        + " so that it is no longer expected. If it has more than one group, --yes or --expect is required;"
                        + " without either, the groups are listed, and the exit code is 6. 'group restore' undoes the retirement.")
public final class JobRetireCommand extends DeletionCommand {
    @Parameters(arity = "0..1", paramLabel = "NAME", description = "The job.")
    private Optional<String> jobArgument = Optional.empty();

    @Option(names = "--job", paramLabel = "NAME", description = "The job, as an alternative to the argument.")
    private Optional<String> jobOption = Optional.empty();

    @Option(
            names = "-g",
            paramLabel = "LABEL=VALUE",
            description = "Only the check with exactly these labels besides job. Repeat the flag for each label.")
    private Map<String, String> labels = new TreeMap<>();

    @Option(
            names = "--check",
            paramLabel = "ID",
            description =
                    "Only this check, as 'job list --job' shows it. '{}' is the check with no labels besides job.")
    private Optional<String> check = Optional.empty();

    @Override
    protected ExitCode run(Endpoints endpoints) {
        RetireJobRequest.Builder request = buildRequest();
        if (isConfirmed()) {
            expectedCount.ifPresent(request::setExpectedCount);
            return retire(endpoints, request);
        }
        RetireJobReply preview =
                endpoints.stub().retireJob(request.setDryRun(true).build());
        if (preview.getGroups() == 1 && !isDryRun) {
            return retire(endpoints, request.setDryRun(false).setExpectedCount(1));
        }
        Report report = new Report().addField("matching", Cell.of(preview.getGroups()));
        Report.Section groups = report.addSection("groups").addColumn("group");
        preview.getMatchingList().forEach(group -> groups.addRow(CliMessages.labelsCell(group.getLabelsList())));
        printWithWarnings(report, preview);
        if (preview.getMatchingCount() < preview.getGroups()) {
            printMessage("showing " + preview.getMatchingCount() + " of " + preview.getGroups() + " groups");
        }
        return finishPreview("nothing was retired: it has " + preview.getGroups() + " groups; --expect="
                + preview.getGroups() + " retires them");
    }

    private RetireJobRequest.Builder buildRequest() {
        if (jobArgument.isPresent() == jobOption.isPresent()) {
            throw usageError("specify one job, as the argument or with --job");
        }
        if (check.isPresent() && !labels.isEmpty()) {
            throw usageError("use -g or --check, not both");
        }
        RetireJobRequest.Builder request =
                RetireJobRequest.newBuilder().setJob(jobArgument.orElseGet(jobOption::orElseThrow));
        check.ifPresent(request::setCheck);
        if (!labels.isEmpty()) {
            request.setCheck(labels.entrySet().stream()
                    .map(label -> quote(label.getKey()) + "=" + quote(label.getValue()))
                    .collect(Collectors.joining(",")));
        }
        return request;
    }

    private static String quote(String text) {
        return "\"" + text.replace("\\", "\\\\").replace("\"", "\\\"") + "\"";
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
