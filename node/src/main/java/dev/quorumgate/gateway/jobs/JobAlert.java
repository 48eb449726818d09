package dev.quorumgate.gateway.jobs;

import dev.quorumgate.common.text.Utf16;
import dev.quorumgate.gateway.checks.AlertLabels;
import dev.quorumgate.gateway.jobs.groups.Check;
import dev.quorumgate.gateway.jobs.model.FailureCause;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.state.rules.ScheduleSpec;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Stream;

/**
 * An alert about one failure, flapping check or missed run of a job.
 *
 * @param id an ID that is stable while the problem lasts, even if the cause or the container changes
 * @param cause the name of a {@link FailureCause}'s cause, or {@code flaky} or {@code overdue}
 * @param reason a human-readable sentence, which never contains run output
 * @param changingLabels the labels that seem to belong in {@code run_labels}, or an empty list
 * @param rank the alert's position among its job's alerts; informational alerts rank after all others, in any job
 */
public record JobAlert(
        long id,
        SortedMap<String, String> labels,
        String cause,
        String reason,
        Instant since,
        List<String> changingLabels,
        int rank,
        GroupingKey lastGroup,
        long lastRunNanos) {
    private static final String OVERDUE = "overdue";
    private static final String FLAKY = "flaky";
    private static final int REASON_LENGTH_MAX = 300;

    /**
     * What an alert says about its problem.
     *
     * @param key the labels that identify the problem for as long as it lasts
     * @param locationLabels the labels to show in the alert's reason
     */
    private record Description(
            GroupingKey key, List<Label> locationLabels, String cause, String reason, Instant since) {}

    String job() {
        return labels.getOrDefault(AlertLabels.PREFIX + GroupingKey.JOB, "");
    }

    boolean isInfo() {
        return rank >= AlertProblems.MAX;
    }

    /**
     * Returns the alert as of a time. Flapping has no start, and only gets one here, so that its alert can be cached.
     */
    JobAlert at(Instant now) {
        return cause.equals(FLAKY)
                ? new JobAlert(id, labels, cause, reason, now, changingLabels, rank, lastGroup, lastRunNanos)
                : this;
    }

    boolean isOverdue() {
        return cause.equals(OVERDUE);
    }

    /** Returns the alert with any rejection that may explain its missed run. */
    JobAlert explainWith(StandingRejections rejections) {
        return rejections
                .findForGroup(lastGroup, lastRunNanos)
                .map(push -> new JobAlert(
                        id,
                        labels,
                        cause,
                        reason + "; since its last run, a request of the job was rejected with "
                                + StandingRejections.describeCause(push),
                        since,
                        changingLabels,
                        rank,
                        lastGroup,
                        lastRunNanos))
                .orElse(this);
    }

    static List<JobAlert> of(JobEvaluation evaluation) {
        List<AlertProblems.Problem> problems = AlertProblems.of(evaluation);
        RunLabelAdvice advice = RunLabelAdvice.of(evaluation, problems);
        Map<Long, JobAlert> alerts = new LinkedHashMap<>();
        for (AlertProblems.Problem problem : problems) {
            JobAlert alert = of(problem, evaluation, advice.namesFor(problem), alerts.size());
            alerts.putIfAbsent(alert.id, alert);
        }
        return List.copyOf(alerts.values());
    }

    /**
     * Identifies the alert that a check's missed run shares with others. Checks that ran only once share an alert,
     * because each may be an old run with its own ID. They do not if the alert would then miss its team.
     */
    static Optional<List<?>> findSharedAlert(CheckRuns check) {
        GroupingKey key = check.check().latestGroup().key();
        return check.hasRunOnce()
                ? Optional.of(List.of(
                        key.labels().stream()
                                .filter(label -> label.name().equals(AlertLabels.TEAM))
                                .findAny(),
                        check.job().rules().labelsOf(key)))
                : Optional.empty();
    }

    private static Description describe(AlertProblems.Problem problem, CheckRuns check, JobEvaluation evaluation) {
        GroupingKey key = check.check().key().labels();
        return switch (problem.kind()) {
            case FAILURE -> {
                FailureCause failure = check.failure().orElseThrow().cause();
                yield new Description(
                        key,
                        groupAndHostLabels(failure),
                        failure.cause().lowerCaseName(),
                        failure.reason(),
                        Instant.ofEpochSecond(0, failure.timeNanos()));
            }
            case FLAPPING ->
                new Description(
                        key,
                        key.labels(),
                        FLAKY,
                        ActiveFailures.detectFlapping(check).orElseThrow().reason(),
                        Instant.EPOCH);
            case MISSED_RUN -> {
                ExpectedRun missed = evaluation.expectedRunOf(check).orElseThrow();
                List<Label> common = evaluation.commonLabelsOf(problem.checks());
                boolean isShared = missed.isPerCheck() && problem.checks().size() > 1;
                yield new Description(
                        GroupingKey.of(common),
                        isShared ? key.labels() : common,
                        OVERDUE,
                        (isShared ? "several checks ran only once and are overdue; the first run" : "a run")
                                + " was due at " + missed.due().expectedAt(),
                        missed.due().overdueAt());
            }
        };
    }

    private static JobAlert of(
            AlertProblems.Problem problem, JobEvaluation evaluation, List<String> changingLabels, int rank) {
        CheckRuns runs = evaluation.open(problem.subject());
        Check check = runs.check();
        Description described = describe(problem, runs, evaluation);
        boolean isMissed = problem.kind() == AlertProblems.Kind.MISSED_RUN;
        List<Label> routingLabels = check.stableLabels();
        routingLabels.retainAll(described.key.labels());
        SortedMap<String, String> labels = AlertLabels.of(
                routingLabels,
                check.latestGroup().key(),
                evaluation.snapshot().rules(),
                isMissed && check.policy().usesLearnedInterval(),
                problem.isInfo());
        long id = Hash64.mix(described.key.hash64(), isMissed ? 1 : 0);
        // Hosts under two different rules may have only the job label in common, but need distinct alert IDs.
        return new JobAlert(
                described.key.equals(check.key().labels())
                        ? id
                        : Hash64.mix(
                                id,
                                Hash64.of(labels + " "
                                        + check.policy().scheduleKey().spec().map(JobAlert::formatForId))),
                labels,
                described.cause,
                formatReason(described, changingLabels),
                described.since,
                changingLabels,
                problem.isInfo() ? AlertProblems.MAX + rank : rank,
                check.latestGroup().key(),
                runs.lastRunNanos());
    }

    private static String formatReason(Description described, List<String> changingLabels) {
        List<Label> location = described.locationLabels.stream()
                .filter(label ->
                        !label.name().equals(GroupingKey.JOB) && !label.value().isEmpty())
                .toList();
        return Utf16.truncate(described.reason.lines().findFirst().orElse(""), REASON_LENGTH_MAX)
                + (location.isEmpty() ? "" : " on " + Utf16.truncate(Label.format(location), REASON_LENGTH_MAX))
                + (changingLabels.isEmpty()
                        ? ""
                        : "; " + Utf16.truncate(RunLabelAdvice.describe(changingLabels), REASON_LENGTH_MAX));
    }

    /** The text must never change: a node of another version would give the same alert a different ID. */
    private static String formatForId(ScheduleSpec spec) {
        return "Timing[interval=" + spec.interval() + ", cron=" + spec.cron() + ", zone=" + spec.zone() + "]";
    }

    private static List<Label> groupAndHostLabels(FailureCause failure) {
        return Stream.concat(failure.key().labels().stream(), Stream.of(new Label("host", failure.host())))
                .distinct()
                .toList();
    }
}
