package dev.quorumgate.gateway.jobs;

import dev.quorumgate.common.text.Quantities;
import dev.quorumgate.gateway.checks.RuleYamlWriter;
import dev.quorumgate.gateway.jobs.model.FailureCause;
import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.gateway.jobs.policy.CheckKey;
import dev.quorumgate.gateway.schedule.IntervalSchedule;
import dev.quorumgate.gateway.schedule.Schedule;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.state.runs.PushHistory;
import dev.quorumgate.state.select.GroupSelector;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Explains to users why a check is in its state, what will clear the state, and which settings may help. The messages
 * contain no timestamps, because the web UI shows those in local time.
 */
record StateExplanations(JobEvaluation evaluation) {
    private static final int COMPARED_MAX = 20;

    /** The time span after which a run history is known to include a weekend. */
    private static final Duration WEEK_OF_RUNS = Duration.ofDays(6).minusHours(2);

    String explainState(CheckRuns check) {
        Optional<ExpectedRun> expectation = evaluation.expectedRunOf(check);
        return switch (evaluation.stateOf(check)) {
            case FAILING -> explainFailure(evaluation.failureOf(check).orElseThrow());
            case OVERDUE ->
                "A run was missed according to "
                        + describeSchedule(expectation.orElseThrow().latestCheck()) + ". The check is overdue until "
                        + (expectation.orElseThrow().checks().size() > 1
                                ? "any check with that schedule runs."
                                : "it runs or is retired.");
            case NEW ->
                check.policy().usesLearnedInterval()
                        ? "No schedule is set. The check stays new until you set a schedule or an interval is learned, which takes at least five runs."
                        : "The check has never run. It stays new until its first run is reported or becomes overdue.";
            case OK -> {
                if (ActiveFailures.findLastFailure(check).isPresent()) {
                    yield "The last run failed, but the check only becomes failing after "
                            + check.policy().failAfter() + " consecutive failures.";
                }
                yield check.policy().usesLearnedInterval()
                                || check.policy().schedule().isPresent()
                        ? "No run is overdue according to " + describeSchedule(check)
                                + ". The check is ok until a run fails or is missed."
                        : "No runs are expected. The check is ok until a run fails.";
            }
        };
    }

    private static String explainFailure(ActiveFailures.Failure failure) {
        boolean isUnfinished = failure.cause().cause() == FailureCause.Cause.UNFINISHED;
        if (failure.cause().cause() == FailureCause.Cause.SCHEDULE) {
            return "A ping failed to set a schedule, so missed runs would go unnoticed. The check is failing until a ping or a rule sets a valid schedule, or expected_every=never.";
        }
        String sentence = switch (failure.source()) {
            case PING ->
                isUnfinished
                        ? "A run did not finish in time. The check is failing until that run or a later one succeeds"
                        : "The last run failed. The check is failing until a ping reports a success";
            case CONDITION ->
                "A pushed value meets the failed_when condition. The check is failing until a push has a value that does not meet it";
            case PROCESS ->
                (isUnfinished
                                ? "A process seems to hang. If it is a service, give it a rule with max_duration: 3650d."
                                : "A process met the failed_when condition.")
                        + " The check is failing until a later process "
                        + (failure.cause().host().isEmpty() ? "" : "on that host ") + "succeeds";
            case LAST_SUCCESS ->
                "The last_success timestamp is missing or too old. The check is failing until a push updates the timestamp";
            case REFUSAL -> "The last push was rejected. The check is failing until a push is accepted";
        };
        return sentence + ", or until it is retired.";
    }

    private static String describeSchedule(CheckRuns check) {
        return check.policy()
                .scheduleKey()
                .ruleNumber()
                .map(number -> "the schedule of rule " + number)
                .orElse(check.policy().usesLearnedInterval() ? "the learned interval" : "the schedule set by a ping");
    }

    List<Job.Advice> suggestSettings(CheckRuns check) {
        List<Job.Advice> advice = new ArrayList<>();
        if (evaluation.stateOf(check).rank() < Job.State.OK.rank()) {
            suggestRunLabels(check).ifPresent(advice::add);
        }
        evaluation
                .expectedRunOf(check)
                .filter(any -> check.policy().usesLearnedInterval())
                .flatMap(expected -> expected.schedule().get())
                .filter(Schedule::isRegular)
                .flatMap(learned -> evaluation
                        .snapshot()
                        .history()
                        .flatMap(history -> suggestSchedule(check, history, learned.interval())))
                .ifPresent(advice::add);
        return advice;
    }

    /**
     * Suggests an {@code expected_every} setting based on the learned interval. The suggested rule must match no other
     * check, which may have another interval.
     */
    private Optional<Job.Advice> suggestSchedule(CheckRuns check, PushHistory history, Duration learned) {
        boolean isOneOfSeveral = evaluation.checks().size() > 1;
        Schedule suggested = IntervalSchedule.fromLongestGap(history, learned);
        long age = isOneOfSeveral
                ? check.historySpan().toSeconds()
                : history.lastPushSeconds() - history.firstPushSeconds();
        long last = TimeUnit.NANOSECONDS.toSeconds(
                isOneOfSeveral ? check.lastRunNanos() : evaluation.lastRunNanos(/* canSeeAllGroups= */ true));
        if ((isOneOfSeveral && check.hasRunOnce())
                || (learned.toHours() >= 6 && age < WEEK_OF_RUNS.toSeconds())
                || check.longestGapSeconds() > suggested.nextDueTime(0).overdue() // an agent in a pool
                || evaluation.clock().isOverdue(suggested.nextDueTime(last))
                        != (evaluation.stateOf(check) == Job.State.OVERDUE)) {
            return Optional.empty();
        }
        String interval = Quantities.formatShortDuration(suggested.interval());
        List<Label> match = new ArrayList<>(check.check().key().labels().labels());
        match.removeIf(label -> !isOneOfSeveral && !label.name().equals(GroupingKey.JOB));
        evaluation.checks().stream()
                .limit(isOneOfSeveral ? COMPARED_MAX : 0)
                .flatMap(other -> other.check().key().labels().labelNames().stream())
                .distinct()
                .filter(name -> !check.check().latestGroup().key().hasLabel(name))
                .limit(GroupSelector.MATCHERS_MAX / 2)
                .forEach(name -> match.add(new Label(name, "")));
        return Optional.of(new Job.Advice(
                "No schedule is set, so a missed run raises only an alert with the severity info. For a normal alert, set the longest time between two runs, including nights and weekends.",
                "expected_every=" + interval,
                RuleYamlWriter.formatRule(match, "expected_every: " + interval)));
    }

    private Optional<Job.Advice> suggestRunLabels(CheckRuns check) {
        List<String> names = evaluation.changingLabels().findFor(check);
        List<Label> match = CheckKey.withoutLabels(check.check().key().labels(), names)
                .labels()
                .labels();
        return names.isEmpty()
                ? Optional.empty()
                : Optional.of(new Job.Advice(
                        "This job has since run with another " + String.join(" and ", names)
                                + ". If that run did the same work, for example on a replacement host or in an agent pool, set run_labels to merge these checks into one.",
                        "run_labels=" + String.join(",", names),
                        RuleYamlWriter.formatRule(match, "run_labels: " + names)));
    }
}
