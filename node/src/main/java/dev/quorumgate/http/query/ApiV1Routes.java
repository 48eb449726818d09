package dev.quorumgate.http.query;

import dev.quorumgate.config.AllowedOrigins;
import dev.quorumgate.gateway.telemetry.NodeInfo;
import dev.quorumgate.http.json.MetricsV1;
import dev.quorumgate.http.json.StatusV1;
import dev.quorumgate.http.server.JsonResponse;
import dev.quorumgate.http.server.LinearizableReads;
import dev.quorumgate.http.server.PlainResponse;
import io.javalin.http.Context;
import io.javalin.http.Header;
import java.time.ZoneId;
import java.util.Optional;

/**
 * Handles the Pushgateway-compatible query API, {@code /api/v1}. Responses have the Pushgateway's CORS headers, except
 * for a web page whose origin is not in {@code --web.cors.origin}. Otherwise, any site could read an internal gateway
 * through a visitor's browser.
 */
public final class ApiV1Routes {
    private final LinearizableReads reads;
    private final NodeInfo node;
    private final Optional<AllowedOrigins> origins;

    public ApiV1Routes(LinearizableReads reads, NodeInfo node, Optional<AllowedOrigins> origins) {
        this.origins = origins;
        this.reads = reads;
        this.node = node;
    }

    public void serveStatus(Context ctx) {
        addHeaders(ctx);
        JsonResponse.send(
                ctx,
                StatusV1.of(
                        node.pushgatewayBuildInfo(),
                        node.pushgatewayFlags(),
                        node.startedAt(),
                        ZoneId.systemDefault()));
    }

    public void serveMetrics(Context ctx) {
        addHeaders(ctx);
        ctx.future(() -> reads.respond(
                ctx, (view, out) -> JsonResponse.stream(ctx, MetricsV1.of(view, ZoneId.systemDefault()), out)));
    }

    public void handlePreflight(Context ctx) {
        addHeaders(ctx);
        PlainResponse.sendEmpty(ctx, 200);
    }

    private void addHeaders(Context ctx) {
        ctx.header("Cache-Control", "no-cache, no-store, must-revalidate");
        String origin = ctx.header(Header.ORIGIN);
        if (origin != null && origins.filter(allowed -> allowed.allows(origin)).isEmpty()) {
            return;
        }
        ctx.header("Access-Control-Allow-Headers", "Accept, Authorization, Content-Type, Origin");
        ctx.header("Access-Control-Allow-Methods", "GET, POST, DELETE, OPTIONS");
        ctx.header("Access-Control-Allow-Origin", "*");
        ctx.header("Access-Control-Expose-Headers", "Date");
    }
}
