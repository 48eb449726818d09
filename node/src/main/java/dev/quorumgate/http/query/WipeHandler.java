package dev.quorumgate.http.query;

import dev.quorumgate.http.auth.CsrfCheck;
import dev.quorumgate.http.push.CommandAppender;
import dev.quorumgate.http.server.Exchange;
import dev.quorumgate.http.server.RequestPath;
import dev.quorumgate.http.server.Resource;
import dev.quorumgate.http.server.Route;
import dev.quorumgate.state.command.Command;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Deletes all groups. No scrape that begins after the response shows any of them, unless it was pushed again. The Pushgateway answers before it
 * has deleted them.
 */
public final class WipeHandler implements Route {

    public static final String PATH = ApiV1Routes.BASE + "admin/wipe";

    private final CommandAppender log;

    public WipeHandler(CommandAppender log) {
        this.log = log;
    }

    public Resource resource(CsrfCheck csrf) {
        return new Resource(
                "OPTIONS, PUT",
                Map.of("PUT", new Resource.Endpoint("wipe", csrf.check(this)), "OPTIONS", ApiV1Routes.options()));
    }

    @Override
    public CompletableFuture<Void> handle(Exchange exchange, RequestPath path) {
        return log.append(exchange, new Command.Wipe()).thenAccept(outcome -> exchange.respond(202));
    }
}
