package dev.quorumgate.http.push;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.gateway.push.DryRun;
import dev.quorumgate.gateway.push.PushResult;
import dev.quorumgate.gateway.push.PushService;
import dev.quorumgate.gateway.request.Client;
import dev.quorumgate.gateway.request.RefusalReason;
import dev.quorumgate.gateway.request.RequestException;
import dev.quorumgate.http.json.MultiPushResponse;
import dev.quorumgate.http.json.PushRequest;
import dev.quorumgate.http.server.JsonResponse;
import dev.quorumgate.http.server.LinearizableReads;
import dev.quorumgate.http.server.QueryParameters;
import dev.quorumgate.http.server.RequestBodies;
import dev.quorumgate.http.server.Requests;
import dev.quorumgate.state.select.InvalidParameterException;
import io.javalin.http.Context;
import io.javalin.http.Handler;
import io.javalin.http.Header;
import java.util.concurrent.CompletableFuture;

/** Handles a request that pushes to several groups atomically, and its dry run. */
public final class MultiPushHandler implements Handler {
    private static final String DRY_RUN = "dry_run";

    private final PushService service;
    private final RequestBodies bodies;
    private final LinearizableReads reads;

    public MultiPushHandler(PushService service, RequestBodies bodies, LinearizableReads reads) {
        this.service = service;
        this.bodies = bodies;
        this.reads = reads;
    }

    @Override
    public void handle(Context ctx) throws InvalidParameterException {
        boolean isDryRun = QueryParameters.of(ctx, DRY_RUN).booleanValue(DRY_RUN);
        Client client = Requests.clientOf(ctx);
        if (!hasJsonContentType(ctx)) {
            throw isDryRun ? unsupportedTypeError() : service.recordRefusal(client, unsupportedTypeError());
        }
        ctx.future(() -> isDryRun
                ? handleDryRun(ctx, client)
                : service.pushAll(client, bodies.bodyOf(ctx), PushRequest::parse)
                        .thenAccept(result -> respond(ctx, result)));
    }

    private void respond(Context ctx, PushResult result) {
        if (result instanceof PushResult.Accepted accepted) {
            HintHeader.add(ctx, accepted.keys().get(0), accepted.hint());
            JsonResponse.send(
                    ctx,
                    MultiPushResponse.buildAcceptedResult(
                            accepted.keys(), service.settings().nameRules()));
        } else if (result instanceof PushResult.Refused refused) {
            throw refused.refusal();
        }
    }

    private CompletableFuture<Void> handleDryRun(Context ctx, Client client) {
        return service.prepareDryRun(client, bodies.bodyOf(ctx), PushRequest::parse)
                .thenCompose(pushes -> reads.respondUnfiltered(ctx, (view, out) -> {
                    DryRun dryRun = service.dryRunAll(client, view, pushes);
                    JsonResponse.stream(
                            ctx,
                            MultiPushResponse.buildDryRunResult(
                                    dryRun, service.settings().nameRules()),
                            out);
                }));
    }

    private static RequestException unsupportedTypeError() {
        return new RequestException(
                RefusalReason.UNSUPPORTED_TYPE,
                Reason.of("expected Content-Type: application/json; see /api/v2/openapi.json"));
    }

    private static boolean hasJsonContentType(Context ctx) {
        return Requests.header(ctx, Header.CONTENT_TYPE)
                .split(";", 2)[0]
                .strip()
                .equalsIgnoreCase(JsonResponse.JSON);
    }
}
