package dev.quorumgate.http.push;

import dev.quorumgate.http.server.Exchange;
import dev.quorumgate.http.server.RequestPath;
import dev.quorumgate.http.server.Route;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.model.GroupingKey;
import java.util.concurrent.CompletableFuture;

/** DELETE of a group. The response follows when the group is deleted; the Pushgateway only queues the deletion. */
public final class DeleteHandler implements Route {
    private final NameRules names;
    private final CommandAppender log;

    public DeleteHandler(NameRules names, CommandAppender log) {
        this.names = names;
        this.log = log;
    }

    @Override
    public CompletableFuture<Void> handle(Exchange exchange, RequestPath path) {
        GroupingKey key = GroupingKeyPath.parse(path, names);
        return log.delete(exchange, key).thenAccept(outcome -> {
            HintHeader.add(exchange, key, outcome);
            exchange.respond(202);
        });
    }
}
