package dev.quorumgate.gateway.jobs;

import dev.quorumgate.common.tree.TopK;
import dev.quorumgate.gateway.jobs.cache.EvaluationClock;
import dev.quorumgate.gateway.jobs.groups.JobSnapshot;
import dev.quorumgate.gateway.jobs.model.FailureCause;
import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.gateway.jobs.policy.JobPolicy;
import dev.quorumgate.gateway.schedule.DueTime;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The states (failing, overdue, new, ok or paused) of a job and its checks at a given instant. This is their only
 * definition. It reads only the summaries of the checks, so a job of any size is evaluated in the same way.
 */
final class JobEvaluation {
    private final JobChecks checks;
    private final List<CheckSummary> summaries;
    private final LearnedRuns learned;

    /** The checks with any failure or missed run of their own, which are few in most jobs. */
    private final List<CheckSummary> troubled;

    /** The check with the earliest deadline. A missed declared schedule takes precedence over a learned interval. */
    private @Nullable CheckSummary next;

    private Job.State state = Job.State.NEW;
    private long runningSinceNanos = CheckSummary.NEVER;
    private int listedCount;
    private int pausedCount;
    private int expectedCount;
    private int perCheckCount;

    JobEvaluation(JobChecks checks, List<CheckSummary> summaries) {
        this.checks = checks;
        this.summaries = summaries;
        this.learned = new LearnedRuns(checks, summaries);
        this.troubled = CheckSummaries.select(summaries, CheckSummary::hasTrouble);
        summaries.forEach(this::add);
    }

    private void add(CheckSummary check) {
        if (check.isListed()) {
            listedCount++;
            runningSinceNanos = Math.min(runningSinceNanos, check.runningSinceNanos());
            if (check.isPaused()) {
                pausedCount++;
            } else {
                // A job is new only if all its checks are new.
                Job.State own = stateOf(check);
                state = state == Job.State.NEW || own.rank() < state.rank() ? own : state;
            }
        }
        if (deadlineOf(check) != CheckSummary.NEVER) {
            expectedCount++;
            perCheckCount += isExpectedSeparately(check) ? 1 : 0;
            boolean isEarlier = next == null
                    || (hasMissedDeclaredRun(check) == hasMissedDeclaredRun(next)
                            ? deadlineOf(check) < deadlineOf(next)
                            : hasMissedDeclaredRun(check));
            next = isEarlier ? check : next;
        }
    }

    private boolean hasMissedDeclaredRun(CheckSummary check) {
        return !check.usesLearnedInterval() && isOverdue(check);
    }

    Job.State stateOf(CheckSummary check) {
        if (check.isPaused()) {
            return Job.State.PAUSED;
        }
        if (check.isFailing()) {
            return Job.State.FAILING;
        }
        return isOverdue(check)
                ? Job.State.OVERDUE
                : stateWithoutProblem(
                        check.policy(), check.lastRunNanos(), snapshot().learnedDueTime());
    }

    /** Returns the state of a check that is neither failing nor overdue. */
    static Job.State stateWithoutProblem(JobPolicy policy, long lastRunNanos, Optional<DueTime> learnedDueTime) {
        boolean canBeEvaluated = policy.usesLearnedInterval()
                ? learnedDueTime.isPresent()
                : policy.schedule().isEmpty() || lastRunNanos != 0;
        return canBeEvaluated ? Job.State.OK : Job.State.NEW;
    }

    Job.State stateOf(CheckRuns check) {
        return stateOf(checks.summaryOf(check));
    }

    /** Returns the worst state among the job's checks. A job is paused only if all its checks are. */
    Job.State state() {
        return pausedCount > 0 && pausedCount == listedCount ? Job.State.PAUSED : state;
    }

    /** Returns when a check becomes overdue, in Unix seconds, or {@link CheckSummary#NEVER}. */
    long deadlineOf(CheckSummary check) {
        Optional<ExpectedRun> run = learned.runOf(check);
        return run.isPresent() ? run.get().due().overdue() : check.deadlineSeconds();
    }

    private boolean isOverdue(CheckSummary check) {
        return clock().isAfter(TimeUnit.SECONDS.toNanos(deadlineOf(check)));
    }

    /** Returns whether only the check's own runs satisfy its schedule, if it has one. */
    boolean isExpectedSeparately(CheckSummary check) {
        return check.usesLearnedInterval()
                ? learned.runOf(check).filter(ExpectedRun::isPerCheck).isPresent()
                : !check.isPlaceholder();
    }

    /** Returns the overdue checks whose missing run no failure explains, except for a run of the whole job. */
    List<CheckSummary> missedChecks() {
        return CheckSummaries.select(
                checks.placeholderCount() == 0 ? troubled : summaries,
                check -> ((check.isPlaceholder() && !check.usesLearnedInterval())
                                || (check.hasTrouble() && isExpectedSeparately(check)))
                        && isOverdue(check)
                        && !check.explainsMissingRunAfter(check.lastRunNanos()));
    }

    /** Returns the checks of which any should have run, if the whole job has missed its learned interval. */
    List<CheckSummary> checksOfMissedJobWideRun() {
        return learned.jobWideRun()
                .filter(run -> clock().isOverdue(run.due()) && !run.isExplainedByFailure())
                .map(any -> learned.jobWideChecks())
                .orElse(List.of());
    }

    /** Returns whether the job has a stored group, a failure, an expected run or a run in progress. */
    boolean jobExists() {
        return snapshot().storedGroups() > 0
                || state == Job.State.FAILING
                || pausedCount > 0
                || expectedCount > 0
                || runningSince().isPresent()
                || checks.placeholderCount() > 0;
    }

    /** Returns the start of the oldest run in progress. */
    Optional<Instant> runningSince() {
        return runningSinceNanos == CheckSummary.NEVER
                ? Optional.empty()
                : Optional.of(Instant.ofEpochSecond(0, runningSinceNanos));
    }

    Optional<ExpectedRun> expectedRunOf(CheckRuns check) {
        return learned.runOf(checks.summaryOf(check)).or(() -> ExpectedRun.findDeclared(check));
    }

    Optional<ExpectedRun> learnedRunOf(CheckSummary check) {
        return learned.runOf(check);
    }

    /** Returns whether other checks can deliver this run too. */
    boolean isShared(ExpectedRun run) {
        return run.policy().usesLearnedInterval()
                && !run.isPerCheck()
                && learned.jobWideChecks().size() > 1;
    }

    Optional<ExpectedRun> nextExpectedRun() {
        return Optional.ofNullable(next)
                .flatMap(check -> learned.runOf(check).or(() -> ExpectedRun.findDeclared(open(check))));
    }

    Optional<FailureCause> latestFailure() {
        return troubled.stream()
                .filter(CheckSummary::isFailing)
                .max(Comparator.comparingLong(check -> check.trouble().failedAtNanos()))
                .flatMap(check -> open(check).failure())
                .map(ActiveFailures.Failure::cause);
    }

    /**
     * Returns the time of the job's last run, or 0 if it has never run.
     *
     * @param canSeeAllGroups true if the client may see all the job's groups. Otherwise placeholder checks are ignored,
     *     because their last run may come from a hidden group
     */
    long lastRunNanos(boolean canSeeAllGroups) {
        long last = 0;
        for (CheckSummary check : summaries) {
            last = canSeeAllGroups || !check.isPlaceholder() ? Math.max(last, check.lastRunNanos()) : last;
        }
        return last;
    }

    /** Returns all checks, including those that ended when their groups were deleted. */
    List<CheckSummary> summaries() {
        return summaries;
    }

    List<CheckSummary> troubled() {
        return troubled;
    }

    int pausedCount() {
        return pausedCount;
    }

    int listedCount() {
        return listedCount;
    }

    int placeholderCount() {
        return checks.placeholderCount();
    }

    /** Returns the number of checks that are expected to run. */
    int expectedCheckCount() {
        return expectedCount;
    }

    int expectedRunCount() {
        return expectedCount - Math.max(0, learned.jobWideChecks().size() - 1);
    }

    boolean expectsAnyCheckSeparately() {
        return perCheckCount > 0;
    }

    /** Returns the first checks in some order, without sorting the others. */
    static List<CheckSummary> first(int count, Stream<CheckSummary> candidates, Comparator<CheckSummary> order) {
        TopK<CheckSummary> first = new TopK<>(order, count);
        candidates.forEach(first::offer);
        return first.toSortedList();
    }

    /** Evaluates the first checks in some order in full. */
    List<CheckRuns> openFirst(int count, Stream<CheckSummary> candidates, Comparator<CheckSummary> order) {
        return first(count, candidates, order).stream().map(this::open).toList();
    }

    CheckRuns open(CheckSummary check) {
        return checks.open(check);
    }

    GroupingKey keyOf(CheckSummary check) {
        return checks.keyOf(check);
    }

    List<GroupingKey> groupKeysOf(CheckSummary check) {
        return checks.groupKeysOf(check);
    }

    List<GroupingKey> groupKeysOf(CheckRuns check) {
        return groupKeysOf(checks.summaryOf(check));
    }

    /** Returns the labels that all the given checks have, of which there must be at least one. */
    List<Label> commonLabelsOf(Iterable<CheckSummary> some) {
        Iterator<CheckSummary> each = some.iterator();
        List<Label> common = new ArrayList<>(keyOf(each.next()).labels());
        while (each.hasNext() && common.size() > 1) {
            common.retainAll(keyOf(each.next()).labels());
        }
        return common;
    }

    JobSnapshot snapshot() {
        return checks.job();
    }

    EvaluationClock clock() {
        return checks.clock();
    }
}
