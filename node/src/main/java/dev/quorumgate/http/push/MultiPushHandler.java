package dev.quorumgate.http.push;

import dev.quorumgate.gateway.push.PushResult;
import dev.quorumgate.gateway.push.PushService;
import dev.quorumgate.gateway.request.Access;
import dev.quorumgate.gateway.request.Reason;
import dev.quorumgate.gateway.request.RequestException;
import dev.quorumgate.http.json.PushReport;
import dev.quorumgate.http.json.PushRequest;
import dev.quorumgate.http.server.JsonAnswer;
import dev.quorumgate.http.server.LinearizableReads;
import dev.quorumgate.http.server.QueryParameters;
import dev.quorumgate.http.server.RequestBodies;
import dev.quorumgate.http.server.Requests;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.rules.Right;
import dev.quorumgate.state.select.InvalidParameterException;
import io.javalin.http.Context;
import io.javalin.http.Handler;
import io.javalin.http.Header;
import java.util.concurrent.CompletableFuture;

/** Pushes to several groups in one request: all of them take effect, or none. Or a trial of that. */
public final class MultiPushHandler implements Handler {
    private static final String DRY_RUN = "dry_run";

    private final PushService service;
    private final RequestBodies bodies;
    private final LinearizableReads reads;
    private final PushMonitor monitor;

    public MultiPushHandler(PushService service, RequestBodies bodies, LinearizableReads reads, PushMonitor monitor) {
        this.service = service;
        this.bodies = bodies;
        this.reads = reads;
        this.monitor = monitor;
    }

    @Override
    public void handle(Context ctx) throws InvalidParameterException {
        boolean isDryRun = QueryParameters.of(ctx, DRY_RUN).isOn(DRY_RUN);
        ctx.future(() -> isDryRun ? dryRun(ctx) : push(ctx).thenAccept(result -> answer(ctx, result)));
    }

    private CompletableFuture<PushResult> push(Context ctx) {
        return isJson(ctx)
                ? service.pushAll(Requests.client(ctx), bodies.of(ctx), PushRequest::parse)
                : CompletableFuture.completedFuture(new PushResult.Refused(notJson()));
    }

    private void answer(Context ctx, PushResult result) {
        if (result instanceof PushResult.Accepted accepted) {
            HintHeader.add(ctx, accepted.keys().get(0), accepted.hint());
            JsonAnswer.send(
                    ctx, PushReport.stored(accepted.keys(), service.settings().names()));
        } else if (result instanceof PushResult.Refused refused) {
            monitor.count(ctx, refused);
            throw refused.refusal();
        }
    }

    private CompletableFuture<Void> dryRun(Context ctx) {
        if (!isJson(ctx)) {
            throw notJson();
        }
        return service.prepareAll(Requests.client(ctx), bodies.of(ctx), PushRequest::parse)
                .thenCompose(pushes -> reads.answerFromAll(ctx, (groups, out) -> {
                    Permissions client = Requests.permissions(ctx, groups);
                    pushes.forEach(push -> Access.refuse(client.denial(Right.PUSH, push.key())));
                    JsonAnswer.stream(
                            ctx,
                            PushReport.tried(groups, pushes, service.settings().names()),
                            out);
                }));
    }

    private static RequestException notJson() {
        return new RequestException(
                Reason.UNSUPPORTED_TYPE, "expected Content-Type: application/json; see /api/v2/openapi.json");
    }

    private static boolean isJson(Context ctx) {
        return Requests.header(ctx, Header.CONTENT_TYPE)
                .split(";", 2)[0]
                .strip()
                .equalsIgnoreCase(JsonAnswer.JSON);
    }
}
