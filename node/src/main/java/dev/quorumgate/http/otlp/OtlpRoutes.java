package dev.quorumgate.http.otlp;

import dev.quorumgate.gateway.push.RawBody;
import dev.quorumgate.gateway.request.Client;
import dev.quorumgate.gateway.request.RefusalReason;
import dev.quorumgate.gateway.request.RequestException;
import dev.quorumgate.http.push.HintHeader;
import dev.quorumgate.http.server.ErrorResponses;
import dev.quorumgate.http.server.OtlpResponse;
import dev.quorumgate.http.server.RequestBodies;
import dev.quorumgate.http.server.Requests;
import dev.quorumgate.metrics.parse.otlp.OtlpEncoding;
import io.javalin.http.Context;
import io.javalin.http.Handler;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/** Handles OTLP exports over HTTP. */
public record OtlpRoutes(OtlpReceiver receiver, RequestBodies bodies) {
    private static final Set<String> COMPRESSIONS = Set.of("", "identity", "gzip", "snappy");

    public void metrics(Context ctx) {
        Client client = Requests.client(ctx);
        Optional<OtlpEncoding> encoding = OtlpResponse.encodingOf(ctx);
        RawBody body = bodies.of(ctx);
        if (encoding.isEmpty() || !COMPRESSIONS.contains(body.encoding().toLowerCase(Locale.ROOT))) {
            throw receiver.service()
                    .refuse(
                            client,
                            new RequestException(
                                    RefusalReason.UNSUPPORTED_TYPE,
                                    encoding.isEmpty()
                                            ? "OTLP needs Content-Type: application/x-protobuf or application/json; send the Prometheus text format to /metrics/job/JOB"
                                            : "this Content-Encoding is not supported; use gzip, or none"));
        }
        ctx.future(() -> receiver.export(client, encoding.get(), body).thenAccept(result -> {
            HintHeader.add(ctx, result.warnings());
            OtlpResponse.send(ctx, 200, OtlpReceiver.response(result));
        }));
    }

    /**
     * Returns a handler that rejects {@code traces} or {@code logs}. These requests are not recorded as refused pushes,
     * because the sender's metrics still arrive.
     */
    public static Handler refusing(String signal) {
        return ctx -> ErrorResponses.send(
                new RequestException(RefusalReason.NOT_FOUND, OtlpReceiver.onlyMetrics(signal)), ctx);
    }
}
