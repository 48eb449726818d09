package dev.quorumgate.admin.cli.group;

import dev.quorumgate.admin.cli.base.Endpoints;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.admin.cli.base.OnlineVerb;
import dev.quorumgate.admin.cli.base.Texts;
import dev.quorumgate.admin.cli.output.Cell;
import dev.quorumgate.admin.cli.output.Mood;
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
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code job list}. */
@Command(
        name = "list",
        description =
                "List jobs with their state, their schedule and their last runs: . is ok, X failed, and _ was missed. Failing and overdue jobs come first. With --job, it also shows the output of the last failure.")
public final class JobListVerb extends OnlineVerb {
    private static final int REASON_LENGTH_MAX = 80;
    private static final int GROUPS_NAMED_MAX = 3;

    /** The jobs of one call. With their runs and outputs, more could exceed the size of a message. */
    private static final int PAGE_MAX = 200;

    @Option(names = "--job", paramLabel = "NAME", description = "Only this job.")
    private String name = "";

    @Option(names = "--state", paramLabel = "STATE", description = "Only jobs that are failing, overdue, new or ok.")
    private String state = "";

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
        Report report = new Report();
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
            jobs.row(
                    Cell.of(job.getJob()),
                    state(job),
                    Cell.of(job.getGroups()),
                    Texts.time(job.getPushNanos()),
                    interval(job),
                    Texts.time(job.getDueNanos()),
                    failure(job),
                    runs(job),
                    overdueGroups(job),
                    Cell.of(job.getOverdueGroups()),
                    orNothing(job.getFailureCause()),
                    job.getFailureLabelsCount() == 0 ? Cell.nothing() : Texts.group(job.getFailureLabelsList()),
                    Texts.time(job.getNextNanos()),
                    orNothing(job.getCron()),
                    orNothing(job.getTimezone()),
                    orNothing(job.getLastOutput()));
        }
        show(report);
        if (!name.isEmpty()) {
            reply.getJobsList().forEach(this::sayDetails);
        }
        if (reply.getJobsCount() < reply.getTotal()) {
            say("these are " + reply.getJobsCount() + " of " + reply.getTotal()
                    + " jobs; --limit=0 without --offset shows all");
        }
        return ExitCode.DONE;
    }

    /** A job whose state changes between two pages moves in the list, so it may occur twice. Its latest row counts. */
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
                            .setLimit(Math.min(rows - received, PAGE_MAX))
                            .setOffset(offset + received)
                            .build());
            page.getJobsList().forEach(job -> jobs.put(job.getJob(), job));
            received += page.getJobsCount();
        } while (page.getJobsCount() > 0 && received < rows && (long) offset + received < page.getTotal());
        return page.toBuilder().clearJobs().addAllJobs(jobs.values()).build();
    }

    private static Cell orNothing(String text) {
        return text.isEmpty() ? Cell.nothing() : Cell.of(text);
    }

    private static Cell state(JobSummary job) {
        return Cell.of(job.getState())
                .in(
                        switch (job.getState()) {
                            case "failing" -> Mood.BAD;
                            case "overdue" -> Mood.WARNING;
                            case "ok" -> Mood.GOOD;
                            default -> Mood.PLAIN;
                        });
    }

    private void sayDetails(JobSummary job) {
        job.getWarningsList().forEach(warning -> say("warning: " + warning));
        if (!job.getDescription().isEmpty()) {
            say(job.getDescription());
        }
        if (job.getNextNanos() != 0) {
            say("the next run is expected at " + Instant.ofEpochSecond(0, job.getNextNanos()));
        }
        if (!job.getSuggestedRule().isEmpty()) {
            say("its history does not show when it should run; a rule can say that:");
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
                    Mood.PLAIN);
        }
        return Cell.of(
                seconds,
                !job.getCron().isEmpty()
                        ? job.getCron() + " " + job.getTimezone()
                        : job.getRegular() ? Cell.describe(Duration.ofSeconds(seconds)) : "irregular");
    }

    private static Cell runs(JobSummary job) {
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
            marks.append(run.getResult().equals("ok") ? '.' : run.getResult().equals("failed") ? 'X' : '_');
        }
        return Cell.of(data, marks.isEmpty() ? "-" : marks.toString());
    }

    /** People get the beginning, and the group if the job has several. */
    private static Cell failure(JobSummary job) {
        String line = job.getFailureReason().lines().findFirst().orElse("");
        String where = job.getFailureLabelsCount() > 1 ? withoutJob(job.getFailureLabelsList()) + " " : "";
        return line.isEmpty()
                ? Cell.nothing()
                : Cell.of(job.getFailureReason(), where + Utf16.cut(line, REASON_LENGTH_MAX));
    }

    private static Cell overdueGroups(JobSummary job) {
        List<List<Label>> keys = job.getFirstOverdueList().stream()
                .map(GroupSummary::getLabelsList)
                .toList();
        String named = keys.stream()
                .limit(GROUPS_NAMED_MAX)
                .map(JobListVerb::withoutJob)
                .collect(Collectors.joining(" "));
        return Cell.of(
                keys.stream().map(key -> Texts.group(key).data()).toList(),
                keys.isEmpty()
                        ? "-"
                        : job.getOverdueGroups() + " of " + job.getJudgedGroups() + ": " + named
                                + (job.getOverdueGroups() > GROUPS_NAMED_MAX ? " …" : ""));
    }

    private static String withoutJob(List<Label> jobFirst) {
        return Utf16.cut(Texts.group(jobFirst.subList(1, jobFirst.size())).text(), REASON_LENGTH_MAX);
    }
}
