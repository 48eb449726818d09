package dev.quorumgate.gateway.jobs;

import dev.quorumgate.common.text.Quantities;
import dev.quorumgate.gateway.address.RuleYamlWriter;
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
record StateExplanations(JobEvaluation verdict) {
    private static final int COMPARED_MAX = 20;

    /** The time span after which a run history is known to include a weekend. */
    private static final Duration WEEK_OF_RUNS = Duration.ofDays(6).minusHours(2);

    String of(CheckRuns check) {
        Optional<ExpectedRun> expectation = verdict.expectationOf(check);
        return switch (verdict.stateOf(check)) {
            case FAILING -> of(verdict.failureOf(check).orElseThrow());
            case OVERDUE ->
                "A run was missed according to "
                        + scheduleOf(expectation.orElseThrow().latest()) + ". The check is overdue until "
                        + (expectation.orElseThrow().checks().size() > 1
                                ? "any check with that schedule runs."
                                : "it runs or is retired.");
            case NEW ->
                check.policy().isLearned()
                        ? "No schedule is set. The check stays new until you set a schedule or an interval is learned, which takes at least five runs."
                        : "The check has never run. It stays new until its first run is reported or becomes overdue.";
            case OK -> {
                if (verdict.isSuperseded(check)) {
                    yield check.isOneOff()
                            ? "The check's only run failed, but two new groups have succeeded since."
                            : "A host's only run failed, but two new hosts have succeeded since.";
                }
                if (ActiveFailures.last(check).isPresent()) {
                    yield "The last run failed, but the check only becomes failing after "
                            + check.policy().failAfter() + " consecutive failures.";
                }
                if (isSilent(check)) {
                    yield "The check missed a run, but a run of any matching group satisfies " + scheduleOf(check)
                            + ". To monitor each check separately, add run_labels to that rule: the labels that change from run to run, or [] if none does.";
                }
                yield check.policy().isLearned() || check.policy().schedule().isPresent()
                        ? "No run is overdue according to " + scheduleOf(check)
                                + ". The check is ok until a run fails or is missed."
                        : "No runs are expected. The check is ok until a run fails.";
            }
        };
    }

    private static String of(ActiveFailures.Failure failure) {
        String sentence = switch (failure.source()) {
            case PING ->
                failure.fault().cause() == FailureCause.Cause.UNFINISHED
                        ? "A run did not finish in time. The check is failing until that run or a later one succeeds"
                        : "The last run failed. The check is failing until a ping reports a success";
            case CONDITION ->
                "A pushed value meets the failed_when condition. The check is failing until a push has a value that does not meet it";
            case PROCESS ->
                "A process met the failed_when condition. The check is failing until a later process "
                        + (failure.fault().host().isEmpty() ? "" : "on that host ") + "succeeds";
            case LAST_SUCCESS ->
                "The last_success timestamp is missing or too old. The check is failing until a push updates the timestamp";
            case REFUSAL -> "The last push was rejected. The check is failing until a push is accepted";
        };
        return sentence + (failure.isOneOff() ? ", or until two new groups succeed in later runs." : ".");
    }

    private static String scheduleOf(CheckRuns check) {
        return check.policy()
                .plan()
                .rule()
                .map(number -> "the schedule of rule " + number)
                .orElse(check.policy().isLearned() ? "the learned interval" : "the schedule set by a ping");
    }

    /** Returns whether a check would be overdue if other groups could not satisfy its rule's schedule. */
    boolean isSilent(CheckRuns check) {
        return check.policy().isShared()
                && verdict.stateOf(check) == Job.State.OK
                && !check.isOneOff()
                && ExpectedRun.missed(List.of(check), verdict.now()).isPresent();
    }

    List<Job.Advice> adviceFor(CheckRuns check) {
        List<Job.Advice> advice = new ArrayList<>();
        if (check.policy().isAutomatic() && verdict.stateOf(check).rank() < Job.State.OK.rank()) {
            runLabelsFor(check).ifPresent(advice::add);
        }
        verdict.expectationOf(check)
                .filter(any -> check.policy().isLearned())
                .flatMap(known -> known.schedule().get())
                .filter(Schedule::isRegular)
                .flatMap(usual -> verdict.facts().history().flatMap(past -> scheduleFor(check, past, usual.interval())))
                .ifPresent(advice::add);
        return advice;
    }

    /**
     * Suggests an {@code expected_every} setting based on the learned interval. The suggested rule must match no other
     * check, whose runs would satisfy the schedule.
     */
    private Optional<Job.Advice> scheduleFor(CheckRuns check, PushHistory history, Duration learned) {
        boolean isOneOfSeveral =
                verdict.checks().size() > 1 && !verdict.checks().stream().allMatch(CheckRuns::isOneOff);
        Schedule every = IntervalSchedule.covering(history, learned);
        long age = isOneOfSeveral ? check.age().toSeconds() : history.last() - history.first();
        long last = TimeUnit.NANOSECONDS.toSeconds(isOneOfSeveral ? check.lastRunNanos() : verdict.lastRunNanos());
        if ((isOneOfSeveral && check.isOneOff())
                || (learned.toHours() >= 6 && age < WEEK_OF_RUNS.toSeconds())
                || check.longestPauseSeconds() > every.after(0).overdue() // an agent in a pool
                || every.after(last).isOverdue(verdict.now()) != (verdict.stateOf(check) == Job.State.OVERDUE)) {
            return Optional.empty();
        }
        String interval = Quantities.shortText(every.interval());
        List<Label> match = new ArrayList<>(check.check().key().labels().labels());
        match.removeIf(label -> !isOneOfSeveral && !label.name().equals(GroupingKey.JOB));
        verdict.checks().stream()
                .limit(isOneOfSeveral ? COMPARED_MAX : 0)
                .flatMap(other -> other.check().key().labels().names().stream())
                .distinct()
                .filter(name -> !check.check().latest().key().has(name))
                .limit(GroupSelector.MATCHERS_MAX / 2)
                .forEach(name -> match.add(new Label(name, "")));
        return Optional.of(new Job.Advice(
                "No schedule is set, so a missed run raises only an alert with the severity info. For a normal alert, set the longest time between two runs, including nights and weekends.",
                "expected_every=" + interval,
                RuleYamlWriter.of(match, "expected_every: " + interval)));
    }

    private Optional<Job.Advice> runLabelsFor(CheckRuns check) {
        long since = check.check().latest().latestNanos();
        return verdict.checks().stream()
                .filter(other ->
                        other.lastRunNanos() > since && verdict.failureOf(other).isEmpty())
                .limit(COMPARED_MAX)
                .map(other -> differingLabels(check, other))
                .min(Comparator.comparingInt(List::size))
                .filter(names -> !names.isEmpty())
                .flatMap(names -> merging(check, names));
    }

    /**
     * Suggests {@code run_labels} that merge a check with its apparent successors. Returns empty if the checks have
     * ever run concurrently or are separate CronJobs, because merging would hide a dead check.
     */
    private Optional<Job.Advice> merging(CheckRuns check, List<String> names) {
        List<Label> match =
                CheckKey.without(check.check().key().labels(), names).labels().labels();
        List<CheckRuns> all = new ArrayList<>(verdict.checks());
        all.removeIf(each -> !each.check().key().labels().labels().containsAll(match));
        List<CheckRuns> lasting = all.stream()
                .filter(each -> each.equals(check) || !each.isOneOff())
                .toList();
        CheckRuns.Family family = check.family();
        boolean takeTurns = lasting.size() <= COMPARED_MAX
                && all.stream().filter(each -> each.check().hasContainers()).count() < 2
                && all.stream().allMatch(each -> each.family().scope().equals(family.scope()))
                && lasting.stream().map(CheckRuns::family).allMatch(family::equals)
                && lasting.stream().noneMatch(one -> all.stream().anyMatch(one::ranBeside));
        return Optional.of(new Job.Advice(
                        "This job has since run with another " + String.join(" and ", names)
                                + ". If that run did the same work, for example on a replacement host or in an agent pool, set run_labels to merge these checks into one.",
                        "run_labels=" + String.join(",", names),
                        RuleYamlWriter.of(match, "run_labels: " + names)))
                .filter(any -> takeTurns);
    }

    /**
     * Returns the names of the labels in which two checks differ. Includes wildcard labels, because {@code run_labels}
     * replaces automatic grouping.
     */
    private static List<String> differingLabels(CheckRuns one, CheckRuns other) {
        List<Label> shared = one.check().lastingLabels();
        shared.retainAll(other.check().lastingLabels());
        return Stream.of(one, other)
                .flatMap(each -> each.check().latest().key().labels().stream())
                .filter(label -> !shared.contains(label))
                .map(Label::name)
                .filter(NameRules.LEGACY::allowsLabel)
                .distinct()
                .sorted()
                .toList();
    }
}
