package dev.quorumgate.gateway.jobs;

import dev.quorumgate.gateway.jobs.model.FailureCause;
import java.util.Optional;

/**
 * Explains to users why a check is in its state, and what will clear the state. The messages contain no
 * timestamps, because the web UI shows those in local time.
 */
record StateExplanations(JobEvaluation evaluation) {
    String explainState(CheckRuns check) {
        Optional<ExpectedRun> expectation = evaluation.expectedRunOf(check);
        return switch (evaluation.stateOf(check)) {
            case FAILING ->
                explainFailure(check.failure().orElseThrow())
                        + (check.check().isCronJob()
                                        && check.check()
                                                .isManualRun(check.check().latestGroup())
                                ? " The success of a manual run does not count, because it may be a dry run."
                                : "");
            case OVERDUE ->
                "A run was missed according to "
                        + describeSchedule(check) + ". The check is overdue until "
                        + (evaluation.isShared(expectation.orElseThrow())
                                ? "any check with that schedule runs."
                                : "it runs or is retired.");
            case PAUSED ->
                "The check is paused. It records runs, but does not alert. Afterwards, it is due at its next scheduled time"
                        + (check.failure().isPresent()
                                ? ", and its failure alerts unless a run has succeeded by then."
                                : ".");
            case NEW ->
                check.policy().usesLearnedInterval()
                        ? "No schedule is set. The check stays new until you set a schedule or an interval is learned, which takes at least five runs."
                        : "The check has never run. It stays new until its first run is reported or becomes overdue.";
            case OK -> {
                if (ActiveFailures.findLastFailure(check).isPresent()) {
                    yield "The last run failed, but the check only becomes failing after "
                            + check.policy().failAfter() + " consecutive failures.";
                }
                yield check.policy().usesLearnedInterval()
                                || check.policy().schedule().isPresent()
                        ? "No run is overdue according to " + describeSchedule(check)
                                + ". The check is ok until a run fails or is missed."
                        : "No runs are expected. The check is ok until a run fails.";
            }
        };
    }

    private static String explainFailure(ActiveFailures.Failure failure) {
        boolean isUnfinished = failure.cause().cause() == FailureCause.Cause.UNFINISHED;
        if (failure.cause().cause() == FailureCause.Cause.SCHEDULE) {
            return "A ping failed to set a schedule, so missed runs would go unnoticed. The check is failing until a ping or a rule sets a valid schedule, or expected_every=never.";
        }
        String sentence = switch (failure.source()) {
            case PING ->
                isUnfinished
                        ? "A run did not finish in time. The check is failing until that run or a later one succeeds"
                        : "The last run failed. The check is failing until a ping reports a success";
            case CONDITION ->
                "A pushed value meets the failed_when condition. The check is failing until a push has a value that does not meet it";
            case PROCESS ->
                (isUnfinished
                                ? "A process seems to hang. If it is a service, give it a rule with max_duration: 3650d."
                                : "A process met the failed_when condition.")
                        + " The check is failing until a later process "
                        + (failure.cause().host().isEmpty() ? "" : "on that host ") + "succeeds";
            case LAST_SUCCESS ->
                "The last_success timestamp is missing or too old. The check is failing until a push updates the timestamp";
            case REFUSAL -> "The last push was rejected. The check is failing until a push is accepted";
        };
        return sentence + ", or until it is retired.";
    }

    private String describeSchedule(CheckRuns check) {
        return check.policy()
                .nameScheduleRule(evaluation.snapshot().rules())
                .map(rule -> "the schedule of " + rule)
                .orElse(check.policy().usesLearnedInterval() ? "the learned interval" : "the schedule set by a ping");
    }
}
