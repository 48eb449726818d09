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
 * @param delayThreshold how long a request may be pending before it counts as delayed
 */
public record CommandAppender(CommandLog log, PauseDetector pauseDetector, Duration delayThreshold) {
    /** The default time after which a pending request counts as delayed. It exceeds a typical client's wait. */
    public static final Duration DELAY_THRESHOLD = Duration.ofSeconds(1);

    /** How long after a process pause incoming requests may be older than they appear. */
    private static final Duration POST_PAUSE_WINDOW = Duration.ofSeconds(2);

    /** How long to wait for a connection close that is in transit behind the request. */
    private static final long CLOSE_WAIT_MILLIS = 100;

    public CommandAppender(CommandLog log) {
        this(log, PauseDetector.ofThisProcess(), DELAY_THRESHOLD);
    }

    /**
     * Executes a command, which may span several log entries, and writes it to the audit log. The future completes on
     * the client's executor, and reports errors as {@link RequestException}.
     */
    public CompletableFuture<Outcome> append(Client client, Command command) {
        CommandAudit audit = new CommandAudit(client.actor(), command, client.executor());
        CompletableFuture<Outcome> steps = MultiEntryCommandRunner.run(
                command,
                firstStep -> audit.recordFirstStep(
                        firstStep, appendUnlessAbandoned(client, client.attachIdentity(firstStep))),
                laterStep -> audit.recordLaterStep(laterStep, log.append(client.attachIdentity(laterStep))));
        return audit.recordCompletion(steps)
                .handleAsync(
                        (outcome, failure) -> {
                            if (failure != null) {
                                throw toRequestException(client, Futures.unwrap(failure));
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
        BooleanSupplier isDisconnected = client.isDisconnected();
        Client.WaitTimes waitTimes = client.waitTimes().get();
        if (client.isOperator() || !pauseDetector.wasPausedWithin(POST_PAUSE_WINDOW)) {
            SuspendAwareInstant receivedAt =
                    SuspendAwareInstant.now().minus(waitTimes.queueWait().plus(waitTimes.memoryWait()));
            return log.append(
                    command,
                    waitTimes.queueWait(),
                    () -> !receivedAt.hasElapsed(delayThreshold) || !isDisconnected.getAsBoolean());
        }
        Executor delayed =
                CompletableFuture.delayedExecutor(CLOSE_WAIT_MILLIS, TimeUnit.MILLISECONDS, client.executor());
        return CompletableFuture.runAsync(() -> {}, delayed)
                .thenCompose(done -> log.append(command, waitTimes.queueWait(), () -> !isDisconnected.getAsBoolean()));
    }

    private static RequestException toRequestException(Client client, Throwable cause) {
        String message = String.valueOf(cause.getMessage());
        if (cause instanceof NotAppendedException) {
            // An earlier attempt with this key, for example by a load balancer, may have been stored.
            String advice = client.idempotencyKey().isPresent()
                    ? "not stored by this attempt; for an aggregated group, retry only with the same Idempotency-Key: "
                    : "not stored, it is safe to send it again: ";
            return new RequestException(
                    cause instanceof CommandAbandonedException ? RefusalReason.ABANDONED : RefusalReason.UNAVAILABLE,
                    advice + message,
                    cause);
        }
        if (cause instanceof StoreFullException) {
            return new RequestException(RefusalReason.NO_SPACE, "not stored: " + message, cause);
        }
        if (cause instanceof OutcomeUnknownException) {
            return new RequestException(
                    RefusalReason.OUTCOME_UNKNOWN, "may or may not have been stored: " + message, cause);
        }
        if (cause instanceof CommandTooLargeException) {
            return new RequestException(
                    RefusalReason.TOO_LARGE,
                    "the push is too large: " + message + "; push less at a time, or raise --push.max-body-size",
                    cause);
        }
        throw new IllegalStateException("a write failed unexpectedly", cause);
    }
}
