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

/** Responds to the exporters of OpenTelemetry, in the encoding of their request. */
public final class OtlpResponse {
    /** The usual base of the paths, and that of Prometheus. */
    public static final List<String> BASES = List.of("/v1/", "/api/v1/otlp/v1/");

    /** The statuses of temporary failures after which SDKs would drop their data. */
    private static final Set<Integer> NOT_RETRIED = Set.of(
            HttpStatus.REQUEST_TIMEOUT_408, HttpStatus.INTERNAL_SERVER_ERROR_500, HttpStatus.INSUFFICIENT_STORAGE_507);

    private OtlpResponse() {}

    /** Returns the encoding of a request; empty if it has another content type. */
    public static Optional<OtlpEncoding> encodingOf(Context ctx) {
        return OtlpEncoding.of(Requests.header(ctx, Header.CONTENT_TYPE));
    }

    static boolean isExpected(Context ctx) {
        return encodingOf(ctx).isPresent() && BASES.stream().anyMatch(ctx.path()::startsWith);
    }

    public static void send(Context ctx, int status, Message response) {
        OtlpEncoding encoding = encodingOf(ctx).orElseThrow();
        PlainResponse.bytes(ctx, status, encoding.contentType(), encoding.write(response));
    }

    /** A longer pause than a second would be beyond the deadline of some SDKs. */
    static void refuse(Context ctx, int status, String text) {
        int sent = NOT_RETRIED.contains(status) ? HttpStatus.SERVICE_UNAVAILABLE_503 : status;
        if (sent == HttpStatus.SERVICE_UNAVAILABLE_503 || sent == HttpStatus.TOO_MANY_REQUESTS_429) {
            ctx.header(Header.RETRY_AFTER, "1");
        }
        send(
                ctx,
                sent,
                Status.newBuilder().setMessage(ControlCharacters.escape(text)).build());
    }
}
