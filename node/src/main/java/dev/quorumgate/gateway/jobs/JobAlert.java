package dev.quorumgate.gateway.jobs;

import dev.quorumgate.common.text.Utf16;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.state.select.HostName;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/**
 * One problem of a job, for one message.
 *
 * @param id the same for as long as the problem lasts, even if its cause or its container changes
 * @param cause that of a {@link Fault}, or {@code flaky} or {@code overdue}
 * @param reason a sentence, which never has the output of a run
 * @param rank its place among the problems of its job
 */
public record JobAlert(
        long id, SortedMap<String, String> labels, String cause, String reason, Instant since, int rank) {
    static final int EACH_JOB_MAX = 100;

    private static final String OVERDUE = "overdue";
    private static final int REASON_LENGTH_MAX = 300;

    private record Problem(GroupingKey subject, GroupingKey group, String cause, String reason, Instant since) {}

    static List<JobAlert> of(JobTally job, boolean isOverdue, JobJudge judge) {
        List<Problem> problems = new ArrayList<>();
        for (JobFaults.Counted each : job.failing()) {
            Fault fault = each.fault();
            problems.add(new Problem(
                    each.subject(),
                    fault.key(),
                    fault.cause().word(),
                    fault.reason(),
                    Instant.ofEpochSecond(0, fault.timeNanos())));
        }
        job.flaky()
                .forEach(
                        each -> problems.add(new Problem(each.key(), each.key(), "flaky", each.reason(), judge.now())));
        for (JobTally.Expected each : isOverdue ? job.missing() : List.<JobTally.Expected>of()) {
            problems.add(new Problem(
                    each.isAlone() ? each.key() : sharedLabels(each, judge),
                    each.key(),
                    OVERDUE,
                    "a run was due at " + each.due().expectedAt(),
                    each.due().overdueAt()));
        }
        // The order of the keys keeps the same alerts firing while a large fleet fails again and again.
        problems.sort(Comparator.comparing(Problem::subject).thenComparing(Problem::since));
        Map<Long, JobAlert> alerts = new LinkedHashMap<>();
        for (int i = 0; i < problems.size() && alerts.size() < EACH_JOB_MAX; i++) {
            Problem problem = problems.get(i);
            boolean isMissing = problem.cause.equals(OVERDUE);
            long id = Hash64.mix(problem.subject.hash64(), isMissing ? 1 : 0);
            List<Label> where = (isMissing ? problem.subject : problem.group)
                    .labels().stream()
                            .filter(label -> !label.name().equals(GroupingKey.JOB)
                                    && !label.value().isEmpty())
                            .toList();
            String reason = Utf16.cut(problem.reason.lines().findFirst().orElse(""), REASON_LENGTH_MAX)
                    + (where.isEmpty() ? "" : " on " + Utf16.cut(Label.format(where), REASON_LENGTH_MAX));
            alerts.putIfAbsent(
                    id,
                    new JobAlert(
                            id,
                            AlertLabels.of(
                                    problem.subject,
                                    problem.group,
                                    judge.rules().document()),
                            problem.cause,
                            reason,
                            problem.since,
                            alerts.size()));
        }
        return List.copyOf(alerts.values());
    }

    /** Any group could have had the missing run, so the alert has the labels that all of them have. */
    private static GroupingKey sharedLabels(JobTally.Expected expected, JobJudge judge) {
        List<GroupingKey> keys = judge.groupsOf(expected.key().job()).stream()
                .filter(each -> each.facts().rule() == expected.rule())
                .map(each -> each.group().key())
                .toList();
        HostName host = HostName.of(keys.isEmpty() ? expected.key() : keys.get(0));
        List<Label> shared = new ArrayList<>(
                (host.isGenerated() ? host.role() : keys.isEmpty() ? expected.key() : keys.get(0)).labels());
        keys.forEach(key -> shared.retainAll(key.labels()));
        return GroupingKey.of(shared);
    }
}
