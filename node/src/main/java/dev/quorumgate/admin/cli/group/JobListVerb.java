package dev.quorumgate.admin.cli.group;

import dev.quorumgate.admin.cli.base.Endpoints;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.admin.cli.base.OnlineVerb;
import dev.quorumgate.admin.cli.base.Texts;
import dev.quorumgate.admin.cli.output.Cell;
import dev.quorumgate.admin.cli.output.Mood;
import dev.quorumgate.admin.cli.output.Report;
import dev.quorumgate.common.text.Utf16;
import dev.quorumgate.proto.admin.JobSummary;
import dev.quorumgate.proto.admin.ListJobsReply;
import dev.quorumgate.proto.admin.ListJobsRequest;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code job list}. */
@Command(
        name = "list",
        description = "List jobs with their state and usual interval. Failing and overdue jobs come first.")
public final class JobListVerb extends OnlineVerb {
    private static final int REASON_LENGTH_MAX = 80;

    /** The most jobs that a node returns for one call. */
    private static final int PAGE_MAX = 1000;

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
                .column("failure");
        for (JobSummary job : reply.getJobsList()) {
            jobs.row(
                    Cell.of(job.getJob()),
                    state(job),
                    Cell.of(job.getGroups()),
                    Texts.time(job.getPushNanos()),
                    interval(job),
                    Texts.time(job.getDueNanos()),
                    failure(job.getFailureReason()));
        }
        show(report);
        if (reply.getJobsCount() < reply.getTotal()) {
            say("these are " + reply.getJobsCount() + " of " + reply.getTotal()
                    + " jobs; --limit=0 without --offset shows all");
        }
        reply.getSilentList().forEach(member -> say(JobRefusedVerb.missing(member)));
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

    private static Cell interval(JobSummary job) {
        long seconds = job.getIntervalSeconds();
        return seconds == 0
                ? new Cell(null, "too few runs", Mood.PLAIN)
                : Cell.of(seconds, job.getRegular() ? Cell.describe(Duration.ofSeconds(seconds)) : "irregular");
    }

    /** People get the beginning, and {@code job refused} has the rest. */
    private static Cell failure(String reason) {
        String line = reason.lines().findFirst().orElse("");
        return line.isEmpty() ? Cell.nothing() : Cell.of(reason, Utf16.cut(line, REASON_LENGTH_MAX));
    }
}
