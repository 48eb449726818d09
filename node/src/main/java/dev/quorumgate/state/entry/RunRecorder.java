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
import dev.quorumgate.state.view.EntryWorkMeter;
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

    public RunCounter counter() {
        return new RunCounter(delta, history, timeNanos);
    }

    /**
     * Records an accepted push. Must not be called for an import, which does not indicate when the job runs.
     *
     * @param key the key of the group that the push changed
     */
    public void pushed(Command.Push push, GroupingKey key) {
        Group group = Objects.requireNonNull(delta.group(key));
        RunHistory before = history.runsOf(group);
        history.forgetGone(key);
        if (group.pace().emptyPushNanos() != 0) {
            delta.setRuns(group, before);
            return; // an empty POST is not a run
        }
        history.ran(key);
        history.forgetRefusal(key);
        if (delta.rules().document().recordsRuns() || !before.isEmpty()) {
            RunHistory runs = counted(key, before);
            if (push.scope() == Command.Scope.GROUP && !group.hasExports()) {
                runs = runs.with(ProcessHistory.NONE);
            }
            delta.setRuns(group, verdict(push, key, runs).map(runs::with).orElse(runs));
        }
    }

    /**
     * Records an OTLP export in the group's run history.
     *
     * @param begins true if this is the run's first export
     * @param isLatest true if the export is newer than all other exports of its run
     * @param push {@code REFUSED} if the export was partly rejected, {@code RECOVERED} if it can clear an earlier
     *     rejection, or empty if neither
     */
    public void exported(GroupingKey key, Run run, boolean begins, boolean isLatest, Optional<Run.Kind> push) {
        history.forgetRefusal(key);
        Group group = Objects.requireNonNull(delta.group(key));
        RunHistory runs = history.runsOf(group);
        history.forgetGone(key);
        counter().exported(key, runs, run, begins);
        // A warm serverless function flushes once per invocation.
        if (begins
                || (isLatest
                        && runs.processes()
                                .find(run.id())
                                .filter(known -> timeNanos > ProcessHistory.silentAt(known))
                                .isPresent())) {
            history.ran(key);
            runs = counted(key, runs);
        }
        // A delayed export from an old run must not determine the group's state.
        if (isLatest
                || runs.processes()
                        .find(run.id())
                        .filter(known -> known.kind() != run.kind())
                        .isPresent()) {
            runs = runs.with(runs.processes().with(run, delta.format().keepsHosts()));
        }
        if (push.isPresent()
                && (push.get() == Run.Kind.REFUSED || runs.problem().isPresent())) {
            runs = runs.with(Run.ofPush(push.get(), timeNanos, 0, "", run.source()));
        }
        delta.setRuns(group, runs);
    }

    private boolean isAbout(FailureCondition condition, MetricFamily family) {
        return family.name().equals(condition.metric())
                || (delta.format().judgesSumsAndCounts() && condition.isAbout(family.metadata()));
    }

    public void warned(GroupingKey key, List<Warning> warnings) {
        if (!warnings.isEmpty()) {
            Group group = Objects.requireNonNull(delta.group(key));
            delta.setRuns(group, runsOf(group).warned(warnings, timeNanos));
        }
    }

    /**
     * Returns the run history with the current time added if the group is evaluated individually, or without run times
     * otherwise.
     */
    public RunHistory counted(GroupingKey key, RunHistory runs) {
        return delta.rules().document().isJudgedAlone(key, delta.matching())
                ? runs.counting(TimeUnit.NANOSECONDS.toSeconds(timeNanos))
                : runs.withoutTimes();
    }

    /**
     * Evaluates the failure conditions, counts the push, and returns the failure or recovery to record, if any. Only
     * the pushed values are evaluated, because a total would meet its condition forever.
     */
    private Optional<Run> verdict(Command.Push push, GroupingKey key, RunHistory runs) {
        Optional<Run> problem = runs.problem();
        boolean isJudged = false;
        List<FailureCondition> conditions = delta.rules().document().conditionsOf(key, delta.matching());
        // A POST of other metrics leaves the value that has met a condition in place.
        boolean keepsValue = false;
        for (FailureCondition condition : conditions) {
            delta.work().spendExcused(push.families().size() / 4, 0);
            keepsValue |= problem.filter(run -> run.kind() == Run.Kind.CONDITION_MET
                                    && run.detail().equals(condition.text()))
                            .isPresent()
                    && push.families().stream().noneMatch(family -> isAbout(condition, family));
            for (MetricFamily family : push.families()) {
                if (isAbout(condition, family)) {
                    isJudged = delta.format().keepsLedgers();
                    delta.work()
                            .spend(
                                    EntryWorkMeter.Kind.RULES,
                                    SERIES_STEPS * family.metricCount() + condition.stepsToMatch(family),
                                    0);
                    Optional<FailureCondition.Match> match = condition.firstIn(family);
                    if (match.isPresent()) {
                        counter().pushed(key, runs, /* hasFailed= */ true);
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
        boolean isOver = !keepsValue
                || push.scope() == Command.Scope.GROUP
                || delta.aggregationOfTotals(key).isPresent();
        if (isJudged && isOver) {
            counter().pushed(key, runs, /* hasFailed= */ false);
        }
        // Successful pushes after a failure show how often the job fails.
        boolean isNews =
                problem.isPresent() || (isJudged && runs.pushes().stream().anyMatch(Run::isFailure));
        return isOver && isNews ? Optional.of(Run.ofPush(Run.Kind.RECOVERED, timeNanos, 0, "", "")) : Optional.empty();
    }

    public void refused(GroupingKey key, Run refusal, List<String> userNames) {
        Group group = delta.group(key);
        if (group != null) {
            history.forgetRefusal(key);
            delta.setRuns(group, runsOf(group).with(refusal));
        } else {
            delta.work().spend(EVICTION_STEPS, 0);
            history.refused(new RefusedGroups.Entry(key, refusal, Hash64.of(String.join("\n", userNames))));
        }
    }

    /**
     * Returns a group's run history. In format 8, a group that is recreated by a refused push or a warning loses its
     * earlier runs.
     */
    private RunHistory runsOf(Group group) {
        return delta.format().keepsAllGoneGroups() ? history.runsOf(group) : group.runs();
    }
}
