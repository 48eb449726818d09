package dev.quorumgate.http.query;

import dev.quorumgate.gateway.telemetry.NodeInfo;
import dev.quorumgate.http.json.MetricsV1;
import dev.quorumgate.http.json.StatusV1;
import dev.quorumgate.http.server.JsonResponse;
import dev.quorumgate.http.server.LinearizableReads;
import dev.quorumgate.http.server.PlainResponse;
import io.javalin.http.Context;
import java.time.ZoneId;

/**
 * Handles the Pushgateway-compatible query API, {@code /api/v1}. Responses have CORS headers, unless the path or method
 * is unknown.
 */
public final class ApiV1Routes {
    private final LinearizableReads reads;
    private final NodeInfo node;

    public ApiV1Routes(LinearizableReads reads, NodeInfo node) {
        this.reads = reads;
        this.node = node;
    }

    public void serveStatus(Context ctx) {
        allowAllOrigins(ctx);
        JsonResponse.send(
                ctx,
                StatusV1.of(
                        node.pushgatewayBuildInfo(),
                        node.pushgatewayFlags(),
                        node.startedAt(),
                        ZoneId.systemDefault()));
    }

    public void serveMetrics(Context ctx) {
        allowAllOrigins(ctx);
        ctx.future(() -> reads.respond(
                ctx, (view, out) -> JsonResponse.stream(ctx, MetricsV1.of(view, ZoneId.systemDefault()), out)));
    }

    public void handlePreflight(Context ctx) {
        allowAllOrigins(ctx);
        PlainResponse.sendEmpty(ctx, 200);
    }

    private static void allowAllOrigins(Context ctx) {
        ctx.header("Access-Control-Allow-Headers", "Accept, Authorization, Content-Type, Origin");
        ctx.header("Access-Control-Allow-Methods", "GET, POST, DELETE, OPTIONS");
        ctx.header("Access-Control-Allow-Origin", "*");
        ctx.header("Access-Control-Expose-Headers", "Date");
        ctx.header("Cache-Control", "no-cache, no-store, must-revalidate");
    }
}
