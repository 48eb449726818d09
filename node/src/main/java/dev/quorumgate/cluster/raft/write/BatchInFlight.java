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
    private static final EncodedCommand NO_EFFECT = CommandCodec.encode(
            new Command.Delete(GroupingKey.of(Map.of("job", "none-2f1c9a04-7d5e-4b7e-9d0a-5a8e61c0b3f7"))));

    private final List<PendingCommand> commands;
    private final CommandTimeoutPolicy progress;
    private Proposal proposal;
    private boolean mayBeInLog;
    private String lastReason = "";
    private Duration nextAttemptTimeout = RaftSettings.TRY_TIMEOUT;
    private Attempt attempt = new Attempt(new CompletableFuture<>(), SuspendAwareInstant.now(), Duration.ZERO);

    private record Attempt(CompletableFuture<ProposeResult> result, SuspendAwareInstant begun, Duration timeout) {}

    BatchInFlight(Proposal.Id id, List<PendingCommand> commands, CommandTimeoutPolicy progress) {
        this.commands = commands;
        this.progress = progress;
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
        Duration timeout = progress.timeout(now);
        Duration left = commands.stream()
                .map(each -> timeout.minus(each.arrived().until(now)))
                .max(Comparator.naturalOrder())
                .orElse(Duration.ZERO);
        Duration most = left.compareTo(ATTEMPT_TIMEOUT_MIN) > 0 ? left : ATTEMPT_TIMEOUT_MIN;
        return nextAttemptTimeout.compareTo(most) < 0 ? nextAttemptTimeout : most;
    }

    void failed(ProposeResult result) {
        if (result instanceof ProposeResult.Unknown unknown) {
            mayBeInLog = true;
            lastReason = unknown.reason();
            if (nextAttemptTimeout.compareTo(RaftSettings.TRY_TIMEOUT_MAX) < 0) {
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
        expireLate(now);
        for (PendingCommand each : unanswered()) {
            if (!each.isWanted().getAsBoolean()) {
                each.fail(new OutcomeUnknownException("the request was abandoned: " + lastReason));
            }
        }
        int left = unanswered().size();
        if (left > 0 && left < commands.size()) {
            byte[] entry = CommandCodec.encode(commands.stream()
                    .map(each -> each.isAnswered() ? NO_EFFECT : each.command())
                    .toList());
            proposal = new Proposal(proposal.id(), entry);
        }
        return left > 0;
    }

    /**
     * Fails the commands that have timed out, and aborts the current attempt if it is overdue or no client is waiting
     * for it.
     */
    void sweep(Batcher.Sender sender, SuspendAwareInstant now) {
        expireLate(now);
        if (unanswered().stream().noneMatch(each -> each.isWanted().getAsBoolean())) {
            sender.withdraw(attempt.result); // the attempt could still succeed, after newer pushes
        }
        if (attempt.begun.until(now).compareTo(attempt.timeout) >= 0) {
            sender.endOverdue(attempt.result);
        }
    }

    void giveUp(String reason) {
        commands.forEach(each -> each.fail(new OutcomeUnknownException(reason)));
    }

    private void expireLate(SuspendAwareInstant now) {
        Duration timeout = progress.timeout(now);
        for (PendingCommand each : commands) {
            if (each.isLate(now, timeout)) {
                each.fail(new OutcomeUnknownException("no response in " + timeout.toSeconds() + " s: " + lastReason));
            }
        }
    }

    private List<PendingCommand> unanswered() {
        return commands.stream().filter(each -> !each.isAnswered()).toList();
    }
}
