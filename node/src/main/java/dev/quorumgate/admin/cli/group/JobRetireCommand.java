package dev.quorumgate.admin.cli.group;

import dev.quorumgate.admin.cli.base.CliMessages;
import dev.quorumgate.admin.cli.base.Endpoints;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.admin.cli.base.OnlineCommand;
import dev.quorumgate.admin.cli.output.Cell;
import dev.quorumgate.admin.cli.output.OutputFormat;
import dev.quorumgate.admin.cli.output.Report;
import dev.quorumgate.proto.admin.RetireJobReply;
import dev.quorumgate.proto.admin.RetireJobRequest;
import java.time.Duration;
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
public final class JobRetireCommand extends OnlineCommand {
    @Parameters(arity = "0..1", paramLabel = "NAME", description = "The job.")
    private Optional<String> name = Optional.empty();

    @Option(names = "--job", paramLabel = "NAME", description = "The job, as an alternative to the argument.")
    private Optional<String> job = Optional.empty();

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

    @Option(names = "--dry-run", description = "Show what would be retired.")
    private boolean isDryRun;

    @Option(
            names = "--expect",
            paramLabel = "N",
            description = "Retire the job or check only if it has exactly N groups.")
    private Optional<Long> expected = Optional.empty();

    @Option(names = "--yes", description = "Retire the job or check regardless of its number of groups.")
    private boolean isSure;

    @Override
    protected Duration maxWait() {
        return isDryRun ? timeout() : timeout().plus(STEPS);
    }

    @Override
    protected ExitCode run(Endpoints endpoints) {
        RetireJobRequest.Builder request = request();
        if (!isDryRun && (isSure || expected.isPresent())) {
            expected.ifPresent(request::setExpectedCount);
            return retire(endpoints, request);
        }
        RetireJobReply found =
                endpoints.stub().retireJob(request.setDryRun(true).build());
        if (found.getGroups() == 1 && !isDryRun) {
            return retire(endpoints, request.setDryRun(false).setExpectedCount(1));
        }
        Report report = new Report().fact("matching", Cell.of(found.getGroups()));
        Report.Section groups = report.section("groups").column("group");
        found.getMatchingList().forEach(group -> groups.row(CliMessages.group(group.getLabelsList())));
        showWithWarnings(report, found);
        if (found.getMatchingCount() < found.getGroups()) {
            say("showing " + found.getMatchingCount() + " of " + found.getGroups() + " groups");
        }
        if (isDryRun) {
            return ExitCode.DONE;
        }
        say("nothing was retired: it has " + found.getGroups() + " groups; --expect=" + found.getGroups()
                + " retires them, unless the count changes");
        return ExitCode.REFUSED;
    }

    private RetireJobRequest.Builder request() {
        if (name.isPresent() == job.isPresent()) {
            throw usage("specify one job, as the argument or with --job");
        }
        if (check.isPresent() && !labels.isEmpty()) {
            throw usage("use -g or --check, not both");
        }
        RetireJobRequest.Builder request = RetireJobRequest.newBuilder().setJob(name.orElseGet(job::orElseThrow));
        check.ifPresent(request::setCheck);
        if (!labels.isEmpty()) {
            request.setCheck(labels.entrySet().stream()
                    .map(label -> quoted(label.getKey()) + "=" + quoted(label.getValue()))
                    .collect(Collectors.joining(",")));
        }
        return request;
    }

    private static String quoted(String text) {
        return "\"" + text.replace("\\", "\\\\").replace("\"", "\\\"") + "\"";
    }

    private ExitCode retire(Endpoints endpoints, RetireJobRequest.Builder request) {
        RetireJobReply reply = endpoints.stub().retireJob(request.build());
        long id = reply.getDeletion();
        showWithWarnings(
                new Report()
                        .fact("deleted", Cell.of(reply.getGroups()))
                        .fact("deletion", id == 0 ? Cell.nothing() : Cell.of(id)),
                reply);
        CliMessages.notRestorable(reply.getNotRestorable()).ifPresent(this::say);
        if (id != 0) {
            say("'quorumgate group restore --deletion " + id + "' undoes it");
        } else if (reply.getNotRestorable() < reply.getGroups()) {
            say("'quorumgate group restore --dry-run' shows the deletion id needed to undo it");
        }
        return ExitCode.DONE;
    }

    private void showWithWarnings(Report report, RetireJobReply reply) {
        show(
                format() == OutputFormat.TABLE
                        ? report
                        : report.fact("warnings", Cell.of(List.copyOf(reply.getWarningsList()))));
        reply.getWarningsList().forEach(warning -> say("warning: " + warning));
    }
}
