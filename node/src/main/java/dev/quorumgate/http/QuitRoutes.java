package dev.quorumgate.http;

import dev.quorumgate.http.server.NormalizedRequest;
import dev.quorumgate.http.server.PlainResponse;
import dev.quorumgate.http.server.Requests;
import io.javalin.http.Context;
import io.javalin.http.Header;

/**
 * Stops the node by {@code /-/quit}.
 *
 * <p>The texts and headers are those of Pushgateway 1.11. As there, the hint for a GET is outside of the route prefix.
 */
final class QuitRoutes {
    private final boolean enabled;
    private final Runnable quit;

    /** @param quit stops the node soon; may be called again */
    QuitRoutes(boolean enabled, Runnable quit) {
        this.enabled = enabled;
        this.quit = quit;
    }

    void stop(Context ctx) {
        if (enabled) {
            PlainResponse.text(ctx, 200, "Requesting termination... Goodbye!");
            quit.run(); // which waits for this request, as for all others
        } else {
            PlainResponse.text(ctx, 403, "Lifecycle API is not enabled.\n--web.enable-lifecycle turns it on.");
        }
    }

    /** As in the Pushgateway, the hint has no {@code Allow} header. HEAD cannot show the hint, so it gets that header. */
    void hint(Context ctx) {
        if (Requests.isHead(ctx)) {
            boolean isOutsidePrefix = ctx.path().startsWith(NormalizedRequest.OUTSIDE_PREFIX);
            ctx.header(Header.ALLOW, isOutsidePrefix ? "GET, OPTIONS" : "GET, OPTIONS, POST, PUT");
            PlainResponse.error(ctx, 405, "Method Not Allowed");
        } else {
            PlainResponse.text(ctx, 405, "Only POST or PUT requests allowed.");
        }
    }
}
