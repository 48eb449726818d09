package dev.quorumgate.gateway.jobs;

import dev.quorumgate.common.text.Utf16;
import dev.quorumgate.gateway.checks.AlertLabels;
import dev.quorumgate.gateway.jobs.model.FailureCause;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.rules.ScheduleSpec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * An alert about one failure, flapping check or missed run of a job.
 *
 * @param id an ID that is stable while the problem lasts, even if the cause or the container changes
 * @param cause the name of a {@link FailureCause}'s cause, or {@code flaky} or {@code overdue}
 * @param reason a human-readable sentence, which never contains run output
 * @param changingLabels the labels that seem to belong in {@code run_labels}, or an empty list
 * @param rank the alert's position among its job's alerts
 */
public record JobAlert(
        long id,
        SortedMap<String, String> labels,
        String cause,
        String reason,
        Instant since,
        List<String> changingLabels,
        int rank) {
    static final int ALERTS_PER_JOB_MAX = 100;

    private static final String OVERDUE = "overdue";
    private static final String FLAKY = "flaky";
    private static final int REASON_LENGTH_MAX = 300;

    /**
     * A failure, flapping check or missed run from which an alert is built.
     *
     * @param key the labels that identify the problem for as long as it lasts
     * @param locationLabels the labels to show in the alert's reason
     * @param changingLabels finds the labels that seem to change; lazy, because only some problems become alerts
     */
    private record Problem(
            GroupingKey key,
            CheckRuns check,
            List<Label> locationLabels,
            String cause,
            String reason,
            Instant since,
            Supplier<List<String>> changingLabels) {}

    String job() {
        return labels.getOrDefault(AlertLabels.PREFIX + GroupingKey.JOB, "");
    }

    boolean isFromLearnedInterval() {
        return rank >= ALERTS_PER_JOB_MAX;
    }

    /** Returns the alert as of a time. Flapping has no start, and only gets one here, so that its alert can be cached. */
    JobAlert at(Instant now) {
        return cause.equals(FLAKY) ? new JobAlert(id, labels, cause, reason, now, changingLabels, rank) : this;
    }

    static List<JobAlert> of(JobEvaluation evaluation) {
        List<Problem> problems = new ArrayList<>();
        for (CheckRuns check : evaluation.checks()) {
            GroupingKey key = check.check().key().labels();
            evaluation
                    .failureOf(check)
                    .map(ActiveFailures.Failure::cause)
                    .ifPresent(failure -> problems.add(new Problem(
                            key,
                            check,
                            groupAndHostLabels(failure),
                            failure.cause().lowerCaseName(),
                            failure.reason(),
                            Instant.ofEpochSecond(0, failure.timeNanos()),
                            () -> evaluation.changingLabels().findFor(check))));
            evaluation
                    .detectFlapping(check)
                    .ifPresent(flaky -> problems.add(
                            new Problem(key, check, key.labels(), FLAKY, flaky.reason(), Instant.EPOCH, List::of)));
        }
        groupMissedRuns(evaluation).forEach(missed -> problems.add(toProblem(missed, evaluation)));
        // Sorting by key keeps the same alerts firing while a large fleet fails repeatedly. Learned-interval alerts
        // come last, so they evict no other alert.
        problems.sort(Comparator.comparing((Problem problem) -> isFromLearnedInterval(problem))
                .thenComparing(Problem::key)
                .thenComparing(Problem::since));
        Map<Long, JobAlert> alerts = new LinkedHashMap<>();
        for (int i = 0; i < problems.size() && alerts.size() < ALERTS_PER_JOB_MAX; i++) {
            JobAlert alert = of(problems.get(i), evaluation.snapshot().rules(), alerts.size());
            alerts.putIfAbsent(alert.id, alert);
        }
        return List.copyOf(alerts.values());
    }

    /** Returns the missed runs of each alert. */
    private static Collection<List<ExpectedRun>> groupMissedRuns(JobEvaluation evaluation) {
        Map<List<?>, List<ExpectedRun>> byAlert = new LinkedHashMap<>();
        for (ExpectedRun missed : evaluation.missedRuns()) {
            byAlert.computeIfAbsent(
                            findSharedAlert(missed).orElse(List.of(missed.latestCheck())), any -> new ArrayList<>())
                    .add(missed);
        }
        return byAlert.values();
    }

    /**
     * Identifies the alert that a missed run shares with others. Checks that ran only once share an alert, because each
     * may be an old run with its own ID. They do not if the alert would then miss its team.
     */
    static Optional<List<?>> findSharedAlert(ExpectedRun missed) {
        CheckRuns check = missed.latestCheck();
        GroupingKey key = check.check().latestGroup().key();
        return missed.isPerCheck() && check.hasRunOnce()
                ? Optional.of(List.of(
                        key.labels().stream()
                                .filter(label -> label.name().equals(AlertLabels.TEAM))
                                .findAny(),
                        check.job().rules().labelsOf(key)))
                : Optional.empty();
    }

    /** Returns the problem of missed runs, which has only the common labels of their checks. */
    private static Problem toProblem(List<ExpectedRun> missed, JobEvaluation evaluation) {
        ExpectedRun first = Collections.min(
                missed, Comparator.comparingLong(each -> each.due().overdue()));
        CheckRuns check = first.latestCheck();
        List<CheckRuns> checks =
                missed.stream().flatMap(each -> each.checks().stream()).toList();
        List<Label> labels = check.check().key().labels().labels();
        List<Label> common = new ArrayList<>(labels);
        checks.forEach(each -> common.retainAll(each.check().key().labels().labels()));
        boolean isShared = missed.size() > 1;
        return new Problem(
                GroupingKey.of(common),
                check,
                isShared ? labels : common,
                OVERDUE,
                (isShared ? "several checks ran only once and are overdue; the first run" : "a run") + " was due at "
                        + first.due().expectedAt(),
                first.due().overdueAt(),
                () -> isShared
                        ? ChangingLabels.findAmong(checks)
                        : first.isPerCheck() ? evaluation.changingLabels().findFor(check) : List.of());
    }

    private static JobAlert of(Problem problem, Rules rules, int rank) {
        Check check = problem.check.check();
        List<Label> locationLabels = problem.locationLabels.stream()
                .filter(label ->
                        !label.name().equals(GroupingKey.JOB) && !label.value().isEmpty())
                .toList();
        List<String> changingLabels = problem.changingLabels.get();
        String reason = Utf16.truncate(problem.reason.lines().findFirst().orElse(""), REASON_LENGTH_MAX)
                + (locationLabels.isEmpty()
                        ? ""
                        : " on " + Utf16.truncate(Label.format(locationLabels), REASON_LENGTH_MAX))
                + (changingLabels.isEmpty()
                        ? ""
                        : "; " + Utf16.truncate(ChangingLabels.describe(changingLabels), REASON_LENGTH_MAX));
        List<Label> routingLabels = check.stableLabels();
        routingLabels.retainAll(problem.key.labels());
        SortedMap<String, String> labels =
                AlertLabels.of(routingLabels, check.latestGroup().key(), rules, isFromLearnedInterval(problem));
        long id = Hash64.mix(problem.key.hash64(), problem.cause.equals(OVERDUE) ? 1 : 0);
        // Hosts under two different rules may have only the job label in common, but need distinct alert IDs.
        return new JobAlert(
                problem.key.equals(check.key().labels())
                        ? id
                        : Hash64.mix(
                                id,
                                Hash64.of(labels + " "
                                        + check.policy().scheduleKey().spec().map(JobAlert::formatForId))),
                labels,
                problem.cause,
                reason,
                problem.since,
                changingLabels,
                isFromLearnedInterval(problem) ? ALERTS_PER_JOB_MAX + rank : rank);
    }

    /** The text must never change: a node of another version would give the same alert a different ID. */
    private static String formatForId(ScheduleSpec spec) {
        return "Timing[interval=" + spec.interval() + ", cron=" + spec.cron() + ", zone=" + spec.zone() + "]";
    }

    private static boolean isFromLearnedInterval(Problem problem) {
        return problem.cause.equals(OVERDUE) && problem.check.policy().usesLearnedInterval();
    }

    private static List<Label> groupAndHostLabels(FailureCause failure) {
        return Stream.concat(failure.key().labels().stream(), Stream.of(new Label("host", failure.host())))
                .distinct()
                .toList();
    }
}
