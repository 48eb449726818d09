package dev.quorumgate.gateway.jobs;

import dev.quorumgate.common.text.Utf16;
import dev.quorumgate.gateway.jobs.model.FailureCause;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.rules.ScheduleSpec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.stream.Stream;

/**
 * An alert about one failure, flapping check or missed run of a job.
 *
 * @param id an ID that is stable while the problem lasts, even if the cause or the container changes
 * @param cause the name of a {@link FailureCause}'s cause, or {@code flaky} or {@code overdue}
 * @param reason a human-readable sentence, which never contains run output
 * @param rank the alert's position among its job's alerts
 */
public record JobAlert(
        long id, SortedMap<String, String> labels, String cause, String reason, Instant since, int rank) {
    static final int ALERTS_PER_JOB_MAX = 100;

    private static final String OVERDUE = "overdue";
    private static final int REASON_LENGTH_MAX = 300;

    /**
     * A failure, flapping check or missed run from which an alert is built.
     *
     * @param key the labels that identify the problem for as long as it lasts
     * @param locationLabels the labels to show in the alert's reason
     */
    private record Problem(
            GroupingKey key, CheckRuns check, List<Label> locationLabels, String cause, String reason, Instant since) {}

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
                            Instant.ofEpochSecond(0, failure.timeNanos()))));
            evaluation
                    .detectFlapping(check)
                    .ifPresent(flaky -> problems.add(
                            new Problem(key, check, key.labels(), "flaky", flaky.reason(), evaluation.now())));
        }
        for (ExpectedRun missed : evaluation.missedRuns()) {
            // Any of the checks could have satisfied the schedule, so the alert has only their common labels.
            List<Label> commonLabels =
                    new ArrayList<>(missed.latestCheck().check().key().labels().labels());
            missed.checks()
                    .forEach(check ->
                            commonLabels.retainAll(check.check().key().labels().labels()));
            problems.add(new Problem(
                    GroupingKey.of(commonLabels),
                    missed.latestCheck(),
                    commonLabels,
                    OVERDUE,
                    "a run was due at " + missed.due().expectedAt(),
                    missed.due().overdueAt()));
        }
        // Sorting by key keeps the same alerts firing while a large fleet fails repeatedly. Learned-interval alerts
        // come last, so they evict no other alert.
        problems.sort(Comparator.comparing(JobAlert::isFromLearnedInterval)
                .thenComparing(Problem::key)
                .thenComparing(Problem::since));
        Map<Long, JobAlert> alerts = new LinkedHashMap<>();
        for (int i = 0; i < problems.size() && alerts.size() < ALERTS_PER_JOB_MAX; i++) {
            JobAlert alert = of(problems.get(i), evaluation.snapshot().rules(), alerts.size());
            alerts.putIfAbsent(alert.id, alert);
        }
        return List.copyOf(alerts.values());
    }

    private static JobAlert of(Problem problem, Rules rules, int rank) {
        Check check = problem.check.check();
        List<Label> locationLabels = problem.locationLabels.stream()
                .filter(label ->
                        !label.name().equals(GroupingKey.JOB) && !label.value().isEmpty())
                .toList();
        String reason = Utf16.truncate(problem.reason.lines().findFirst().orElse(""), REASON_LENGTH_MAX)
                + (locationLabels.isEmpty()
                        ? ""
                        : " on " + Utf16.truncate(Label.format(locationLabels), REASON_LENGTH_MAX));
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
