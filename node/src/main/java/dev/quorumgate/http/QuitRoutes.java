package dev.quorumgate.http;

import dev.quorumgate.http.server.NormalizedRequest;
import dev.quorumgate.http.server.PlainResponse;
import dev.quorumgate.http.server.Requests;
import io.javalin.http.Context;
import io.javalin.http.Header;

/**
 * Serves {@code /-/quit}, which shuts the node down.
 *
 * <p>The messages and headers match Pushgateway 1.11, which also serves the usage hint for GET outside the route
 * prefix.
 */
final class QuitRoutes {
    private final boolean enabled;
    private final Runnable quit;

    /**
     * Creates the routes.
     *
     * @param quit requests an asynchronous shutdown; may be called more than once
     */
    QuitRoutes(boolean enabled, Runnable quit) {
        this.enabled = enabled;
        this.quit = quit;
    }

    void handleQuit(Context ctx) {
        if (enabled) {
            PlainResponse.sendText(ctx, 200, "Requesting termination... Goodbye!");
            quit.run(); // shutdown waits for in-flight requests, including this one
        } else {
            PlainResponse.sendText(ctx, 403, "Lifecycle API is not enabled.\n--web.enable-lifecycle turns it on.");
        }
    }

    /**
     * Responds with 405. As in the Pushgateway, GET gets a usage hint and no {@code Allow} header. HEAD gets the header
     * instead, because its response has no body.
     */
    void sendMethodNotAllowed(Context ctx) {
        if (Requests.isHead(ctx)) {
            boolean isOutsidePrefix = ctx.path().startsWith(NormalizedRequest.OUTSIDE_PREFIX);
            ctx.header(Header.ALLOW, isOutsidePrefix ? "GET, OPTIONS" : "GET, OPTIONS, POST, PUT");
            PlainResponse.sendError(ctx, 405, "Method Not Allowed");
        } else {
            PlainResponse.sendText(ctx, 405, "Only POST or PUT requests allowed.");
        }
    }
}
