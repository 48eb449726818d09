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
    private static final String SETTING =
            "set run_labels to the labels that change from run to run, or to an empty list.";

    private GroupingHints() {}

    /** Returns the hints for a job: at most one sentence for each effect of grouping, with one check as an example. */
    static List<String> of(JobEvaluation verdict) {
        return Stream.of(downgraded(verdict), cleared(verdict), excused(verdict), merged(verdict), incomplete(verdict))
                .flatMap(Optional::stream)
                .toList();
    }

    private static Optional<String> merged(JobEvaluation verdict) {
        return verdict.checks().stream()
                .filter(check -> check.check().exists() && check.check().hasContainers())
                .filter(check -> check.check().firstRuns().size() > 1)
                .findFirst()
                .map(check -> "Automatic grouping has merged several groups into the check " + nameOf(check)
                        + "; if they do different work, " + SETTING);
    }

    private static Optional<String> cleared(JobEvaluation verdict) {
        return verdict.checks().stream()
                .filter(verdict::isSuperseded)
                .findFirst()
                .map(check -> "Automatic grouping has cleared the failure of " + nameOf(check)
                        + ", because that group or host ran only once and two new ones have succeeded since; to keep such failures, "
                        + SETTING);
    }

    private static Optional<String> downgraded(JobEvaluation verdict) {
        return verdict.missing().stream()
                .filter(missed -> missed.latest().policy().isLearned())
                .map(missed -> missed.checks().get(0))
                .filter(check -> check.policy().isShared())
                .findFirst()
                .map(check -> nameOf(check) + " has missed the schedule of rule "
                        + check.policy().plan().rule().orElseThrow()
                        + ", but another group has met it, so the alert has the default severity info; for a normal alert, edit that rule and "
                        + SETTING);
    }

    private static Optional<String> excused(JobEvaluation verdict) {
        return verdict.checks().stream()
                .filter(check -> check.policy().origin() == Job.Origin.PING
                        && verdict.stateOf(check) == Job.State.OK
                        && check.isOneOff())
                .filter(check ->
                        ExpectedRun.missed(List.of(check), verdict.now()).isPresent())
                .findFirst()
                .map(check -> "Automatic grouping no longer expects " + nameOf(check)
                        + ", because it ran only once and new groups have run since; to monitor each host, " + SETTING);
    }

    private static Optional<String> incomplete(JobEvaluation verdict) {
        return verdict.missing().stream()
                .map(ExpectedRun::latest)
                .filter(check -> !check.policy().isAutomatic()
                        && check.lastRunNanos() != 0
                        && check.age().toNanos() < check.gapNanos())
                .skip(1)
                .findFirst()
                .map(check -> "Several overdue checks ran only once, such as " + nameOf(check)
                        + "; if one of these labels changes from run to run, add it to run_labels.");
    }

    private static String nameOf(CheckRuns check) {
        return Utf16.cut(Label.format(check.check().key().labels().labels()), NAME_LENGTH_MAX);
    }
}
