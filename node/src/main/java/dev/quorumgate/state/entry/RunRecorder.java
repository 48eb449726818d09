package dev.quorumgate.state.entry;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.Warning;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.delta.GroupsDelta;
import dev.quorumgate.state.delta.HistoryDelta;
import dev.quorumgate.state.rules.FailureCondition;
import dev.quorumgate.state.runs.ProcessHistory;
import dev.quorumgate.state.runs.RefusedGroups;
import dev.quorumgate.state.runs.Run;
import dev.quorumgate.state.runs.RunHistory;
import dev.quorumgate.state.view.EntryWorkLimiter;
import dev.quorumgate.state.view.Group;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Updates a group's run history from pushes and exports: when they arrived, and whether they were rejected or met a
 * failure condition.
 */
public final class RunRecorder {
    private static final long SERIES_STEPS = 3;
    private static final long EVICTION_STEPS = 4 * RefusedGroups.ENTRIES_MAX;

    private final GroupsDelta delta;
    private final HistoryDelta history;
    private final long timeNanos;

    public RunRecorder(GroupsDelta delta, HistoryDelta history, long timeNanos) {
        this.delta = delta;
        this.history = history;
        this.timeNanos = timeNanos;
    }

    public RunCounter runCounter() {
        return new RunCounter(delta, history, timeNanos);
    }

    /**
     * Records an accepted push. Must not be called for an import, which does not indicate when the job runs.
     *
     * @param key the key of the group that the push changed
     */
    public void recordPush(Command.Push push, GroupingKey key) {
        Group group = Objects.requireNonNull(delta.group(key));
        RunHistory before = history.runsOf(group);
        history.removeTombstone(key);
        if (group.runIntervals().emptyPushNanos() != 0) {
            delta.setRuns(group, before);
            return; // an empty POST is not a run
        }
        history.recordRun(key);
        history.clearRefusal(key);
        if (delta.rules().document().recordsRuns() || !before.isEmpty()) {
            RunHistory runs = updateRunTimes(key, before);
            if (push.scope() == Command.Scope.GROUP && !group.hasExports()) {
                runs = runs.with(ProcessHistory.NONE);
            }
            Optional<Run> result = evaluateFailureConditions(push, key, runs);
            result.filter(Run::isFailure)
                    .ifPresent(failure -> history.failures().add(key, failure, ""));
            delta.setRuns(group, result.map(runs::with).orElse(runs));
        }
    }

    /**
     * Records an OTLP export in the group's run history.
     *
     * @param startsRun true if this is the run's first export
     * @param isLatest true if the export is newer than all other exports of its run
     * @param hasProgressed true if the export has changed a value that shows the process's work
     * @param pushStatus {@code REFUSED} if the export was partly rejected, {@code RECOVERED} if it can clear an earlier
     *     rejection, or empty if neither
     */
    public void recordExport(
            GroupingKey key,
            Run run,
            boolean startsRun,
            boolean isLatest,
            boolean hasProgressed,
            Optional<Run.Kind> pushStatus) {
        history.clearRefusal(key);
        Group group = Objects.requireNonNull(delta.group(key));
        RunHistory runs = history.runsOf(group);
        history.removeTombstone(key);
        runCounter().recordExport(key, runs, run, startsRun);
        // A warm serverless function flushes once per invocation.
        if (startsRun
                || (isLatest
                        && runs.processes()
                                .find(run.id())
                                .filter(old -> timeNanos > ProcessHistory.inactiveAtNanos(old))
                                .isPresent())) {
            history.recordRun(key);
            runs = updateRunTimes(key, runs);
        }
        Optional<Run> recorded = runs.processes().find(run.id());
        boolean recordsProgress = delta.format().recordsProcessProgress() && run.kind() == Run.Kind.EXPORTED;
        // A delayed export from an old run must not determine the group's state.
        if (isLatest
                || recorded.filter(old -> old.kind() != run.kind() || (recordsProgress && hasProgressed))
                        .isPresent()) {
            long progressSeconds = recorded.map(Run::progressSeconds)
                    .filter(seconds -> seconds != 0 && !hasProgressed)
                    .orElse(TimeUnit.NANOSECONDS.toSeconds(timeNanos));
            ProcessHistory processes = runs.processes()
                    .with(
                            recordsProgress ? run.withProgressAt(progressSeconds) : run,
                            delta.format().supportsRunHosts());
            keepEvictedFailures(key, runs.processes(), processes);
            runs = runs.with(processes);
        }
        if (pushStatus.isPresent()
                && (pushStatus.get() == Run.Kind.REFUSED
                        || runs.lastPushFailure().isPresent())) {
            runs = runs.with(Run.ofPush(pushStatus.get(), timeNanos, 0, "", run.source()));
        }
        delta.setRuns(group, runs);
    }

    /**
     * A process can change its result with every export, so its failure is final only once it leaves the group's runs.
     */
    private void keepEvictedFailures(GroupingKey key, ProcessHistory before, ProcessHistory after) {
        for (Run run : before.runs()) {
            if (run.isFailure()
                    && !ProcessHistory.isResultPending(run, timeNanos)
                    && after.find(run.id()).isEmpty()) {
                history.failures().add(key, run, "");
            }
        }
    }

    private boolean appliesTo(FailureCondition condition, MetricFamily family) {
        return family.name().equals(condition.metric())
                || (delta.format().supportsSumCountConditions() && condition.appliesTo(family.metadata()));
    }

    public void recordWarnings(GroupingKey key, List<Warning> warnings) {
        if (!warnings.isEmpty()) {
            Group group = Objects.requireNonNull(delta.group(key));
            delta.setRuns(group, runsOf(group).withWarnings(warnings, timeNanos));
        }
    }

    /**
     * Returns the run history with the current time added if the group is evaluated individually, or without run times
     * otherwise.
     */
    public RunHistory updateRunTimes(GroupingKey key, RunHistory runs) {
        return delta.format().recordsGroupPushTimes()
                        && delta.rules().document().isEvaluatedPerGroup(key, delta.matcher())
                ? runs.withPushTime(TimeUnit.NANOSECONDS.toSeconds(timeNanos))
                : runs.withoutPushTimes();
    }

    /**
     * Evaluates the failure conditions, counts the push, and returns the failure or recovery to record, if any. Only
     * the pushed values are evaluated, because a total would meet its condition forever.
     */
    private Optional<Run> evaluateFailureConditions(Command.Push push, GroupingKey key, RunHistory runs) {
        Optional<Run> problem = runs.lastPushFailure();
        boolean isEvaluated = false;
        List<FailureCondition> conditions = delta.rules().document().failureConditionsOf(key, delta.matcher());
        // A POST of other metrics leaves the value that has met a condition in place.
        boolean keepsFailingValue = false;
        for (FailureCondition condition : conditions) {
            delta.workMeter().spendExempt(push.families().size() / 4, 0);
            keepsFailingValue |= problem.filter(run -> run.kind() == Run.Kind.CONDITION_MET
                                    && run.detail().equals(condition.text()))
                            .isPresent()
                    && push.families().stream().noneMatch(family -> appliesTo(condition, family));
            for (MetricFamily family : push.families()) {
                if (appliesTo(condition, family)) {
                    isEvaluated = delta.format().supportsRunCounters();
                    delta.workMeter()
                            .spend(
                                    EntryWorkLimiter.Kind.RULES,
                                    SERIES_STEPS * family.metricCount() + condition.workToMatch(family),
                                    0);
                    Optional<FailureCondition.Match> match = condition.findFirstMatch(family);
                    if (match.isPresent()) {
                        runCounter().recordPush(key, runs, /* hasFailed= */ true);
                        return Optional.of(Run.ofPush(
                                Run.Kind.CONDITION_MET,
                                timeNanos,
                                match.get().value(),
                                condition.text(),
                                push.source()));
                    }
                }
            }
        }
        boolean isFailureCleared = !keepsFailingValue
                || push.scope() == Command.Scope.GROUP
                || delta.aggregationOfTotals(key).isPresent();
        if (isEvaluated && isFailureCleared) {
            runCounter().recordPush(key, runs, /* hasFailed= */ false);
        }
        // Successful pushes after a failure show how often the job fails.
        boolean followsFailure =
                problem.isPresent() || (isEvaluated && runs.pushes().stream().anyMatch(Run::isFailure));
        return isFailureCleared && followsFailure
                ? Optional.of(Run.ofPush(Run.Kind.RECOVERED, timeNanos, 0, "", ""))
                : Optional.empty();
    }

    public void recordRefusal(GroupingKey key, Run refusal, List<String> userNames) {
        Group group = delta.group(key);
        if (group != null) {
            history.clearRefusal(key);
            delta.setRuns(group, runsOf(group).with(refusal));
            history.failures().add(key, refusal, "");
        } else {
            delta.workMeter().spend(EVICTION_STEPS, 0);
            history.recordRefusal(new RefusedGroups.Entry(key, refusal, Hash64.of(String.join("\n", userNames))));
        }
    }

    /**
     * Returns a group's run history. In format 8, a group that is recreated by a refused push or a warning loses its
     * earlier runs.
     */
    private RunHistory runsOf(Group group) {
        return delta.format().keepsAllGroupTombstones() ? history.runsOf(group) : group.runs();
    }
}
