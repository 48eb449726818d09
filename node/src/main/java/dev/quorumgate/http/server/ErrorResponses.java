package dev.quorumgate.http.server;

import dev.quorumgate.gateway.request.RequestException;
import dev.quorumgate.http.json.ProblemDetails;
import io.javalin.http.Context;
import io.javalin.http.Header;
import java.util.Collections;
import java.util.SortedMap;
import org.eclipse.jetty.http.HttpStatus;

/**
 * Sends the error response for a rejected request: {@code application/problem+json} under {@code /api/v2}, an OTLP
 * status for an OTLP export, and otherwise plain text, as the Pushgateway does.
 */
public final class ErrorResponses {
    static final String API_V2 = "/api/v2";

    private ErrorResponses() {}

    public static void send(RequestException refusal, Context ctx) {
        switch (refusal.status()) {
            case HttpStatus.SERVICE_UNAVAILABLE_503 -> ctx.header(Header.RETRY_AFTER, "1");
            case HttpStatus.INSUFFICIENT_STORAGE_507 -> ctx.header(Header.RETRY_AFTER, "10");
            // Part of the body may remain unread, so the connection cannot be reused.
            case HttpStatus.PAYLOAD_TOO_LARGE_413 -> ctx.header(Header.CONNECTION, "close");
            default -> {}
        }
        send(ctx, refusal.status(), refusal.message(), refusal.details());
    }

    static void send(Context ctx, int status, String message) {
        send(ctx, status, message, Collections.emptySortedMap());
    }

    private static void send(Context ctx, int status, String message, SortedMap<String, Object> details) {
        NormalizedRequest request = NormalizedRequest.of(ctx);
        // Use the raw path, because a malformed path has no decoded form.
        if (new RequestPath(request.rawPath())
                .collapseLeadingSlashes()
                .decoded()
                .startsWith(request.prefix() + API_V2)) {
            JsonResponse.send(
                    ctx,
                    status,
                    ProblemDetails.CONTENT_TYPE,
                    ProblemDetails.of(status, HttpStatus.getMessage(status), message, details));
        } else {
            sendPlain(ctx, status, message);
        }
    }

    /**
     * Sends an error as plain text, or as an OTLP status if the client is an OpenTelemetry exporter, which would not
     * display plain text.
     */
    public static void sendPlain(Context ctx, int status, String message) {
        if (OtlpResponse.isOtlpRequest(ctx)) {
            OtlpResponse.sendError(ctx, status, message);
        } else {
            PlainResponse.sendError(ctx, status, message);
        }
    }
}
