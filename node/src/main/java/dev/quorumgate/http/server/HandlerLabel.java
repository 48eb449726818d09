package dev.quorumgate.http.server;

import dev.quorumgate.gateway.telemetry.NodeMetrics;
import io.javalin.http.Context;
import io.javalin.security.RouteRole;

/**
 * Marks a route whose requests are counted in {@code pushgateway_http_requests_total}.
 *
 * @param handler the value of the label {@code handler}
 */
public record HandlerLabel(String handler) implements RouteRole {
    public static HandlerLabel of(String handler) {
        return new HandlerLabel(handler);
    }

    /** Counts a completed request if its route has a handler label. */
    public static void countRequest(Context ctx, NodeMetrics metrics) {
        for (RouteRole role : ctx.routeRoles()) {
            if (role instanceof HandlerLabel label) {
                metrics.recordRequest(ctx.statusCode(), label.handler, Requests.method(ctx));
            }
        }
    }
}
