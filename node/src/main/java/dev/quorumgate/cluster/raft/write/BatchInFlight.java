package dev.quorumgate.cluster.raft.write;

import dev.quorumgate.cluster.log.OutcomeUnknownException;
import dev.quorumgate.cluster.raft.base.ProposeResult;
import dev.quorumgate.cluster.raft.base.RaftSettings;
import dev.quorumgate.common.concurrent.SuspendAwareInstant;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.storage.codec.CommandCodec;
import dev.quorumgate.storage.codec.EncodedCommand;
import dev.quorumgate.storage.codec.Proposal;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * A batch of commands, from the first attempt to send it to the leader until its result is known. All attempts use the
 * same ID, so the leader applies the batch only once. A command that times out or is abandoned meanwhile has an unknown
 * outcome. Not thread-safe.
 */
final class BatchInFlight {
    private static final Duration ATTEMPT_TIMEOUT_MIN = Duration.ofMillis(100);

    /** The no-op that replaces a cancelled command. It deletes a group that does not exist. */
    private static final EncodedCommand NO_OP = CommandCodec.encode(
            new Command.Delete(GroupingKey.of(Map.of("job", "none-2f1c9a04-7d5e-4b7e-9d0a-5a8e61c0b3f7"))));

    private final List<PendingCommand> commands;
    private final CommandTimeoutPolicy timeoutPolicy;
    private Proposal proposal;
    private boolean mayBeInLog;
    private String lastReason = "";
    private Duration nextAttemptTimeout = RaftSettings.ATTEMPT_TIMEOUT;
    private Attempt attempt = new Attempt(new CompletableFuture<>(), SuspendAwareInstant.now(), Duration.ZERO);

    private record Attempt(CompletableFuture<ProposeResult> result, SuspendAwareInstant startedAt, Duration timeout) {}

    BatchInFlight(Proposal.Id id, List<PendingCommand> commands, CommandTimeoutPolicy timeoutPolicy) {
        this.commands = commands;
        this.timeoutPolicy = timeoutPolicy;
        this.proposal = new Proposal(
                id,
                CommandCodec.encode(
                        commands.stream().map(PendingCommand::command).toList()));
    }

    List<PendingCommand> commands() {
        return commands;
    }

    /** Starts an attempt to replicate this batch. */
    CompletableFuture<ProposeResult> send(Batcher.Sender sender, SuspendAwareInstant now) {
        Duration attemptTimeout = attemptTimeout(now);
        CompletableFuture<ProposeResult> result;
        try {
            result = sender.send(proposal, attemptTimeout);
        } catch (RuntimeException e) {
            result = CompletableFuture.failedFuture(e);
        }
        attempt = new Attempt(result, now, attemptTimeout);
        return result;
    }

    /**
     * Returns the timeout for the next attempt, capped at the commands' latest deadline. After that deadline their
     * outcome is reported as unknown, and they could enter the log after newer pushes.
     */
    private Duration attemptTimeout(SuspendAwareInstant now) {
        Duration timeout = timeoutPolicy.currentTimeout(now);
        Duration remaining = commands.stream()
                .map(each -> timeout.minus(each.arrivedAt().until(now)))
                .max(Comparator.naturalOrder())
                .orElse(Duration.ZERO);
        Duration timeoutMax = remaining.compareTo(ATTEMPT_TIMEOUT_MIN) > 0 ? remaining : ATTEMPT_TIMEOUT_MIN;
        return nextAttemptTimeout.compareTo(timeoutMax) < 0 ? nextAttemptTimeout : timeoutMax;
    }

    void recordFailedAttempt(ProposeResult result) {
        if (result instanceof ProposeResult.Unknown unknown) {
            mayBeInLog = true;
            lastReason = unknown.reason();
            if (nextAttemptTimeout.compareTo(RaftSettings.ATTEMPT_TIMEOUT_MAX) < 0) {
                nextAttemptTimeout = nextAttemptTimeout.multipliedBy(2); // the network may be slow
            }
        } else if (result instanceof ProposeResult.Refused refused) {
            lastReason = refused.reason();
        }
    }

    /** Returns whether any attempt had an unknown result, even if a later attempt was rejected. */
    boolean mayBeInLog() {
        return mayBeInLog;
    }

    /**
     * Prepares the next attempt, and returns whether any command is still pending.
     *
     * <p>Timed-out and abandoned commands become no-ops, because the retry could store them after newer pushes. Each
     * command keeps its position, because the leader returns the original results if an earlier attempt was stored.
     */
    boolean prepareRetry(SuspendAwareInstant now) {
        failTimedOutCommands(now);
        for (PendingCommand command : pendingCommands()) {
            if (!command.isWanted().getAsBoolean()) {
                command.fail(new OutcomeUnknownException("the request was abandoned: " + lastReason));
            }
        }
        int pendingCount = pendingCommands().size();
        if (pendingCount > 0 && pendingCount < commands.size()) {
            byte[] entry = CommandCodec.encode(commands.stream()
                    .map(command -> command.isCompleted() ? NO_OP : command.command())
                    .toList());
            proposal = new Proposal(proposal.id(), entry);
        }
        return pendingCount > 0;
    }

    /**
     * Fails the commands that have timed out, and aborts the current attempt if it is overdue or no client is waiting
     * for it.
     */
    void checkTimeouts(Batcher.Sender sender, SuspendAwareInstant now) {
        failTimedOutCommands(now);
        if (pendingCommands().stream().noneMatch(each -> each.isWanted().getAsBoolean())) {
            sender.cancelAttempt(attempt.result); // the attempt could still succeed, after newer pushes
        }
        if (attempt.startedAt.until(now).compareTo(attempt.timeout) >= 0) {
            sender.timeOutAttempt(attempt.result);
        }
    }

    void failWithUnknownOutcome(String reason) {
        commands.forEach(each -> each.fail(new OutcomeUnknownException(reason)));
    }

    private void failTimedOutCommands(SuspendAwareInstant now) {
        Duration timeout = timeoutPolicy.currentTimeout(now);
        for (PendingCommand command : commands) {
            if (command.isTimedOut(now, timeout)) {
                command.fail(
                        new OutcomeUnknownException("no response in " + timeout.toSeconds() + " s: " + lastReason));
            }
        }
    }

    private List<PendingCommand> pendingCommands() {
        return commands.stream().filter(each -> !each.isCompleted()).toList();
    }
}
