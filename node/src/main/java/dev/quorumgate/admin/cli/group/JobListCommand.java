package dev.quorumgate.admin.cli.group;

import dev.quorumgate.admin.cli.base.CliException;
import dev.quorumgate.admin.cli.base.CliMessages;
import dev.quorumgate.admin.cli.base.Endpoints;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.admin.cli.base.OnlineCommand;
import dev.quorumgate.admin.cli.base.Terminal;
import dev.quorumgate.admin.cli.output.Cell;
import dev.quorumgate.admin.cli.output.CellStyle;
import dev.quorumgate.admin.cli.output.OutputFormat;
import dev.quorumgate.admin.cli.output.Report;
import dev.quorumgate.common.text.Utf16;
import dev.quorumgate.proto.admin.GroupSummary;
import dev.quorumgate.proto.admin.JobSummary;
import dev.quorumgate.proto.admin.Label;
import dev.quorumgate.proto.admin.ListJobsReply;
import dev.quorumgate.proto.admin.ListJobsRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code job list}: lists jobs with their state, schedule and recent runs. */
@Command(
        name = "list",
        description = "List jobs with their state, schedule and recent runs ('.' succeeded, 'X' failed, '_' missed)."
                + " Failing and overdue jobs come first. With --job, also explain the state,"
                + " and show the checks and the output of the last failure.")
public final class JobListCommand extends OnlineCommand {
    private static final int REASON_LENGTH_MAX = 80;
    private static final int GROUPS_NAMED_MAX = 3;

    /**
     * The maximum number of jobs per RPC. With their runs and outputs, more jobs could exceed the message size limit.
     */
    private static final int PAGE_MAX = 200;

    /**
     * JSON API fields that get the suffix {@code _details} in the CLI output, because scripts rely on a shorter value
     * under the same name.
     */
    private static final Set<String> TAKEN_NAMES = Set.of("last_output", "overdue_groups");

    /** The columns to hide in a narrow terminal, in this order. */
    private static final List<String> OPTIONAL_COLUMNS =
            List.of("groups", "due_time", "interval_seconds", "overdue_groups", "runs", "push_time", "last_run");

    @Option(names = "--job", paramLabel = "NAME", description = "Only this job.")
    private String name = "";

    @Option(names = "--state", paramLabel = "STATE", description = "Only jobs that are failing, overdue, new or ok.")
    private String state = "";

    @Option(
            names = "--search",
            paramLabel = "TEXT",
            description = "Only jobs with these words or labels, as on the jobs page, such as 'team=data'.")
    private String search = "";

    @Mixin
    private LimitOption limit = new LimitOption();

    @Option(names = "--offset", paramLabel = "N", description = "Skip the first N jobs.")
    private int offset;

    @Override
    protected Duration maxWait() {
        return limit.rows(format()) > PAGE_MAX ? timeout().plus(STEPS) : timeout();
    }

    @Override
    protected ExitCode run(Endpoints endpoints) {
        ListJobsReply reply = allPages(endpoints);
        OptionalInt width = format() == OutputFormat.TABLE ? Terminal.width() : OptionalInt.empty();
        // In a terminal, grouping labels would take several lines for each job.
        boolean namesGroups = width.isEmpty() || reply.getJobsCount() == 1;
        Report report = new Report();
        if (format() != OutputFormat.TABLE) {
            report.fact("total", Cell.of(reply.getTotal()))
                    .fact("unreachable_members", Cell.of(List.copyOf(reply.getSilentList())))
                    .fact("applied_index", reply.hasAppliedIndex() ? Cell.of(reply.getAppliedIndex()) : Cell.nothing());
        }
        Report.Section jobs = report.section("jobs")
                .column("job")
                .column("state")
                .number("groups")
                .column("push_time", "LAST PUSH")
                .column("interval_seconds", "INTERVAL")
                .column("due_time", "OVERDUE")
                .column("failure")
                .column("runs")
                .column("overdue_groups", "OVERDUE GROUPS")
                .fields(
                        "overdue_group_count",
                        "failure_cause",
                        "failure_group",
                        "next_time",
                        "cron",
                        "timezone",
                        "last_output");
        for (JobSummary job : reply.getJobsList()) {
            ApiObject api = ApiObject.parse(job.getJson());
            jobs.row(
                    Cell.of(job.getJob()),
                    state(job.getState()),
                    Cell.of(job.getGroups()),
                    CliMessages.time(job.getPushNanos()),
                    interval(job),
                    CliMessages.time(job.getDueNanos()),
                    failure(job, namesGroups),
                    runs(job, api),
                    overdueGroups(job, namesGroups),
                    Cell.of(job.getOverdueGroups()),
                    orNothing(job.getFailureCause()),
                    job.getFailureLabelsCount() == 0 ? Cell.nothing() : CliMessages.group(job.getFailureLabelsList()),
                    CliMessages.time(job.getNextNanos()),
                    orNothing(job.getCron()),
                    orNothing(job.getTimezone()),
                    orNothing(job.getLastOutput()));
            Map<String, @Nullable Object> further = new LinkedHashMap<>();
            api.fields()
                    .forEach((key, value) -> further.put(TAKEN_NAMES.contains(key) ? key + "_details" : key, value));
            jobs.further(further);
            if (format() == OutputFormat.TABLE && !name.isEmpty()) {
                addChecks(report, api.objects("checks"));
            }
        }
        showFitted(report, width);
        if (needsJson()
                && reply.getJobsList().stream().anyMatch(job -> job.getJson().isEmpty())) {
            say("some details are missing, because "
                    + (reply.hasAppliedIndex()
                            ? "a job is too large; /api/v2/jobs has them"
                            : "the node runs an earlier version"));
        }
        if (!name.isEmpty()) {
            reply.getJobsList().forEach(this::sayDetails);
        }
        if (reply.getJobsCount() < reply.getTotal()) {
            say("showing " + reply.getJobsCount() + " of " + reply.getTotal()
                    + " jobs; --limit=0 without --offset shows all");
        }
        return ExitCode.DONE;
    }

    private void showFitted(Report report, OptionalInt width) {

        List<String> hidden = width.isPresent() ? report.fitTo(width.getAsInt(), OPTIONAL_COLUMNS) : List.of();
        show(report);
        if (!hidden.isEmpty()) {
            say("hidden: " + String.join(", ", hidden) + "; '| less -S' shows all");
        }
    }

    /**
     * Fetches the requested jobs page by page. A job whose state changes between pages moves in the list, and may be
     * returned twice; its latest row is kept.
     */
    private ListJobsReply allPages(Endpoints endpoints) {
        int rows = limit.rows(format());
        Map<String, JobSummary> jobs = new LinkedHashMap<>();
        int received = 0;
        ListJobsReply page;
        do {
            page = endpoints
                    .stub(timeout())
                    .listJobs(ListJobsRequest.newBuilder()
                            .setJob(name)
                            .setState(state)
                            .setSearch(search)
                            .setWithJson(needsJson())
                            .setLimit(Math.min(rows - received, PAGE_MAX))
                            .setOffset(offset + received)
                            .build());
            if (!search.isEmpty() && !page.hasAppliedIndex()) {
                throw new CliException(ExitCode.FAILED, "the node runs an earlier version, which cannot search jobs");
            }
            page.getJobsList().forEach(job -> jobs.put(job.getJob(), job));
            received += page.getJobsCount();
        } while (page.getJobsCount() > 0 && received < rows && (long) offset + received < page.getTotal());
        return page.toBuilder().clearJobs().addAllJobs(jobs.values()).build();
    }

    private boolean needsJson() {
        return format() != OutputFormat.TABLE || !name.isEmpty();
    }

    private static void addChecks(Report report, List<ApiObject> checks) {
        Report.Section section = report.section("checks")
                .column("check")
                .column("state")
                .column("last_run")
                .column("runs")
                .column("explanation");
        for (ApiObject check : checks) {
            String lastRun = check.text("push_time");
            section.row(
                    Cell.of(check.text("id")),
                    state(check.text("state")),
                    lastRun.isEmpty() ? Cell.nothing() : Cell.time(Instant.parse(lastRun), Instant.now()),
                    Cell.of(check.objects("runs").stream()
                            .map(run -> mark(run.text("result")))
                            .collect(Collectors.joining())),
                    Cell.of(check.text("explanation")));
        }
    }

    private static String mark(String result) {
        return result.equals("ok") ? "." : result.equals("failed") ? "X" : "_";
    }

    private static Cell orNothing(String text) {
        return text.isEmpty() ? Cell.nothing() : Cell.of(text);
    }

    private static Cell state(String word) {
        return Cell.of(word)
                .in(
                        switch (word) {
                            case "failing" -> CellStyle.BAD;
                            case "overdue" -> CellStyle.WARNING;
                            case "ok" -> CellStyle.GOOD;
                            default -> CellStyle.PLAIN;
                        });
    }

    private void explain(ApiObject job) {
        job.text("explanation").lines().forEach(this::say);
        List<ApiObject> checks = job.objects("checks");
        if (job.fields().get("check_count") instanceof Number count && count.intValue() > checks.size()) {
            say("showing " + checks.size() + " of " + count + " checks, with problems first");
        }
        checks.stream()
                .flatMap(check -> check.objects("advice").stream())
                .distinct()
                .forEach(advice -> {
                    say(advice.text("text"));
                    say("  in a ping: ?" + advice.text("parameter"));
                    say("  or in the rules:");
                    advice.text("rule").lines().forEach(line -> say("    " + line));
                });
    }

    private void sayDetails(JobSummary job) {
        explain(ApiObject.parse(job.getJson()));
        job.getWarningsList().forEach(warning -> say("warning: " + warning));
        if (!job.getDescription().isEmpty()) {
            say(job.getDescription());
        }
        if (job.getNextNanos() != 0) {
            say("the next run is expected at " + Instant.ofEpochSecond(0, job.getNextNanos()));
        }
        if (!job.getSuggestedRule().isEmpty()) {
            say("no schedule can be inferred from its history; you can set one with a rule:");
            job.getSuggestedRule().lines().forEach(line -> say("  " + line));
        }
        if (!job.getLastOutput().isEmpty()) {
            say("the output of its last failure ends with:");
            job.getLastOutput().lines().forEach(line -> say("  " + line));
        }
    }

    private static Cell interval(JobSummary job) {
        long seconds = job.getIntervalSeconds();
        if (seconds == 0) {
            return new Cell(
                    null,
                    job.getSuggestedRule().isEmpty() && !job.getState().equals("new") ? "-" : "too few runs",
                    CellStyle.PLAIN);
        }
        if (!job.getCron().isEmpty()) {
return Cell.of(seconds, job.getCron() + " " + job.getTimezone());
}
return Cell.of(seconds, job.getRegular() ? Cell.describe(Duration.ofSeconds(seconds)) : "irregular");
    }

    /**
     * Returns the cell for a job's recent runs. Structured output prefers the runs in the JSON API object, which have
     * more fields, but which older nodes do not send.
     */
    private static Cell runs(JobSummary job, ApiObject api) {
        List<Map<String, Object>> data = new ArrayList<>();
        StringBuilder marks = new StringBuilder();
        for (JobSummary.Run run : job.getRunsList()) {
            Map<String, Object> each = new LinkedHashMap<>();
            each.put("time", Instant.ofEpochSecond(0, run.getTimeNanos()).toString());
            each.put("result", run.getResult());
            if (run.hasDurationNanos()) {
                each.put(
                        "duration_seconds",
                        Duration.ofNanos(run.getDurationNanos()).toMillis() / 1e3);
            }
            data.add(each);
            marks.append(mark(run.getResult()));
        }
        return Cell.of(
                Objects.requireNonNullElse(api.fields().get("runs"), data), marks.isEmpty() ? "-" : marks.toString());
    }

    /**
     * Returns the cell for a job's failure reason. A table shows only the truncated first line, optionally preceded by
     * the failing group's labels other than {@code job}.
     */
    private static Cell failure(JobSummary job, boolean namesGroups) {
        String line = job.getFailureReason().lines().findFirst().orElse("");
        String where =
                namesGroups && job.getFailureLabelsCount() > 1 ? withoutJob(job.getFailureLabelsList()) + " " : "";
        return line.isEmpty()
                ? Cell.nothing()
                : Cell.of(job.getFailureReason(), where + Utf16.cut(line, REASON_LENGTH_MAX));
    }

    private static Cell overdueGroups(JobSummary job, boolean namesGroups) {
        List<List<Label>> keys = job.getFirstOverdueList().stream()
                .map(GroupSummary::getLabelsList)
                .toList();
        String named = keys.stream()
                .limit(GROUPS_NAMED_MAX)
                .map(JobListCommand::withoutJob)
                .collect(Collectors.joining(" ", ": ", job.getOverdueGroups() > GROUPS_NAMED_MAX ? " …" : ""));
        return Cell.of(
                keys.stream().map(key -> CliMessages.group(key).data()).toList(),
                keys.isEmpty()
                        ? "-"
                        : job.getOverdueGroups() + " of " + job.getJudgedGroups() + (namesGroups ? named : ""));
    }

    private static String withoutJob(List<Label> jobFirst) {
        return Utf16.cut(CliMessages.group(jobFirst.subList(1, jobFirst.size())).text(), REASON_LENGTH_MAX);
    }
}
