package dev.quorumgate.gateway.jobs;

import dev.quorumgate.common.text.Quantities;
import dev.quorumgate.gateway.checks.RuleYamlWriter;
import dev.quorumgate.gateway.jobs.model.FailureCause;
import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.gateway.schedule.IntervalSchedule;
import dev.quorumgate.gateway.schedule.Schedule;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.state.runs.PushHistory;
import dev.quorumgate.state.select.GroupSelector;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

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
                if (evaluation.isSuperseded(check)) {
                    yield check.isOneOff()
                            ? "The check's only run failed, but two new groups have succeeded since."
                            : "A host's only run failed, but two new hosts have succeeded since.";
                }
                if (ActiveFailures.findLastFailure(check).isPresent()) {
                    yield "The last run failed, but the check only becomes failing after "
                            + check.policy().failAfter() + " consecutive failures.";
                }
                if (hasMissedSharedSchedule(check)) {
                    yield "The check missed a run, but a run of any matching group satisfies " + describeSchedule(check)
                            + ". To monitor each check separately, add run_labels to that rule: the labels that change from run to run, or [] if none does.";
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
        String sentence = switch (failure.source()) {
            case PING ->
                failure.cause().cause() == FailureCause.Cause.UNFINISHED
                        ? "A run did not finish in time. The check is failing until that run or a later one succeeds"
                        : "The last run failed. The check is failing until a ping reports a success";
            case CONDITION ->
                "A pushed value meets the failed_when condition. The check is failing until a push has a value that does not meet it";
            case PROCESS ->
                "A process met the failed_when condition. The check is failing until a later process "
                        + (failure.cause().host().isEmpty() ? "" : "on that host ") + "succeeds";
            case LAST_SUCCESS ->
                "The last_success timestamp is missing or too old. The check is failing until a push updates the timestamp";
            case REFUSAL -> "The last push was rejected. The check is failing until a push is accepted";
        };
        return sentence + (failure.isOneOff() ? ", or until two new groups succeed in later runs." : ".");
    }

    private static String describeSchedule(CheckRuns check) {
        return check.policy()
                .scheduleKey()
                .ruleNumber()
                .map(number -> "the schedule of rule " + number)
                .orElse(check.policy().usesLearnedInterval() ? "the learned interval" : "the schedule set by a ping");
    }

    /** Returns whether a check would be overdue if other groups could not satisfy its rule's schedule. */
    boolean hasMissedSharedSchedule(CheckRuns check) {
        return check.policy().hasSharedSchedule()
                && evaluation.stateOf(check) == Job.State.OK
                && !check.isOneOff()
                && ExpectedRun.findMissed(List.of(check), evaluation.now()).isPresent();
    }

    List<Job.Advice> suggestSettings(CheckRuns check) {
        List<Job.Advice> advice = new ArrayList<>();
        if (check.policy().usesAutomaticGrouping() && evaluation.stateOf(check).rank() < Job.State.OK.rank()) {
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
     * check, whose runs would satisfy the schedule.
     */
    private Optional<Job.Advice> suggestSchedule(CheckRuns check, PushHistory history, Duration learned) {
        boolean isOneOfSeveral =
                evaluation.checks().size() > 1 && !evaluation.checks().stream().allMatch(CheckRuns::isOneOff);
        Schedule suggested = IntervalSchedule.fromLongestGap(history, learned);
        long age = isOneOfSeveral
                ? check.historySpan().toSeconds()
                : history.lastPushSeconds() - history.firstPushSeconds();
        long last = TimeUnit.NANOSECONDS.toSeconds(
                isOneOfSeveral ? check.lastRunNanos() : evaluation.lastRunNanos(/* canSeeAllGroups= */ true));
        if ((isOneOfSeveral && check.isOneOff())
                || (learned.toHours() >= 6 && age < WEEK_OF_RUNS.toSeconds())
                || check.longestGapSeconds() > suggested.nextDueTime(0).overdue() // an agent in a pool
                || suggested.nextDueTime(last).isOverdue(evaluation.now())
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
        long since = check.check().latestGroup().lastActivityNanos();
        return evaluation.checks().stream()
                .filter(other -> other.lastRunNanos() > since
                        && evaluation.failureOf(other).isEmpty())
                .limit(COMPARED_MAX)
                .map(other -> differingLabels(check, other))
                .min(Comparator.comparingInt(List::size))
                .filter(names -> !names.isEmpty())
                .flatMap(names -> suggestMergeIfSafe(check, names));
    }

    /**
     * Suggests {@code run_labels} that merge a check with its apparent successors. Returns empty if the checks have
     * ever run concurrently or are separate CronJobs, because merging would hide a dead check.
     */
    private Optional<Job.Advice> suggestMergeIfSafe(CheckRuns check, List<String> names) {
        List<Label> match = CheckKey.withoutLabels(check.check().key().labels(), names)
                .labels()
                .labels();
        List<CheckRuns> candidates = new ArrayList<>(evaluation.checks());
        candidates.removeIf(each -> !each.check().key().labels().labels().containsAll(match));
        List<CheckRuns> recurring = candidates.stream()
                .filter(each -> each.equals(check) || !each.isOneOff())
                .toList();
        CheckRuns.ScheduleScope scope = check.scheduleScope();
        boolean isSafeToMerge = recurring.size() <= COMPARED_MAX
                && candidates.stream()
                                .filter(each -> each.check().hasAutoMergedGroups())
                                .count()
                        < 2
                && candidates.stream()
                        .allMatch(each -> each.scheduleScope().scopeLabels().equals(scope.scopeLabels()))
                && recurring.stream().map(CheckRuns::scheduleScope).allMatch(scope::equals)
                && recurring.stream()
                        .noneMatch(candidate -> candidates.stream().anyMatch(candidate::mayHaveRunConcurrently));
        return Optional.of(new Job.Advice(
                        "This job has since run with another " + String.join(" and ", names)
                                + ". If that run did the same work, for example on a replacement host or in an agent pool, set run_labels to merge these checks into one.",
                        "run_labels=" + String.join(",", names),
                        RuleYamlWriter.formatRule(match, "run_labels: " + names)))
                .filter(any -> isSafeToMerge);
    }

    /**
     * Returns the names of the labels in which two checks differ. Includes wildcard labels, because {@code run_labels}
     * replaces automatic grouping.
     */
    private static List<String> differingLabels(CheckRuns check, CheckRuns other) {
        List<Label> shared = check.check().stableLabels();
        shared.retainAll(other.check().stableLabels());
        return Stream.of(check, other)
                .flatMap(each -> each.check().latestGroup().key().labels().stream())
                .filter(label -> !shared.contains(label))
                .map(Label::name)
                .filter(NameRules.LEGACY::isValidLabelName)
                .distinct()
                .sorted()
                .toList();
    }
}
