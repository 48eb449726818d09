package dev.quorumgate.http.server;

import dev.quorumgate.gateway.telemetry.NodeMetrics;
import io.javalin.http.Context;
import io.javalin.security.RouteRole;

/**
 * Marks a route whose requests are counted in {@code pushgateway_http_requests_total}.
 *
 * @param handler the value of the label {@code handler}
 */
public record Counted(String handler) implements RouteRole {
    public static Counted as(String handler) {
        return new Counted(handler);
    }

    /** Counts an answered request, if its route is marked. */
    public static void count(Context ctx, NodeMetrics metrics) {
        for (RouteRole role : ctx.routeRoles()) {
            if (role instanceof Counted counted) {
                metrics.countRequest(ctx.statusCode(), counted.handler, Requests.method(ctx));
            }
        }
    }
}
