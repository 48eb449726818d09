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
 * @param writer the executor for log calls, which may block
 */
public record CommandAudit(Actor actor, Command command, Executor writer) {
    public CompletableFuture<Outcome> firstStep(Command step, CompletableFuture<Outcome> outcome) {
        return isLoggedInParts() ? logResult(step, outcome) : logBeginning(outcome);
    }

    public CompletableFuture<Outcome> laterStep(Command step, CompletableFuture<Outcome> outcome) {
        return isLoggedInParts() ? logResult(step, outcome) : outcome;
    }

    public CompletableFuture<Outcome> allSteps(CompletableFuture<Outcome> outcome) {
        return isLoggedInParts() ? outcome : logResult(command, outcome);
    }

    private boolean isLoggedInParts() {
        return command instanceof Command.ForKeys;
    }

    private CompletableFuture<Outcome> logBeginning(CompletableFuture<Outcome> outcome) {
        return command.match(CommandActions.INSTANCE)
                .map(action -> outcome.whenCompleteAsync(
                        (known, failure) -> {
                            if (known instanceof Outcome.Unfinished) {
                                AuditLog.write(actor, action, AuditLog.BEGUN, 0);
                            }
                        },
                        writer))
                .orElse(outcome);
    }

    private CompletableFuture<Outcome> logResult(Command part, CompletableFuture<Outcome> outcome) {
        return part.match(CommandActions.INSTANCE)
                .map(action -> outcome.whenCompleteAsync(
                        (known, failure) -> {
                            if (failure == null) {
                                completed(action, part, Outcome.Unfinished.effectOf(known));
                            } else if (Futures.cause(failure) instanceof OutcomeUnknownException) {
                                AuditLog.write(actor, action, AuditLog.UNKNOWN, 0);
                            }
                        },
                        writer))
                .orElse(outcome);
    }

    private void completed(Action action, Command part, Outcome outcome) {
        if (Outcome.Rejected.isDenial(outcome)) {
            AuditLog.write(actor, action, AuditLog.DENIED, 0);
        } else if (part instanceof Command.SetRules change && !(outcome instanceof Outcome.Outdated)) {
            AuditLog.write(
                    actor, action, AuditLog.DONE, change.rules().selectors().count());
        } else if (outcome instanceof Outcome.Restored restored) {
            AuditLog.write(actor, action, AuditLog.DONE, restored.groups());
        } else if (outcome instanceof Outcome.SeriesChanged changed && changed.series() > 0) {
            AuditLog.write(actor, action, AuditLog.DONE, changed.series());
        } else if (outcome instanceof Outcome.Stopped stopped) {
            AuditLog.write(actor, action, AuditLog.DONE, stopped.soFar().series());
        } else if (outcome instanceof Outcome.Accepted accepted
                && (accepted.deletedGroups() > 0 || part instanceof Command.Wipe)) {
            AuditLog.write(actor, action, AuditLog.DONE, accepted.deletedGroups());
        }
    }
}
