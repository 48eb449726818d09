package dev.quorumgate.gateway.request;

import dev.quorumgate.cluster.log.CommandAbandonedException;
import dev.quorumgate.cluster.log.CommandLog;
import dev.quorumgate.cluster.log.CommandTooLargeException;
import dev.quorumgate.cluster.log.MultiEntryCommandRunner;
import dev.quorumgate.cluster.log.NotAppendedException;
import dev.quorumgate.cluster.log.OutcomeUnknownException;
import dev.quorumgate.cluster.log.StoreFullException;
import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.common.concurrent.PauseDetector;
import dev.quorumgate.common.concurrent.SuspendAwareInstant;
import dev.quorumgate.gateway.audit.CommandAudit;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Outcome;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Appends clients' commands to the Raft log. Drops a delayed command whose client has disconnected, because the client
 * may have sent a newer command to another node, which the delayed command would undo.
 *
 * <p>A closed connection alone proves little: {@code nc -N} half-closes immediately and still waits for the response. A
 * disconnect therefore counts only if the request has been pending for long, or may have waited in the socket while
 * this process was paused.
 *
 * @param held how long a request may be pending before it counts as delayed
 */
public record CommandAppender(CommandLog log, PauseDetector pauses, Duration held) {
    /** The default time after which a pending request counts as delayed. It exceeds a typical client's wait. */
    public static final Duration HELD = Duration.ofSeconds(1);

    /** How long after a process pause incoming requests may be older than they appear. */
    private static final Duration AFTER_A_PAUSE = Duration.ofSeconds(2);

    /** How long to wait for a connection close that is in transit behind the request. */
    private static final long END_ARRIVES_MILLIS = 100;

    public CommandAppender(CommandLog log) {
        this(log, PauseDetector.ofThisProcess(), HELD);
    }

    /**
     * Executes a command, which may span several log entries, and writes it to the audit log. The future completes on
     * the client's executor, and reports errors as {@link RequestException}.
     */
    public CompletableFuture<Outcome> append(Client client, Command command) {
        CommandAudit audit = new CommandAudit(client.actor(), command, client.executor());
        CompletableFuture<Outcome> steps = MultiEntryCommandRunner.run(
                command,
                first -> audit.firstStep(first, appendUnlessAbandoned(client, client.signed(first))),
                later -> audit.laterStep(later, log.append(client.signed(later))));
        return audit.allSteps(steps)
                .handleAsync(
                        (outcome, failure) -> {
                            if (failure != null) {
                                throw refusal(client, Futures.cause(failure));
                            }
                            if (outcome instanceof Outcome.Rejected rejected
                                    && rejected.cause() == Outcome.Cause.DENIED) {
                                throw RequestException.of(rejected);
                            }
                            return outcome;
                        },
                        client.executor());
    }

    private CompletableFuture<Outcome> appendUnlessAbandoned(Client client, Command command) {
        BooleanSupplier isGone = client.isGone();
        Client.Waited waited = client.waited().get();
        if (client.isOperator() || !pauses.endedWithin(AFTER_A_PAUSE)) {
            SuspendAwareInstant begun =
                    SuspendAwareInstant.now().minus(waited.forTurn().plus(waited.forMemory()));
            return log.append(command, waited.forTurn(), () -> !begun.isPast(held) || !isGone.getAsBoolean());
        }
        Executor later =
                CompletableFuture.delayedExecutor(END_ARRIVES_MILLIS, TimeUnit.MILLISECONDS, client.executor());
        return CompletableFuture.runAsync(() -> {}, later)
                .thenCompose(done -> log.append(command, waited.forTurn(), () -> !isGone.getAsBoolean()));
    }

    private static RequestException refusal(Client client, Throwable cause) {
        String why = String.valueOf(cause.getMessage());
        if (cause instanceof NotAppendedException) {
            // An earlier attempt with this key, for example by a load balancer, may have been stored.
            String advice = client.idempotencyKey().isPresent()
                    ? "not stored by this attempt; for an aggregated group, retry only with the same Idempotency-Key: "
                    : "not stored, it is safe to send it again: ";
            return new RequestException(
                    cause instanceof CommandAbandonedException ? RefusalReason.ABANDONED : RefusalReason.UNAVAILABLE,
                    advice + why,
                    cause);
        }
        if (cause instanceof StoreFullException) {
            return new RequestException(RefusalReason.NO_SPACE, "not stored: " + why, cause);
        }
        if (cause instanceof OutcomeUnknownException) {
            return new RequestException(
                    RefusalReason.OUTCOME_UNKNOWN, "may or may not have been stored: " + why, cause);
        }
        if (cause instanceof CommandTooLargeException) {
            return new RequestException(
                    RefusalReason.TOO_LARGE,
                    "the push is too large: " + why + "; push less at a time, or raise --push.max-body-size",
                    cause);
        }
        throw new IllegalStateException("a write failed unexpectedly", cause);
    }
}
