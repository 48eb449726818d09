package dev.quorumgate.http;

import dev.quorumgate.http.auth.CsrfCheck;
import dev.quorumgate.http.server.Answer;
import dev.quorumgate.http.server.Exchange;
import dev.quorumgate.http.server.RequestPath;
import dev.quorumgate.http.server.Resource;
import dev.quorumgate.http.server.Route;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Stops the node by {@code /-/quit}. As in the Pushgateway, the hint for GET does not move with the route prefix, and has no {@code Allow}
 * header.
 *
 * <p>Source: {@code docs/pushgateway.md}, "Routes and methods".
 */
final class QuitRoutes {
    static final String PATH = "/-/quit";

    private static final String HANDLER = "quit";

    private final boolean enabled;
    private final Runnable quit;
    private final CsrfCheck csrf;

    /** @param quit stops the node soon; may be called again */
    QuitRoutes(boolean enabled, Runnable quit, CsrfCheck csrf) {
        this.enabled = enabled;
        this.quit = quit;
        this.csrf = csrf;
    }

    /** The methods below the route prefix. */
    Resource belowPrefix(boolean hasPrefix) {
        Resource.Endpoint stop = new Resource.Endpoint(HANDLER, csrf.check(this::stop));
        return hasPrefix
                ? new Resource("OPTIONS, POST, PUT", Map.of("PUT", stop, "POST", stop))
                : new Resource("GET, OPTIONS, POST, PUT", Map.of("GET", hint(), "PUT", stop, "POST", stop));
    }

    /** The methods outside of a route prefix. */
    Resource outsidePrefix() {
        return new Resource("GET, OPTIONS", Map.of("GET", hint()));
    }

    private static Resource.Endpoint hint() {
        return new Resource.Endpoint(HANDLER, (exchange, path) -> {
            Answer.text(exchange, 405, "Only POST or PUT requests allowed.");
            return Route.DONE;
        });
    }

    private CompletableFuture<Void> stop(Exchange exchange, RequestPath path) throws IOException {
        if (!enabled) {
            Answer.text(exchange, 403, "Lifecycle API is not enabled.\n--web.enable-lifecycle turns it on.");
            return Route.DONE;
        }
        Answer.text(exchange, 200, "Requesting termination... Goodbye!");
        quit.run(); // which waits for this request, as for all others
        return Route.DONE;
    }
}
