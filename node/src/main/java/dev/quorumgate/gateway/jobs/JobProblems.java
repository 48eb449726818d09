package dev.quorumgate.gateway.jobs;

import dev.quorumgate.common.tree.FirstFew;
import dev.quorumgate.gateway.jobs.model.Fault;
import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.runs.Ledger;
import dev.quorumgate.state.view.Groups;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * The jobs that need attention, for the metrics of the node. A job can be in both lists. Each has the latest problems first.
 *
 * @param overdue the time for which each job has been overdue
 * @param counts the ledgers of the jobs that have failed last, and then of others
 *
 */
public record JobProblems(
        List<Map.Entry<String, Duration>> overdue,
        List<Fault> failing,
        List<JobAlert> alerts,
        List<Map.Entry<String, Ledger>> counts,
        long nowNanos) {
    /** The length of each list, which bounds the series of a scrape. */
    public static final int JOBS_MAX = 1000;

    /** Each job gets its first alert before any gets a second one. */
    public static final int ALERTS_MAX = 2000;

    public static JobProblems of(Groups view, Instant now) {
        return of(new JobJudge(view, Permissions.ALL, now));
    }

    public static JobProblems of(JobJudge judge) {
        Instant now = judge.now();
        FirstFew<JobAlert> alerts = new FirstFew<>(
                Comparator.comparingInt(JobAlert::rank)
                        .thenComparing(JobAlert::since, Comparator.reverseOrder())
                        .thenComparingLong(JobAlert::id),
                ALERTS_MAX);
        FirstFew<Map.Entry<String, Duration>> overdue = new FirstFew<>(
                Map.Entry.<String, Duration>comparingByValue().thenComparing(Map.Entry.comparingByKey()), JOBS_MAX);
        FirstFew<Fault> failing = new FirstFew<>(
                Comparator.comparingLong(Fault::timeNanos).reversed().thenComparing(Fault::key), JOBS_MAX);
        judge.reader()
                .glance(
                        /* onlyProblems= */ true, (job, plainState, lastRunNanos) -> {
                            Verdict verdict =
                                    plainState == null || plainState == Job.State.OVERDUE ? judge.verdict(job) : null;
                            if (verdict != null && verdict.exists()) {
                                verdict.latestFailure().ifPresent(failing::offer);
                                JobAlert.of(verdict).forEach(alerts::offer);
                                verdict.next()
                                        .map(Expectation::due)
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

    private static List<Map.Entry<String, Ledger>> counts(JobJudge judge) {
        FirstFew<Map.Entry<String, Ledger>> first = new FirstFew<>(
                Comparator.<Map.Entry<String, Ledger>>comparingLong(
                                each -> -each.getValue().failedAtNanos())
                        .thenComparing(Map.Entry.comparingByKey()),
                JOBS_MAX);
        judge.reader().forEachLedger((job, ledger) -> first.offer(Map.entry(job, ledger)));
        return first.sorted();
    }
}
