package dev.quorumgate.gateway.jobs;

import dev.quorumgate.gateway.jobs.model.Fault;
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

/** The states of a job and of its checks at one moment. */
final class Verdict {
    private final JobFacts facts;
    private final Instant now;
    private final List<CheckRuns> checks = new ArrayList<>();
    private final Map<CheckRuns, Failures.Failure> failures = new LinkedHashMap<>();
    private final Failures judge;
    private final List<Expectation> expectations;
    private final Map<CheckRuns, Expectation> byCheck = new HashMap<>();

    Verdict(JobFacts facts, Instant now) {
        this.facts = facts;
        this.now = now;
        facts.checks().forEach(check -> checks.add(new CheckRuns(check, facts, now)));
        followLatestBuilds();
        this.judge = new Failures(checks);
        checks.forEach(check -> judge.of(check).ifPresent(failure -> failures.put(check, failure)));
        this.expectations = Expectation.of(checks, facts, now, /* isWholeJob= */ true);
        expectations.forEach(
                expectation -> expectation.checks().forEach(check -> byCheck.putIfAbsent(check, expectation)));
    }

    /** An old build without a star never states a new schedule, and nothing would meet its old one. */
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
        Optional<Expectation> expectation = expectationOf(check);
        if (failures.containsKey(check)) {
            return Job.State.FAILING;
        }
        if (expectation.filter(known -> known.due().isOverdue(now)).isPresent()) {
            return Job.State.OVERDUE;
        }
        boolean canBeJudged = check.policy().isLearned()
                ? expectation.isPresent() || facts.learnedDue().isPresent()
                : check.policy().schedule().isEmpty()
                        || expectation.map(Expectation::latest).orElse(check).lastRunNanos() != 0;
        return canBeJudged ? Job.State.OK : Job.State.NEW;
    }

    /** Returns the worst state. A job is new only if all its checks are. */
    Job.State state() {
        Job.State worst = Job.State.NEW;
        for (CheckRuns check : checks) {
            Job.State state = check.check().exists() ? stateOf(check) : Job.State.NEW;
            worst = worst == Job.State.NEW || state.rank() < worst.rank() ? state : worst;
        }
        return worst;
    }

    /** Returns whether there is anything to show. */
    boolean exists() {
        return facts.counts().stored() > 0
                || !failures.isEmpty()
                || !expectations.isEmpty()
                || checks.stream()
                        .anyMatch(check -> check.runningSince().isPresent()
                                || check.check().has(GroupRuns.Presence.AWAITED));
    }

    /** Returns whether a run is missing because it hangs, or because its push was refused. One alert is enough then. */
    boolean isExplained(Expectation expectation) {
        return !failures.isEmpty()
                && expectation.checks().stream()
                        .flatMap(check -> failureOf(check).stream())
                        .map(Failures.Failure::fault)
                        .anyMatch(fault -> (fault.cause() == Fault.Cause.UNFINISHED
                                        || fault.cause() == Fault.Cause.REFUSED)
                                && fault.timeNanos() >= expectation.latest().lastRunNanos());
    }

    /** Returns the missing runs for which no failure is the reason. */
    List<Expectation> missing() {
        return expectations.stream()
                .filter(each -> each.due().isOverdue(now) && !isExplained(each))
                .toList();
    }

    /** Returns the run that is overdue first. A missed schedule comes before a learned interval. */
    Optional<Expectation> next() {
        return expectations.stream()
                .min(Comparator.<Expectation, Boolean>comparing(
                                each -> each.latest().policy().isLearned()
                                        || !each.due().isOverdue(now))
                        .thenComparingLong(each -> each.due().overdue()));
    }

    Optional<Fault> latestFailure() {
        return failures.values().stream().map(Failures.Failure::fault).reduce(Fault::later);
    }

    long lastRunNanos() {
        return lastRunNanos(/* seesAll= */ true);
    }

    /** @param seesAll whether the client may see all groups, from which an awaited check takes its last run */
    long lastRunNanos(boolean seesAll) {
        return checks.stream()
                .filter(check -> seesAll || !check.check().has(GroupRuns.Presence.AWAITED))
                .mapToLong(CheckRuns::lastRunNanos)
                .max()
                .orElse(0);
    }

    Optional<Failures.Failure> failureOf(CheckRuns check) {
        return Optional.ofNullable(failures.get(check));
    }

    /** Returns whether the check would be failing if newer one-offs had not succeeded. */
    boolean isSuperseded(CheckRuns check) {
        return judge.isSuperseded(check) && !failures.containsKey(check);
    }

    Optional<Job.Flaky> flakinessOf(CheckRuns check) {
        return failures.containsKey(check) ? Optional.empty() : Failures.flaky(check);
    }

    Optional<Expectation> expectationOf(CheckRuns check) {
        return Optional.ofNullable(byCheck.get(check));
    }

    /** Returns the number of checks of which a run is expected. */
    int expectedCount() {
        return byCheck.size() + facts.counts().omitted();
    }

    List<Expectation> expectations() {
        return expectations;
    }

    /** Includes those that no longer exist. */
    List<CheckRuns> checks() {
        return checks;
    }

    JobFacts facts() {
        return facts;
    }

    Instant now() {
        return now;
    }
}
