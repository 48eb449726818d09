package dev.quorumgate.http.push;

import dev.quorumgate.cluster.log.AbandonedException;
import dev.quorumgate.cluster.log.CommandLog;
import dev.quorumgate.cluster.log.NotAppendedException;
import dev.quorumgate.cluster.log.OutcomeUnknownException;
import dev.quorumgate.cluster.log.StoreFullException;
import dev.quorumgate.cluster.log.TooLargeException;
import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.common.concurrent.Moment;
import dev.quorumgate.common.concurrent.PauseWatch;
import dev.quorumgate.gateway.audit.AuditLog;
import dev.quorumgate.http.server.Exchange;
import dev.quorumgate.http.server.PeekingEndPoint;
import dev.quorumgate.http.server.RequestException;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Hint;
import dev.quorumgate.state.command.Outcome;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Appends the commands of requests to the log. It drops a command that is late and whose client has closed its connection: the client may have
 * sent a newer one to another node, which this one would undo.
 *
 * <p>That a client has closed its connection proves little: {@code nc -N} closes its half at once and waits for the response. So it counts only
 * for a request that the log has held for long, or that may have waited in the socket while this process was paused.
 *
 * @param held how long a request waits for the log before it is late
 */
public record CommandAppender(CommandLog log, PauseWatch pauses, Duration held) {
    /** Longer than an ordinary client has to wait. */
    public static final Duration HELD = Duration.ofSeconds(1);

    /** For how long after a pause requests may be older than they look. */
    private static final Duration AFTER_A_PAUSE = Duration.ofSeconds(2);

    /** The end of a connection that is on its way behind the request arrives within this time. */
    private static final long END_ARRIVES_MILLIS = 100;

    /** Carries out a command with all its steps. The future completes on an HTTP thread, and fails with {@link RequestException}. */
    public CompletableFuture<Outcome> append(Exchange exchange, Command command) {
        List<String> userNames = exchange.userNames();
        Optional<UUID> key = IdempotencyKeyHeader.of(exchange);
        return AuditLog.run(
                        exchange.actor(),
                        command,
                        first -> appended(exchange, new Command.Request(first, userNames, key)),
                        later -> log.append(new Command.Request(later, userNames, key)),
                        exchange.pool())
                // The thread that completes the outcome serves all commands, and must be free for the next batch.
                .handleAsync(
                        (outcome, failure) -> {
                            if (failure != null) {
                                throw refusal(Futures.cause(failure), key.isPresent());
                            }
                            if (outcome instanceof Outcome.Rejected rejected
                                    && rejected.cause() == Outcome.Cause.DENIED) {
                                throw PushReader.refusal(rejected);
                            }
                            return outcome;
                        },
                        exchange.pool());
    }

    private CompletableFuture<Outcome> appended(Exchange exchange, Command command) {
        BooleanSupplier isGone = PeekingEndPoint.hasClientGone(exchange.request());
        if (!pauses.endedWithin(AFTER_A_PAUSE)) {
            Moment begun = Moment.now();
            return log.append(command, () -> !begun.isPast(held) || !isGone.getAsBoolean());
        }
        Executor later = CompletableFuture.delayedExecutor(END_ARRIVES_MILLIS, TimeUnit.MILLISECONDS, exchange.pool());
        return CompletableFuture.runAsync(() -> {}, later)
                .thenCompose(done -> log.append(command, () -> !isGone.getAsBoolean()));
    }

    /** Deletes the group that a key means: the first of its {@linkplain GroupingKey#readings readings} that exists. */
    public CompletableFuture<Outcome> delete(Exchange exchange, GroupingKey key) {
        return delete(exchange, key.readings().iterator());
    }

    private CompletableFuture<Outcome> delete(Exchange exchange, Iterator<GroupingKey> readings) {
        return append(exchange, new Command.Delete(readings.next()))
                .thenCompose(outcome -> Hint.isGiven(Hint.NoSuchGroup.class, outcome) && readings.hasNext()
                        ? delete(exchange, readings)
                        : CompletableFuture.completedFuture(outcome));
    }

    private static RequestException refusal(Throwable cause, boolean hasKey) {
        String reason = String.valueOf(cause.getMessage());
        if (cause instanceof NotAppendedException) {
            // An earlier attempt with this key, such as that of a load balancer, may have been stored.
            String advice = hasKey
                    ? "not stored by this attempt; for an aggregated group, repeat it only with the same Idempotency-Key: "
                    : "not stored, it is safe to send it again: ";
            RequestException refusal = new RequestException(503, advice + reason);
            return cause instanceof AbandonedException ? refusal.because(RequestException.Reason.ABANDONED) : refusal;
        }
        if (cause instanceof StoreFullException) {
            return new RequestException(507, "not stored: " + reason);
        }
        if (cause instanceof OutcomeUnknownException) {
            return new RequestException(504, "may or may not have been stored: " + reason);
        }
        if (cause instanceof TooLargeException) {
            return new RequestException(
                    413, "the push is too large: " + reason + "; push less at a time, or raise --push.max-body-size");
        }
        throw new IllegalStateException("a write failed unexpectedly", cause);
    }
}
