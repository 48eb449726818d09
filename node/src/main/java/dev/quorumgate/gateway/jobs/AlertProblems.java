package dev.quorumgate.gateway.jobs;

import dev.quorumgate.common.tree.TopK;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Selects the problems of a job that get an alert. The problems that began last come first, so a new one always has an
 * alert, and the same alerts keep firing while a large fleet fails repeatedly.
 */
final class AlertProblems {
    static final int MAX = 100;

    private static final long DAY_NANOS = TimeUnit.DAYS.toNanos(1);

    enum Kind {
        FAILURE,
        FLAPPING,
        MISSED_RUN
    }

    /**
     * A failure, flapping check or missed run.
     *
     * @param checks the checks that share the alert
     * @param subject the one of them that the alert describes
     * @param beganNanos when the problem began, but no earlier than the day of its last failure
     * @param isInfo true if the problem sends no notification by default. It then displaces no other problem
     */
    record Problem(Kind kind, List<CheckSummary> checks, CheckSummary subject, long beganNanos, boolean isInfo) {}

    private final JobEvaluation evaluation;
    private final TopK<Problem> first =
            new TopK<>(Comparator.comparing(Problem::isInfo).thenComparingLong(problem -> -problem.beganNanos), MAX);

    private AlertProblems(JobEvaluation evaluation) {
        this.evaluation = evaluation;
    }

    static List<Problem> of(JobEvaluation evaluation) {
        AlertProblems problems = new AlertProblems(evaluation);
        problems.addFailures();
        problems.addMissedRuns();
        return problems.first.toSortedList();
    }

    private void addFailures() {
        for (CheckSummary check : evaluation.troubled()) {
            if (check.isFailing() || check.isFlapping()) {
                Kind kind = check.isFailing() ? Kind.FAILURE : Kind.FLAPPING;
                // A check that keeps failing comes before one that failed days ago, but keeps its place all day.
                long lastNanos = Math.max(
                        check.trouble().failedAtNanos(), check.trouble().lastFailureNanos());
                long sinceNanos = Math.max(check.trouble().failingSinceNanos(), lastNanos - lastNanos % DAY_NANOS);
                first.offer(new Problem(kind, List.of(check), check, sinceNanos, false));
            }
        }
    }

    private void addMissedRuns() {
        List<CheckSummary> missed = evaluation.missedChecks();
        Map<List<?>, IntStream.Builder> shared = new LinkedHashMap<>();
        for (int i = 0; i < missed.size(); i++) {
            CheckSummary check = missed.get(i);
            Optional<List<?>> alert = check.trouble().sharedAlert();
            if (alert.isPresent()) {
                shared.computeIfAbsent(alert.get(), any -> IntStream.builder()).add(i);
            } else {
                addMissedRun(List.of(check), check);
            }
        }
        for (IntStream.Builder positions : shared.values()) {
            List<CheckSummary> checks = CheckSummaries.selectAt(missed, positions.build());
            addMissedRun(checks, Collections.min(checks, Comparator.comparingLong(CheckSummary::deadlineSeconds)));
        }
        List<CheckSummary> wholeJob = evaluation.checksOfMissedJobWideRun();
        if (!wholeJob.isEmpty()) {
            addMissedRun(wholeJob, Collections.min(wholeJob, CheckSummary.LATEST_RUN));
        }
    }

    /** A job that pings wants to be monitored, whereas a push may only deliver metrics. */
    private void addMissedRun(List<CheckSummary> checks, CheckSummary subject) {
        first.offer(new Problem(
                Kind.MISSED_RUN,
                checks,
                subject,
                TimeUnit.SECONDS.toNanos(evaluation.deadlineOf(subject)),
                subject.usesLearnedInterval()
                        && !evaluation.snapshot().runCounters().hasPinged()));
    }
}
