package dev.quorumgate.http.server;

import com.google.protobuf.Message;
import com.google.rpc.Status;
import dev.quorumgate.common.text.ControlCharacters;
import dev.quorumgate.metrics.parse.otlp.OtlpEncoding;
import io.javalin.http.Context;
import io.javalin.http.Header;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.eclipse.jetty.http.HttpStatus;

/** Sends responses to OpenTelemetry exporters, in the encoding of the request. */
public final class OtlpResponse {
    /** The OTLP base paths: the standard path, and the path that Prometheus uses. */
    public static final List<String> BASE_PATHS = List.of("/v1/", "/api/v1/otlp/v1/");

    /**
     * The status codes of temporary failures that SDKs do not retry. They are sent as 503, so that SDKs keep their
     * data.
     */
    private static final Set<Integer> NOT_RETRIED = Set.of(
            HttpStatus.REQUEST_TIMEOUT_408, HttpStatus.INTERNAL_SERVER_ERROR_500, HttpStatus.INSUFFICIENT_STORAGE_507);

    private OtlpResponse() {}

    /** Returns the request's OTLP encoding, or empty if its content type is not an OTLP type. */
    public static Optional<OtlpEncoding> encodingOf(Context ctx) {
        return OtlpEncoding.of(Requests.header(ctx, Header.CONTENT_TYPE));
    }

    static boolean isOtlpRequest(Context ctx) {
        return encodingOf(ctx).isPresent() && BASE_PATHS.stream().anyMatch(ctx.path()::startsWith);
    }

    public static void send(Context ctx, int status, Message response) {
        OtlpEncoding encoding = encodingOf(ctx).orElseThrow();
        PlainResponse.sendBytes(ctx, status, encoding.contentType(), encoding.encodeResponse(response));
    }

    /**
     * Sends an OTLP error response. {@code Retry-After} is one second, because a longer delay would exceed the deadline
     * of some SDKs.
     */
    static void sendError(Context ctx, int status, String message) {
        int otlpStatus = NOT_RETRIED.contains(status) ? HttpStatus.SERVICE_UNAVAILABLE_503 : status;
        if (otlpStatus == HttpStatus.SERVICE_UNAVAILABLE_503 || otlpStatus == HttpStatus.TOO_MANY_REQUESTS_429) {
            ctx.header(Header.RETRY_AFTER, "1");
        }
        send(
                ctx,
                otlpStatus,
                Status.newBuilder()
                        .setMessage(ControlCharacters.escape(message))
                        .build());
    }
}
