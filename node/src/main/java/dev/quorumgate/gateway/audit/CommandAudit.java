package dev.quorumgate.gateway.audit;

import dev.quorumgate.cluster.log.OutcomeUnknownException;
import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.gateway.audit.AuditLog.Action;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Outcome;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Writes the audit log lines for one command. Pushes are not audited.
 *
 * <p>A large command runs in several steps, and any step may be the last that this node observes. A command that lists
 * grouping keys is therefore logged after each step. Any other multi-step command is logged when it starts and when it
 * completes. Each method returns a future that completes with the unchanged outcome after logging.
 *
 * @param logExecutor the executor for log calls, which may block
 */
public record CommandAudit(Actor actor, Command command, Executor logExecutor) {
    public CompletableFuture<Outcome> recordFirstStep(Command step, CompletableFuture<Outcome> outcome) {
        return isLoggedPerStep() ? logResult(step, outcome) : logStart(outcome);
    }

    public CompletableFuture<Outcome> recordLaterStep(Command step, CompletableFuture<Outcome> outcome) {
        return isLoggedPerStep() ? logResult(step, outcome) : outcome;
    }

    public CompletableFuture<Outcome> recordCompletion(CompletableFuture<Outcome> outcome) {
        return isLoggedPerStep() ? outcome : logResult(command, outcome);
    }

    private boolean isLoggedPerStep() {
        return command instanceof Command.ChunkedByKey;
    }

    private CompletableFuture<Outcome> logStart(CompletableFuture<Outcome> outcome) {
        return command.accept(CommandActions.INSTANCE)
                .map(action -> outcome.whenCompleteAsync(
                        (result, failure) -> {
                            if (result instanceof Outcome.Unfinished) {
                                AuditLog.write(actor, action, AuditLog.STARTED, 0);
                            }
                        },
                        logExecutor))
                .orElse(outcome);
    }

    private CompletableFuture<Outcome> logResult(Command step, CompletableFuture<Outcome> outcome) {
        return step.accept(CommandActions.INSTANCE)
                .map(action -> outcome.whenCompleteAsync(
                        (result, failure) -> {
                            if (failure == null) {
                                logOutcome(action, step, Outcome.Unfinished.outcomeSoFar(result));
                            } else if (Futures.unwrap(failure) instanceof OutcomeUnknownException) {
                                AuditLog.write(actor, action, AuditLog.UNKNOWN, 0);
                            }
                        },
                        logExecutor))
                .orElse(outcome);
    }

    private void logOutcome(Action action, Command step, Outcome outcome) {
        if (Outcome.Rejected.isPermissionDenied(outcome)) {
            AuditLog.write(actor, action, AuditLog.DENIED, 0);
        } else if (step instanceof Command.SetRules change && !(outcome instanceof Outcome.RulesOutdated)) {
            AuditLog.write(
                    actor, action, AuditLog.DONE, change.rules().selectors().count());
        } else if (step instanceof Command.SetPauses pauses && outcome instanceof Outcome.Accepted) {
            AuditLog.write(
                    actor, action, AuditLog.DONE, Math.max(1, pauses.checks().size()));
        } else if (outcome instanceof Outcome.Restored restored) {
            AuditLog.write(actor, action, AuditLog.DONE, restored.groups());
        } else if (outcome instanceof Outcome.SeriesChanged changed && changed.series() > 0) {
            AuditLog.write(actor, action, AuditLog.DONE, changed.series());
        } else if (outcome instanceof Outcome.PartiallyApplied stopped) {
            AuditLog.write(
                    actor, action, AuditLog.DONE, stopped.partialOutcome().series());
        } else if (outcome instanceof Outcome.Accepted accepted
                && (accepted.deletedGroups() > 0 || step instanceof Command.Wipe)) {
            AuditLog.write(actor, action, AuditLog.DONE, accepted.deletedGroups());
        }
    }
}
