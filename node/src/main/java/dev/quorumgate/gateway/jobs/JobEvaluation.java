package dev.quorumgate.gateway.jobs;

import dev.quorumgate.gateway.jobs.cache.EvaluationClock;
import dev.quorumgate.gateway.jobs.model.FailureCause;
import dev.quorumgate.gateway.jobs.model.Job;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The states (failing, overdue, new or ok) of a job and its checks at a given instant. */
final class JobEvaluation {
    private final JobSnapshot snapshot;
    private final EvaluationClock clock;
    private final List<CheckRuns> checks = new ArrayList<>();
    private final Map<CheckRuns, ActiveFailures.Failure> failures = new LinkedHashMap<>();
    private final List<ExpectedRun> expectedRuns;
    private final Map<CheckRuns, ExpectedRun> expectedRunByCheck = new HashMap<>();

    private @Nullable ChangingLabels changingLabels;

    JobEvaluation(JobSnapshot snapshot, EvaluationClock clock) {
        this.snapshot = snapshot;
        this.clock = clock;
        snapshot.checks().forEach(check -> checks.add(new CheckRuns(check, snapshot, clock)));
        checks.forEach(check -> ActiveFailures.findFailure(check).ifPresent(failure -> failures.put(check, failure)));
        this.expectedRuns = ExpectedRun.findAll(checks, snapshot, clock);
        expectedRuns.forEach(expectedRun ->
                expectedRun.checks().forEach(check -> expectedRunByCheck.putIfAbsent(check, expectedRun)));
    }

    /** Returns whether a check is shown. Deleting its groups does not end a failure or a run in progress. */
    boolean isListed(CheckRuns check) {
        return check.check().exists()
                || failures.containsKey(check)
                || check.startedRuns().runningSince().isPresent();
    }

    Job.State stateOf(CheckRuns check) {
        Optional<ExpectedRun> expectedRun = expectedRunOf(check);
        if (failures.containsKey(check)) {
            return Job.State.FAILING;
        }
        if (expectedRun.filter(run -> clock.isOverdue(run.due())).isPresent()) {
            return Job.State.OVERDUE;
        }
        boolean canBeEvaluated = check.policy().usesLearnedInterval()
                ? expectedRun.isPresent() || snapshot.learnedDueTime().isPresent()
                : check.policy().schedule().isEmpty() || check.lastRunNanos() != 0;
        return canBeEvaluated ? Job.State.OK : Job.State.NEW;
    }

    /** Returns the worst state among the job's checks. A job is new only if all its checks are new. */
    Job.State state() {
        Job.State worst = Job.State.NEW;
        for (CheckRuns check : checks) {
            Job.State state = isListed(check) ? stateOf(check) : Job.State.NEW;
            worst = worst == Job.State.NEW || state.rank() < worst.rank() ? state : worst;
        }
        return worst;
    }

    /**
     * Returns whether the job has anything to show: a stored group, a failure, an expected run or a run in progress.
     */
    boolean jobExists() {
        return snapshot.storedGroups() > 0
                || !failures.isEmpty()
                || !expectedRuns.isEmpty()
                || checks.stream()
                        .anyMatch(check -> check.startedRuns().runningSince().isPresent()
                                || check.check().hasGroupWith(GroupRuns.Presence.AWAITED));
    }

    /**
     * Returns whether an expected run is missing because it did not finish or its push was rejected. The failure's
     * alert then makes an overdue alert unnecessary.
     */
    boolean isExplainedByFailure(ExpectedRun expectedRun) {
        return !failures.isEmpty()
                && expectedRun.checks().stream()
                        .flatMap(check -> failureOf(check).stream())
                        .map(ActiveFailures.Failure::cause)
                        .anyMatch(failure -> failure.explainsMissingRun()
                                && failure.timeNanos()
                                        >= expectedRun.latestCheck().lastRunNanos());
    }

    /** Returns the overdue runs that no failure explains. */
    List<ExpectedRun> missedRuns() {
        return expectedRuns.stream()
                .filter(each -> clock.isOverdue(each.due()) && !isExplainedByFailure(each))
                .toList();
    }

    /**
     * Returns the expected run with the earliest deadline. A missed declared schedule takes precedence over a learned
     * interval.
     */
    Optional<ExpectedRun> nextExpectedRun() {
        return expectedRuns.stream()
                .min(Comparator.<ExpectedRun, Boolean>comparing(each ->
                                each.latestCheck().policy().usesLearnedInterval() || !clock.isOverdue(each.due()))
                        .thenComparingLong(each -> each.due().overdue()));
    }

    Optional<FailureCause> latestFailure() {
        return failures.values().stream().map(ActiveFailures.Failure::cause).reduce(FailureCause::mostRecent);
    }

    /**
     * Returns the time of the job's last run, or 0 if it has never run.
     *
     * @param canSeeAllGroups true if the client may see all the job's groups. Otherwise placeholder checks are ignored,
     *     because their last run may come from a hidden group
     */
    long lastRunNanos(boolean canSeeAllGroups) {
        return checks.stream()
                .filter(check -> canSeeAllGroups || !check.check().hasGroupWith(GroupRuns.Presence.AWAITED))
                .mapToLong(CheckRuns::lastRunNanos)
                .max()
                .orElse(0);
    }

    Optional<ActiveFailures.Failure> failureOf(CheckRuns check) {
        return Optional.ofNullable(failures.get(check));
    }

    Optional<Job.FlappingCheck> detectFlapping(CheckRuns check) {
        return failures.containsKey(check) || !isListed(check)
                ? Optional.empty()
                : ActiveFailures.detectFlapping(check);
    }

    Optional<ExpectedRun> expectedRunOf(CheckRuns check) {
        return Optional.ofNullable(expectedRunByCheck.get(check));
    }

    /** Returns the number of checks that are expected to run. */
    int expectedCheckCount() {
        boolean hasJobWideRun = expectedRuns.stream()
                .anyMatch(run -> !run.isPerCheck() && run.latestCheck().policy().usesLearnedInterval());
        return expectedRunByCheck.size()
                + snapshot.omitted().scheduled()
                + (hasJobWideRun ? snapshot.omitted().unscheduled() : 0);
    }

    List<ExpectedRun> expectedRuns() {
        return expectedRuns;
    }

    /** Returns the job's checks, including checks that ended when their groups were deleted. */
    List<CheckRuns> checks() {
        return checks;
    }

    ChangingLabels changingLabels() {
        if (changingLabels == null) {
            changingLabels = new ChangingLabels(this);
        }
        return changingLabels;
    }

    JobSnapshot snapshot() {
        return snapshot;
    }

    EvaluationClock clock() {
        return clock;
    }
}
