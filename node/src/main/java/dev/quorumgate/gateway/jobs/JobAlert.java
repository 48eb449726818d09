package dev.quorumgate.gateway.jobs;

import dev.quorumgate.common.text.Utf16;
import dev.quorumgate.gateway.jobs.model.FailureCause;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.state.rules.Rules;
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
    static final int EACH_JOB_MAX = 100;

    private static final String OVERDUE = "overdue";
    private static final int REASON_LENGTH_MAX = 300;

    /**
     * A failure, flapping check or missed run from which an alert is built.
     *
     * @param address the labels that identify the problem for as long as it lasts
     * @param where the labels to show in the alert's reason
     */
    private record Problem(
            GroupingKey address, CheckRuns check, List<Label> where, String cause, String reason, Instant since) {}

    static List<JobAlert> of(JobEvaluation verdict) {
        List<Problem> problems = new ArrayList<>();
        for (CheckRuns check : verdict.checks()) {
            GroupingKey address = check.check().key().labels();
            verdict.failureOf(check)
                    .map(ActiveFailures.Failure::fault)
                    .ifPresent(fault -> problems.add(new Problem(
                            address,
                            check,
                            placeOf(fault),
                            fault.cause().word(),
                            fault.reason(),
                            Instant.ofEpochSecond(0, fault.timeNanos()))));
            verdict.flakinessOf(check)
                    .ifPresent(flaky -> problems.add(
                            new Problem(address, check, address.labels(), "flaky", flaky.reason(), verdict.now())));
        }
        for (ExpectedRun each : verdict.missing()) {
            // Any of the checks could have satisfied the schedule, so the alert has only their common labels.
            List<Label> shared =
                    new ArrayList<>(each.latest().check().key().labels().labels());
            each.checks()
                    .forEach(check ->
                            shared.retainAll(check.check().key().labels().labels()));
            problems.add(new Problem(
                    GroupingKey.of(shared),
                    each.latest(),
                    shared,
                    OVERDUE,
                    "a run was due at " + each.due().expectedAt(),
                    each.due().overdueAt()));
        }
        // Sorting by key keeps the same alerts firing while a large fleet fails repeatedly. Learned-interval alerts
        // come last, so they evict no other alert.
        problems.sort(Comparator.comparing(JobAlert::isGuess)
                .thenComparing(Problem::address)
                .thenComparing(Problem::since));
        Map<Long, JobAlert> alerts = new LinkedHashMap<>();
        for (int i = 0; i < problems.size() && alerts.size() < EACH_JOB_MAX; i++) {
            JobAlert alert = of(problems.get(i), verdict.facts().rules(), alerts.size());
            alerts.putIfAbsent(alert.id, alert);
        }
        return List.copyOf(alerts.values());
    }

    private static JobAlert of(Problem problem, Rules rules, int rank) {
        Check check = problem.check.check();
        List<Label> where = problem.where.stream()
                .filter(label ->
                        !label.name().equals(GroupingKey.JOB) && !label.value().isEmpty())
                .toList();
        String reason = Utf16.cut(problem.reason.lines().findFirst().orElse(""), REASON_LENGTH_MAX)
                + (where.isEmpty() ? "" : " on " + Utf16.cut(Label.format(where), REASON_LENGTH_MAX));
        List<Label> routed = check.lastingLabels();
        routed.retainAll(problem.address.labels());
        SortedMap<String, String> labels = AlertLabels.of(routed, check.latest().key(), rules, isGuess(problem));
        long id = Hash64.mix(problem.address.hash64(), problem.cause.equals(OVERDUE) ? 1 : 0);
        // Hosts under two different rules may have only the job label in common, but need distinct alert IDs.
        return new JobAlert(
                problem.address.equals(check.key().labels())
                        ? id
                        : Hash64.mix(
                                id,
                                Hash64.of(labels + " " + check.policy().plan().timing())),
                labels,
                problem.cause,
                reason,
                problem.since,
                isGuess(problem) ? EACH_JOB_MAX + rank : rank);
    }

    private static boolean isGuess(Problem problem) {
        return problem.cause.equals(OVERDUE) && problem.check.policy().isLearned();
    }

    private static List<Label> placeOf(FailureCause fault) {
        return Stream.concat(fault.key().labels().stream(), Stream.of(new Label("host", fault.host())))
                .distinct()
                .toList();
    }
}
