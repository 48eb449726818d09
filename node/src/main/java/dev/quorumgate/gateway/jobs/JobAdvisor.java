package dev.quorumgate.gateway.jobs;

import com.google.common.collect.Maps;
import dev.quorumgate.common.text.Quantities;
import dev.quorumgate.gateway.checks.RuleYamlWriter;
import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.gateway.schedule.IntervalSchedule;
import dev.quorumgate.gateway.schedule.Schedule;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.state.runs.PushHistory;
import dev.quorumgate.state.select.GroupSelector;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Chooses the one piece of advice for a job. Its checks must be right before a schedule can help. */
record JobAdvisor(JobEvaluation evaluation, RunLabelAdvice runLabels) {
    private static final int COMPARED_MAX = 20;

    /** The time span after which a run history is known to include a weekend. */
    private static final Duration WEEK_OF_RUNS = Duration.ofDays(6).minusHours(2);

    /** Matches a commit or container ID, which a ping has sent between its job and its result. */
    private static final Pattern ID_AS_NAME = Pattern.compile("(?=.*\\d)\\p{XDigit}{7,}");

    private static final Job.Advice ID_ADVICE = new Job.Advice(
            "A ping's path has a run's ID in the place of a label name, so each run is a check, and its exit code is read as a label value. Remove the ID from the path, send it in rid, and retire the old checks.",
            "rid=ID",
            "");

    /** Returns the advice for those of the given checks that it concerns. It is the same for all of them. */
    Map<CheckRuns, Job.Advice> advise(List<CheckRuns> checks) {
        List<CheckRuns> withIds =
                checks.stream().filter(JobAdvisor::hasIdAsLabelName).toList();
        if (!withIds.isEmpty()) {
            return Maps.toMap(withIds, any -> ID_ADVICE);
        }
        Optional<Job.Advice> setting = runLabels.toSetting();
        if (setting.isEmpty()) {
            return suggestSchedule(checks);
        }
        Map<Long, CheckRuns> byKeyHash = checks.stream()
                .collect(Collectors.toMap(
                        check -> check.check().key().labels().hash64(), check -> check, (first, any) -> first));
        return runLabels.checks().stream()
                .map(check -> byKeyHash.get(check.keyHash()))
                .filter(Objects::nonNull)
                .distinct()
                .collect(Collectors.toMap(check -> check, any -> setting.get()));
    }

    static boolean hasIdAsLabelName(CheckRuns check) {
        return check.job().runCounters().hasPinged()
                && check.check().key().labels().labels().stream()
                        .anyMatch(label -> ID_AS_NAME.matcher(label.name()).matches());
    }

    /** Suggests the interval of the first check that needs one, for all checks with that interval. */
    private Map<CheckRuns, Job.Advice> suggestSchedule(List<CheckRuns> checks) {
        Map<Duration, List<CheckRuns>> byInterval = new LinkedHashMap<>();
        checks.forEach(check -> suggestInterval(check)
                .ifPresent(interval -> byInterval
                        .computeIfAbsent(interval, any -> new ArrayList<>())
                        .add(check)));
        if (byInterval.isEmpty()) {
            return Map.of();
        }
        Map.Entry<Duration, List<CheckRuns>> first =
                byInterval.entrySet().iterator().next();
        String interval = Quantities.formatShortDuration(first.getKey());
        boolean pings = evaluation.snapshot().runCounters().hasPinged();
        Job.Advice advice = new Job.Advice(
                (pings
                                ? "No schedule is set, so the learned interval may raise false alerts. To avoid them,"
                                : "No schedule is set, so a missed run raises only an alert with the severity info. For a normal alert,")
                        + " set the longest time between two runs, including nights and weekends.",
                pings ? "expected_every=" + interval : "",
                first.getValue().stream()
                        .map(check -> RuleYamlWriter.formatRule(matchOnly(check), "expected_every: " + interval))
                        .distinct()
                        .collect(Collectors.joining()));
        return Maps.toMap(first.getValue(), any -> advice);
    }

    /** Returns an {@code expected_every} setting, based on the learned interval, that keeps the check's state. */
    private Optional<Duration> suggestInterval(CheckRuns check) {
        Optional<Duration> learned = evaluation
                .expectedRunOf(check)
                .filter(any -> check.policy().usesLearnedInterval())
                .flatMap(expected -> expected.schedule().get())
                .filter(Schedule::isRegular)
                .map(Schedule::interval);
        if (learned.isEmpty() || evaluation.snapshot().history().isEmpty()) {
            return Optional.empty();
        }
        PushHistory history = evaluation.snapshot().history().get();
        boolean isOneOfSeveral = evaluation.snapshot().hasSeveralChecks();
        Schedule suggested = IntervalSchedule.fromLongestGap(history, learned.get());
        long age = isOneOfSeveral
                ? check.historySpan().toSeconds()
                : history.lastPushSeconds() - history.firstPushSeconds();
        boolean isUnsafe = (isOneOfSeveral && check.hasRunOnce())
                || (learned.get().toHours() >= 6 && age < WEEK_OF_RUNS.toSeconds())
                || check.longestGapSeconds() > suggested.nextDueTime(0).overdue() // an agent in a pool
                || evaluation
                                .clock()
                                .isOverdue(suggested.nextDueTime(TimeUnit.NANOSECONDS.toSeconds(check.lastRunNanos())))
                        != (evaluation.stateOf(check) == Job.State.OVERDUE);
        return isUnsafe ? Optional.empty() : Optional.of(suggested.interval());
    }

    /** Returns labels that match no other check, which may have another interval. */
    private List<Label> matchOnly(CheckRuns check) {
        if (!evaluation.snapshot().hasSeveralChecks()) {
            return List.of(new Label(GroupingKey.JOB, evaluation.snapshot().name()));
        }
        List<Label> match = new ArrayList<>(check.check().key().labels().labels());
        evaluation.summaries().stream()
                .limit(COMPARED_MAX)
                .flatMap(other -> evaluation.keyOf(other).labelNames().stream())
                .distinct()
                .filter(name -> !check.check().latestGroup().key().hasLabel(name))
                .limit(GroupSelector.MATCHERS_MAX / 2)
                .forEach(name -> match.add(new Label(name, "")));
        return match;
    }
}
