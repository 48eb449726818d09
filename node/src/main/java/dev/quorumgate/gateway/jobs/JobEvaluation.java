package dev.quorumgate.gateway.jobs;

import dev.quorumgate.gateway.jobs.model.FailureCause;
import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.metrics.model.Label;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The states (failing, overdue, new or ok) of a job and its checks at a given instant. */
final class JobEvaluation {
    private final JobSnapshot facts;
    private final Instant now;
    private final List<CheckRuns> checks = new ArrayList<>();
    private final Map<CheckRuns, ActiveFailures.Failure> failures = new LinkedHashMap<>();
    private final ActiveFailures judge;
    private final List<ExpectedRun> expectations;
    private final Map<CheckRuns, ExpectedRun> byCheck = new HashMap<>();

    JobEvaluation(JobSnapshot facts, Instant now) {
        this.facts = facts;
        this.now = now;
        facts.checks().forEach(check -> checks.add(new CheckRuns(check, facts, now)));
        followLatestBuilds();
        this.judge = new ActiveFailures(checks);
        checks.forEach(check -> judge.of(check).ifPresent(failure -> failures.put(check, failure)));
        this.expectations = ExpectedRun.of(checks, facts, now, /* isWholeJob= */ true);
        expectations.forEach(
                expectation -> expectation.checks().forEach(check -> byCheck.putIfAbsent(check, expectation)));
    }

    /**
     * Makes older one-off builds inherit the schedule of their pipeline's latest build. A build whose number is not a
     * wildcard never declares a schedule again, and nothing would satisfy its old schedule.
     */
    private void followLatestBuilds() {
        Map<List<Label>, Check> latest = new HashMap<>();
        checks.stream()
                .filter(each -> checks.size() > 1 && each.check().stated().isPresent())
                .sorted(Comparator.comparingLong(each -> each.check().latest().latestNanos()))
                .forEach(each -> each.pipeline().ifPresent(labels -> latest.put(labels, each.check())));
        checks.replaceAll(each -> latest.isEmpty()
                ? each
                : each.pipeline()
                        .map(latest::get)
                        .filter(last ->
                                !last.policy().plan().equals(each.policy().plan()))
                        .map(last -> each.with(last.policy(), last.stated()))
                        .orElse(each));
    }

    Job.State stateOf(CheckRuns check) {
        Optional<ExpectedRun> expectation = expectationOf(check);
        if (failures.containsKey(check)) {
            return Job.State.FAILING;
        }
        if (expectation.filter(known -> known.due().isOverdue(now)).isPresent()) {
            return Job.State.OVERDUE;
        }
        boolean canBeJudged = check.policy().isLearned()
                ? expectation.isPresent() || facts.learnedDue().isPresent()
                : check.policy().schedule().isEmpty()
                        || expectation.map(ExpectedRun::latest).orElse(check).lastRunNanos() != 0;
        return canBeJudged ? Job.State.OK : Job.State.NEW;
    }

    /** Returns the worst state among the job's checks. A job is new only if all its checks are new. */
    Job.State state() {
        Job.State worst = Job.State.NEW;
        for (CheckRuns check : checks) {
            Job.State state = check.check().exists() ? stateOf(check) : Job.State.NEW;
            worst = worst == Job.State.NEW || state.rank() < worst.rank() ? state : worst;
        }
        return worst;
    }

    /**
     * Returns whether the job has anything to show: a stored group, a failure, an expected run or a run in progress.
     */
    boolean exists() {
        return facts.counts().stored() > 0
                || !failures.isEmpty()
                || !expectations.isEmpty()
                || checks.stream()
                        .anyMatch(check -> check.runningSince().isPresent()
                                || check.check().has(GroupRuns.Presence.AWAITED));
    }

    /**
     * Returns whether an expected run is missing because it did not finish or its push was rejected. The failure's
     * alert then makes an overdue alert unnecessary.
     */
    boolean isExplained(ExpectedRun expectation) {
        return !failures.isEmpty()
                && expectation.checks().stream()
                        .flatMap(check -> failureOf(check).stream())
                        .map(ActiveFailures.Failure::fault)
                        .anyMatch(fault -> (fault.cause() == FailureCause.Cause.UNFINISHED
                                        || fault.cause() == FailureCause.Cause.REFUSED)
                                && fault.timeNanos() >= expectation.latest().lastRunNanos());
    }

    /** Returns the overdue runs that no failure explains. */
    List<ExpectedRun> missing() {
        return expectations.stream()
                .filter(each -> each.due().isOverdue(now) && !isExplained(each))
                .toList();
    }

    /**
     * Returns the expected run with the earliest deadline. A missed declared schedule takes precedence over a learned
     * interval.
     */
    Optional<ExpectedRun> next() {
        return expectations.stream()
                .min(Comparator.<ExpectedRun, Boolean>comparing(
                                each -> each.latest().policy().isLearned()
                                        || !each.due().isOverdue(now))
                        .thenComparingLong(each -> each.due().overdue()));
    }

    Optional<FailureCause> latestFailure() {
        return failures.values().stream().map(ActiveFailures.Failure::fault).reduce(FailureCause::later);
    }

    long lastRunNanos() {
        return lastRunNanos(/* seesAll= */ true);
    }

    /**
     * Returns the time of the job's last run, or 0 if it has never run.
     *
     * @param seesAll true if the client may see all the job's groups. Otherwise placeholder checks are ignored, because
     *     their last run may come from a hidden group
     */
    long lastRunNanos(boolean seesAll) {
        return checks.stream()
                .filter(check -> seesAll || !check.check().has(GroupRuns.Presence.AWAITED))
                .mapToLong(CheckRuns::lastRunNanos)
                .max()
                .orElse(0);
    }

    Optional<ActiveFailures.Failure> failureOf(CheckRuns check) {
        return Optional.ofNullable(failures.get(check));
    }

    /** Returns whether the check would be failing if newer one-offs had not succeeded. */
    boolean isSuperseded(CheckRuns check) {
        return judge.isSuperseded(check) && !failures.containsKey(check);
    }

    Optional<Job.Flaky> flakinessOf(CheckRuns check) {
        return failures.containsKey(check) ? Optional.empty() : ActiveFailures.flaky(check);
    }

    Optional<ExpectedRun> expectationOf(CheckRuns check) {
        return Optional.ofNullable(byCheck.get(check));
    }

    /** Returns the number of checks that are expected to run. */
    int expectedCount() {
        return byCheck.size() + facts.counts().omitted();
    }

    List<ExpectedRun> expectations() {
        return expectations;
    }

    /** Returns the job's checks, including checks that ended when their groups were deleted. */
    List<CheckRuns> checks() {
        return checks;
    }

    JobSnapshot facts() {
        return facts;
    }

    Instant now() {
        return now;
    }
}
