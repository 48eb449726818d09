package dev.quorumgate.http.push;

import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.http.server.Exchange;
import dev.quorumgate.http.server.RequestException;
import dev.quorumgate.http.server.RequestPath;
import dev.quorumgate.http.server.Route;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Outcome;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** PUT and POST of a group: the response follows when the push is on disk on a majority. */
public final class PushHandler implements Route {
    private final Command.Scope scope;
    private final PushReader reader;
    private final CommandAppender appender;
    private final PushMonitor monitor;

    /** @param scope what the method replaces */
    public PushHandler(Command.Scope scope, PushReader reader, CommandAppender appender, PushMonitor monitor) {
        this.scope = scope;
        this.reader = reader;
        this.appender = appender;
        this.monitor = monitor;
    }

    @Override
    public CompletableFuture<Void> handle(Exchange exchange, RequestPath path) {
        return monitor.measure(exchange, () -> push(exchange, path));
    }

    private CompletableFuture<Void> push(Exchange exchange, RequestPath path) {
        GroupingKey key = GroupingKeyPath.parse(path, reader.names());
        return reader.command(exchange, key, scope)
                .thenCompose(command -> appender.append(exchange, command))
                .handle((outcome, failure) -> {
                    if (failure != null) {
                        throw Futures.cause(failure) instanceof RequestException refusal
                                ? refusal.with("group", key.asMap())
                                : new CompletionException(Futures.cause(failure));
                    }
                    answer(exchange, key, outcome);
                    return null;
                });
    }

    private void answer(Exchange exchange, GroupingKey key, Outcome outcome) {
        if (outcome instanceof Outcome.Rejected rejected) {
            RequestException refusal = PushReader.refusal(rejected).with("group", key.asMap());
            // Without the check, the Pushgateway answers an inconsistent push with 202.
            // It knows no other refusals, and they must not go unnoticed.
            if (reader.rules().checked() || rejected.cause() != Outcome.Cause.INCONSISTENT) {
                throw refusal;
            }
            monitor.count(exchange, refusal);
        }
        HintHeader.add(exchange, key, outcome);
        exchange.respond(reader.rules().checked() ? 200 : 202);
    }
}
