package dev.quorumgate.gateway.jobs;

import dev.quorumgate.common.tree.TopK;
import dev.quorumgate.gateway.jobs.model.FailureCause;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.runs.JobRunCounters;
import dev.quorumgate.state.view.StateView;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * The overdue and failing jobs, for the node's metrics. A job can be in both lists, and each list has the most recent
 * problems first.
 *
 * @param overdue how long each job has been overdue
 * @param runCounters the run counters by job, with the most recently failed jobs first
 */
public record JobProblems(
        List<Map.Entry<String, Duration>> overdue,
        List<FailureCause> failing,
        List<JobAlert> alerts,
        List<Map.Entry<String, JobRunCounters>> runCounters,
        long nowNanos) {
    /** The maximum length of each job list, which bounds the number of series in a scrape. */
    public static final int JOBS_MAX = 1000;

    /** The maximum number of alerts across all jobs. Every job gets its first alert before any job gets a second. */
    public static final int ALERTS_MAX = 2000;

    public static JobProblems of(StateView view, Instant now) {
        return of(view, Permissions.ALL, now);
    }

    /**
     * Finds the problems in a view that is filtered for a client. They never include details, because everybody who can
     * query Prometheus or receives its alerts would see them.
     */
    public static JobProblems of(StateView view, Permissions permissions, Instant now) {
        return of(JobEvaluator.forScrape(view, permissions, now));
    }

    static JobProblems of(JobEvaluator evaluator) {
        Instant now = evaluator.now();
        TopK<JobAlert> alerts = new TopK<>(
                Comparator.comparingInt(JobAlert::rank)
                        .thenComparing(JobAlert::since, Comparator.reverseOrder())
                        .thenComparingLong(JobAlert::id),
                ALERTS_MAX);
        TopK<Map.Entry<String, Duration>> overdue = new TopK<>(
                Map.Entry.<String, Duration>comparingByValue().thenComparing(Map.Entry.comparingByKey()), JOBS_MAX);
        TopK<FailureCause> failing = new TopK<>(
                Comparator.comparingLong(FailureCause::timeNanos).reversed().thenComparing(FailureCause::key),
                JOBS_MAX);
        evaluator.forEachPossibleProblem((job, status) -> {
            status.failure().ifPresent(failing::offer);
            status.alerts().forEach(alert -> alerts.offer(alert.at(now)));
            status.overdueAt().ifPresent(since -> overdue.offer(Map.entry(job, Duration.between(since, now))));
        });
        return new JobProblems(
                overdue.toSortedList(),
                failing.toSortedList(),
                alerts.toSortedList(),
                collectRunCounters(evaluator),
                ChronoUnit.NANOS.between(Instant.EPOCH, now));
    }

    private static List<Map.Entry<String, JobRunCounters>> collectRunCounters(JobEvaluator evaluator) {
        TopK<Map.Entry<String, JobRunCounters>> top = new TopK<>(
                Comparator.<Map.Entry<String, JobRunCounters>>comparingLong(
                                each -> -each.getValue().failedAtNanos())
                        .thenComparing(Map.Entry.comparingByKey()),
                JOBS_MAX);
        evaluator.reader().forEachRunCounters((job, counters) -> top.offer(Map.entry(job, counters)));
        return top.toSortedList();
    }
}
