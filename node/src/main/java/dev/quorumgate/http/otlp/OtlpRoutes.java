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
    private static final Set<String> SUPPORTED_ENCODINGS = Set.of("", "identity", "gzip", "snappy");

    public void handleMetricsExport(Context ctx) {
        Client client = Requests.clientOf(ctx);
        Optional<OtlpEncoding> encoding = OtlpResponse.encodingOf(ctx);
        RawBody body = bodies.bodyOf(ctx);
        if (encoding.isEmpty() || !SUPPORTED_ENCODINGS.contains(body.encoding().toLowerCase(Locale.ROOT))) {
            throw receiver.service()
                    .recordRefusal(
                            client,
                            new RequestException(
                                    RefusalReason.UNSUPPORTED_TYPE,
                                    encoding.isEmpty()
                                            ? "OTLP needs Content-Type: application/x-protobuf or application/json; send the Prometheus text format to /metrics/job/JOB"
                                            : "this Content-Encoding is not supported; use gzip, or none"));
        }
        ctx.future(() -> receiver.storeExport(client, encoding.get(), body).thenAccept(result -> {
            HintHeader.add(ctx, result.warnings());
            OtlpResponse.send(ctx, 200, OtlpReceiver.toResponse(result));
        }));
    }

    /**
     * Returns a handler that rejects {@code traces} or {@code logs}. These requests are not recorded as refused pushes,
     * because the sender's metrics still arrive.
     */
    public static Handler unsupportedSignalHandler(String signal) {
        return ctx -> ErrorResponses.send(
                new RequestException(RefusalReason.NOT_FOUND, OtlpReceiver.unsupportedSignalMessage(signal)), ctx);
    }
}
