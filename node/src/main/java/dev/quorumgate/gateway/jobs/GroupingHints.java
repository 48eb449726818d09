package dev.quorumgate.gateway.jobs;

import dev.quorumgate.common.text.Utf16;
import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.metrics.model.Label;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Tells users where automatic grouping has affected a job, or where its {@code run_labels} may be incomplete. */
final class GroupingHints {
    private static final int NAME_LENGTH_MAX = 300;
    private static final String RUN_LABELS_ADVICE =
            "set run_labels to the labels that change from run to run, or to an empty list.";

    private GroupingHints() {}

    /** Returns the hints for a job: at most one sentence for each effect of grouping, with one check as an example. */
    static List<String> of(JobEvaluation evaluation) {
        return Stream.of(
                        describeDowngradedAlert(evaluation),
                        describeClearedFailure(evaluation),
                        describeSupersededOneOff(evaluation),
                        describeMergedGroups(evaluation),
                        describeMissingRunLabels(evaluation))
                .flatMap(Optional::stream)
                .toList();
    }

    private static Optional<String> describeMergedGroups(JobEvaluation evaluation) {
        return evaluation.checks().stream()
                .filter(check -> check.check().exists() && check.check().hasAutoMergedGroups())
                .filter(check -> check.check().firstRunNanosByGroup().size() > 1)
                .findFirst()
                .map(check -> "Automatic grouping has merged several groups into the check " + formatCheckKey(check)
                        + "; if they do different work, " + RUN_LABELS_ADVICE);
    }

    private static Optional<String> describeClearedFailure(JobEvaluation evaluation) {
        return evaluation.checks().stream()
                .filter(evaluation::isSuperseded)
                .findFirst()
                .map(check -> "Automatic grouping has cleared the failure of " + formatCheckKey(check)
                        + ", because that group or host ran only once and two new ones have succeeded since; to keep such failures, "
                        + RUN_LABELS_ADVICE);
    }

    private static Optional<String> describeDowngradedAlert(JobEvaluation evaluation) {
        return evaluation.missedRuns().stream()
                .filter(missed -> missed.latestCheck().policy().usesLearnedInterval())
                .map(missed -> missed.checks().get(0))
                .filter(check -> check.policy().hasSharedSchedule())
                .findFirst()
                .map(check -> formatCheckKey(check) + " has missed the schedule of rule "
                        + check.policy().scheduleKey().ruleNumber().orElseThrow()
                        + ", but another group has met it, so the alert has the default severity info; for a normal alert, edit that rule and "
                        + RUN_LABELS_ADVICE);
    }

    private static Optional<String> describeSupersededOneOff(JobEvaluation evaluation) {
        return evaluation.checks().stream()
                .filter(check -> check.policy().scheduleOrigin() == Job.Origin.PING
                        && evaluation.stateOf(check) == Job.State.OK
                        && check.isOneOff())
                .filter(check ->
                        ExpectedRun.findMissed(List.of(check), evaluation.now()).isPresent())
                .findFirst()
                .map(check -> "Automatic grouping no longer expects " + formatCheckKey(check)
                        + ", because it ran only once and new groups have run since; to monitor each host, "
                        + RUN_LABELS_ADVICE);
    }

    private static Optional<String> describeMissingRunLabels(JobEvaluation evaluation) {
        return evaluation.missedRuns().stream()
                .map(ExpectedRun::latestCheck)
                .filter(check -> !check.policy().usesAutomaticGrouping()
                        && check.lastRunNanos() != 0
                        && check.historySpan().toNanos() < check.runWindowNanos())
                .skip(1)
                .findFirst()
                .map(check -> "Several overdue checks ran only once, such as " + formatCheckKey(check)
                        + "; if one of these labels changes from run to run, add it to run_labels.");
    }

    private static String formatCheckKey(CheckRuns check) {
        return Utf16.truncate(Label.format(check.check().key().labels().labels()), NAME_LENGTH_MAX);
    }
}
