package dev.quorumgate.http.push;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.gateway.push.Ping;
import dev.quorumgate.gateway.push.Push;
import dev.quorumgate.gateway.push.PushResult;
import dev.quorumgate.gateway.push.PushService;
import dev.quorumgate.gateway.request.Client;
import dev.quorumgate.gateway.request.RefusalReason;
import dev.quorumgate.gateway.request.RequestException;
import dev.quorumgate.gateway.telemetry.NodeMetrics;
import dev.quorumgate.http.server.OtlpResponse;
import dev.quorumgate.http.server.PlainResponse;
import dev.quorumgate.http.server.RequestBodies;
import dev.quorumgate.http.server.Requests;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.state.command.Command;
import io.javalin.http.Context;
import io.javalin.http.Header;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.server.Request;

/**
 * Handles PUT and POST pushes to a group. Parses the grouping key from the path, passes the push to the
 * {@link PushService}, and maps the result to an HTTP response. Status 200 means that a quorum has the push on disk.
 */
public final class PushHandler {
    /** The label that results when an OpenTelemetry SDK appends {@code /v1/metrics} to a push URL. */
    private static final Label OTLP_SUFFIX_LABEL = new Label("v1", "metrics");

    private final PushService service;
    private final RequestBodies bodies;
    private final NodeMetrics metrics;

    public PushHandler(PushService service, RequestBodies bodies, NodeMetrics metrics) {
        this.service = service;
        this.bodies = bodies;
        this.metrics = metrics;
    }

    /** Handles a PUT, which replaces all metrics of the group. */
    public void put(Context ctx) {
        handle(ctx, Command.Scope.GROUP);
    }

    /** Handles a POST, which replaces the pushed metric families and keeps the group's other families. */
    public void post(Context ctx) {
        handle(ctx, Command.Scope.NAMED_FAMILIES);
    }

    private void handle(Context ctx, Command.Scope scope) {
        long startNanos = System.nanoTime();
        ctx.future(() -> submitPush(ctx, scope)
                .thenAccept(result -> respond(ctx, result))
                .whenComplete((unused, failure) -> recordPushMetrics(ctx, startNanos)));
    }

    private CompletableFuture<PushResult> submitPush(Context ctx, Command.Scope scope) {
        Client client = Requests.clientOf(ctx);
        try {
            GroupingKey key = parseGroupingKey(ctx);
            Optional<Ping> settings =
                    Optional.ofNullable(ctx.queryString()).flatMap(query -> PingParser.parseSettingsOfPush(key, query));
            return service.push(
                    client,
                    new Push(key, scope, Requests.header(ctx, Header.CONTENT_TYPE), Optional.empty(), settings),
                    bodies.bodyOf(ctx));
        } catch (RequestException malformed) {
            return CompletableFuture.failedFuture(service.recordRefusal(client, malformed));
        }
    }

    private GroupingKey parseGroupingKey(Context ctx) {
        GroupingKey key = GroupingKeyPath.parse(
                Requests.path(ctx),
                GroupingKeyPath.PUSH_BASE,
                service.settings().nameRules());
        if (key.labels().contains(OTLP_SUFFIX_LABEL)
                && OtlpResponse.encodingOf(ctx).isPresent()) {
            throw new RequestException(
                            RefusalReason.MALFORMED,
                            Reason.of(
                                    "this is a path for pushes; OTEL_EXPORTER_OTLP_ENDPOINT must be the gateway's base URL, and OTEL_SERVICE_NAME sets the job"))
                    .withGroup(key);
        }
        return key;
    }

    private void respond(Context ctx, PushResult result) {
        boolean isConsistencyChecked = service.settings().rules().checked();
        if (result instanceof PushResult.Accepted accepted) {
            HintHeader.add(ctx, accepted.keys().get(0), accepted.hint());
        } else if (result instanceof PushResult.Refused refused) {
            // With the consistency check disabled, the Pushgateway returns 202 for an inconsistent push. Other
            // rejections do not exist in the Pushgateway, and must not go unnoticed.
            if (isConsistencyChecked || refused.reason() != RefusalReason.INCONSISTENT) {
                throw refused.refusal();
            }
        }
        PlainResponse.sendEmpty(ctx, isConsistencyChecked ? 200 : 202);
    }

    /** Records the size and duration of a push regardless of its outcome, as the Pushgateway does. */
    private void recordPushMetrics(Context ctx, long startNanos) {
        metrics.observePush(Requests.method(ctx), System.nanoTime() - startNanos, estimateRequestSize(ctx));
    }

    /** Estimates the size in bytes of the request line, the headers and the declared body. */
    private static long estimateRequestSize(Context ctx) {
        Request request = Requests.originalRequest(ctx);
        long bytes = Requests.method(ctx).length()
                + (long) Requests.rawPath(ctx).length()
                + request.getConnectionMetaData().getProtocol().length()
                + Math.max(0, request.getLength());
        for (HttpField header : request.getHeaders()) {
            bytes += header.getName().length() + header.getValue().length();
        }
        return bytes;
    }
}
