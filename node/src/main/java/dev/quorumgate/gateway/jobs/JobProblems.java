package dev.quorumgate.gateway.jobs;

import com.google.common.base.Suppliers;
import com.google.common.collect.ComparisonChain;
import dev.quorumgate.common.tree.TopK;
import dev.quorumgate.gateway.checks.AlertLabels;
import dev.quorumgate.gateway.jobs.model.FailureCause;
import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.gateway.jobs.policy.JobPolicy;
import dev.quorumgate.state.runs.JobRunCounters;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The overdue and failing jobs, for the node's metrics. A job can be in both lists, and each list has the most recent
 * problems first.
 *
 * @param overdue how long each job has been overdue
 * @param runCounters the run counters by job, with the most recently failed jobs first
 * @param overviews the states of the jobs with run counters, and of up to {@link #JOBS_MAX} others that are paused or
 *     have a problem
 */
public record JobProblems(
        List<Map.Entry<String, Duration>> overdue,
        List<FailureCause> failing,
        List<JobAlert> alerts,
        List<Map.Entry<String, JobRunCounters>> runCounters,
        List<Overview> overviews,
        long nowNanos) {
    /** The maximum length of each job list, which bounds the number of series in a scrape. */
    public static final int JOBS_MAX = 1000;

    /** The maximum number of alerts across all jobs. Every job gets its first alert before any job gets a second. */
    public static final int ALERTS_MAX = 2000;

    /** What a dashboard shows of a job. The team and the display name may be empty. */
    public record Overview(String job, Job.State state, String team, String displayName) {}

    /**
     * Finds the problems in a view that is filtered for a client. They never include details, because everybody who can
     * query Prometheus or receives its alerts would see them.
     */
    public static JobProblems of(JobEvaluator evaluator) {
        Instant now = evaluator.now();
        TopK<JobAlert> alerts = new TopK<>(JobProblems::compareUrgency, ALERTS_MAX);
        TopK<Map.Entry<String, Duration>> overdue = new TopK<>(
                Map.Entry.<String, Duration>comparingByValue().thenComparing(Map.Entry.comparingByKey()), JOBS_MAX);
        TopK<FailureCause> failing = new TopK<>(JobProblems::compareRecency, JOBS_MAX);
        Map<String, Job.State> states = new TreeMap<>();
        Map<String, Job.State> otherStates = new TreeMap<>();
        List<Map.Entry<String, JobRunCounters>> runCounters = collectRunCounters(evaluator);
        Set<String> counted = runCounters.stream().map(Map.Entry::getKey).collect(Collectors.toSet());
        evaluator.scanJobs(
                /* onlyProblems= */ true, (job, healthyState, lastRunNanos) -> {
                    if (healthyState != null) {
                        if (counted.remove(job)) {
                            states.put(job, healthyState);
                        }
                        return;
                    }
                    JobStatus status = evaluator.statusOf(job);
                    if (counted.remove(job)) {
                        status.state().ifPresent(state -> states.put(job, state));
                    } else if (otherStates.size() < JOBS_MAX) {
                        status.state()
                                .filter(state -> state.isProblem() || state == Job.State.PAUSED)
                                .ifPresent(state -> otherStates.put(job, state));
                    }
                    status.failure().ifPresent(failing::offer);
                    status.alerts().forEach(alert -> alerts.offer(alert.at(now)));
                    status.overdueAt().ifPresent(since -> overdue.offer(Map.entry(job, Duration.between(since, now))));
                });
        states.putAll(otherStates);
        // The scan skips only jobs without settings or problems.
        counted.stream()
                .filter(evaluator.view()::hasJob)
                .sorted()
                .forEach(job -> states.put(
                        job,
                        JobEvaluation.stateWithoutProblem(
                                JobPolicy.NONE, 0, evaluator.reader().learnedDueTimeOf(job))));
        return new JobProblems(
                overdue.toSortedList(),
                failing.toSortedList(),
                alerts.toSortedList(),
                runCounters,
                states.entrySet().stream()
                        .map(each -> toOverview(each.getKey(), each.getValue(), evaluator))
                        .toList(),
                ChronoUnit.NANOS.between(Instant.EPOCH, now));
    }

    // With chained comparators, sorting took a fifth of a scrape in which 10,000 jobs fail.
    private static int compareUrgency(JobAlert first, JobAlert second) {
        return ComparisonChain.start()
                .compare(first.rank(), second.rank())
                .compare(second.since(), first.since())
                .compare(first.id(), second.id())
                .result();
    }

    private static int compareRecency(FailureCause first, FailureCause second) {
        int byTime = Long.compare(second.timeNanos(), first.timeNanos());
        return byTime != 0 ? byTime : first.key().compareTo(second.key());
    }

    /** Returns a copy whose overdue alerts mention rejected requests. Asks for them only if there is such an alert. */
    public JobProblems explainWith(Supplier<StandingRejections> source) {
        Supplier<StandingRejections> rejections = Suppliers.memoize(source::get);
        List<JobAlert> explained = alerts.stream()
                .map(alert -> alert.isOverdue() ? alert.explainWith(rejections.get()) : alert)
                .toList();
        return new JobProblems(overdue, failing, explained, runCounters, overviews, nowNanos);
    }

    private static Overview toOverview(String job, Job.State state, JobEvaluator evaluator) {
        Function<String, String> label = name -> String.join("", evaluator.findAlertLabelValues(job, name, 1));
        return new Overview(job, state, label.apply(AlertLabels.TEAM), label.apply(AlertLabels.DISPLAY_NAME));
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
