package dev.quorumgate.gateway.jobs;

import dev.quorumgate.common.tree.TopK;
import dev.quorumgate.gateway.jobs.model.FailureCause;
import dev.quorumgate.gateway.jobs.model.Job;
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
 * @param counts the run counters by job, with the most recently failed jobs first
 */
public record JobProblems(
        List<Map.Entry<String, Duration>> overdue,
        List<FailureCause> failing,
        List<JobAlert> alerts,
        List<Map.Entry<String, JobRunCounters>> counts,
        long nowNanos) {
    /** The maximum length of each job list, which bounds the number of series in a scrape. */
    public static final int JOBS_MAX = 1000;

    /** The maximum number of alerts across all jobs. Every job gets its first alert before any job gets a second. */
    public static final int ALERTS_MAX = 2000;

    public static JobProblems of(StateView view, Instant now) {
        return of(new JobEvaluator(view, Permissions.ALL, now));
    }

    public static JobProblems of(JobEvaluator judge) {
        Instant now = judge.now();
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
        judge.reader()
                .glance(
                        /* onlyProblems= */ true, (job, plainState, lastRunNanos) -> {
                            JobEvaluation verdict =
                                    plainState == null || plainState == Job.State.OVERDUE ? judge.verdict(job) : null;
                            if (verdict != null && verdict.exists()) {
                                verdict.latestFailure().ifPresent(failing::offer);
                                JobAlert.of(verdict).forEach(alerts::offer);
                                verdict.next()
                                        .map(ExpectedRun::due)
                                        .filter(due -> due.isOverdue(now))
                                        .ifPresent(due ->
                                                overdue.offer(Map.entry(job, Duration.between(due.overdueAt(), now))));
                            }
                        });
        return new JobProblems(
                overdue.sorted(),
                failing.sorted(),
                alerts.sorted(),
                counts(judge),
                ChronoUnit.NANOS.between(Instant.EPOCH, now));
    }

    private static List<Map.Entry<String, JobRunCounters>> counts(JobEvaluator judge) {
        TopK<Map.Entry<String, JobRunCounters>> first = new TopK<>(
                Comparator.<Map.Entry<String, JobRunCounters>>comparingLong(
                                each -> -each.getValue().failedAtNanos())
                        .thenComparing(Map.Entry.comparingByKey()),
                JOBS_MAX);
        judge.reader().forEachLedger((job, ledger) -> first.offer(Map.entry(job, ledger)));
        return first.sorted();
    }
}
