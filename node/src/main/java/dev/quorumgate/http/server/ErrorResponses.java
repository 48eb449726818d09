package dev.quorumgate.http.server;

import dev.quorumgate.gateway.request.RequestException;
import dev.quorumgate.http.json.ProblemDetails;
import io.javalin.http.Context;
import io.javalin.http.Header;
import java.util.Collections;
import java.util.SortedMap;
import org.eclipse.jetty.http.HttpStatus;

/** Responds to refused requests: with text, as the Pushgateway does, below {@code /api/v2} with {@code application/problem+json}, or as OTLP demands. */
public final class ErrorResponses {
    static final String API_V2 = "/api/v2";

    private ErrorResponses() {}

    public static void send(RequestException refusal, Context ctx) {
        switch (refusal.status()) {
            case HttpStatus.SERVICE_UNAVAILABLE_503 -> ctx.header(Header.RETRY_AFTER, "1");
            case HttpStatus.INSUFFICIENT_STORAGE_507 -> ctx.header(Header.RETRY_AFTER, "10");
            // The rest of the body may not be read to its end, so the connection cannot be used again.
            case HttpStatus.PAYLOAD_TOO_LARGE_413 -> ctx.header(Header.CONNECTION, "close");
            default -> {}
        }
        send(ctx, refusal.status(), refusal.text(), refusal.details());
    }

    static void send(Context ctx, int status, String text) {
        send(ctx, status, text, Collections.emptySortedMap());
    }

    private static void send(Context ctx, int status, String text, SortedMap<String, Object> details) {
        NormalizedRequest request = NormalizedRequest.of(ctx);
        // By the path as it was sent, since it may be malformed.
        if (new RequestPath(request.rawPath())
                .withoutLeadingSlashes()
                .decoded()
                .startsWith(request.prefix() + API_V2)) {
            JsonResponse.send(
                    ctx,
                    status,
                    ProblemDetails.CONTENT_TYPE,
                    ProblemDetails.of(status, HttpStatus.getMessage(status), text, details));
        } else {
            sendPlain(ctx, status, text);
        }
    }

    /** Responds with the text alone, unless the client is an exporter of OpenTelemetry, which would not show it. */
    public static void sendPlain(Context ctx, int status, String text) {
        if (OtlpResponse.isExpected(ctx)) {
            OtlpResponse.refuse(ctx, status, text);
        } else {
            PlainResponse.error(ctx, status, text);
        }
    }
}
