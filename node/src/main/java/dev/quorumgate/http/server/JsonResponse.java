package dev.quorumgate.http.server;

import dev.quorumgate.http.json.JsonDocument;
import io.javalin.http.Context;
import jakarta.servlet.http.HttpServletResponse;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;

/** Responds with JSON. */
public final class JsonResponse {
    public static final String JSON = "application/json";
    private static final int BUFFER_BYTES = 64 << 10;

    private JsonResponse() {}

    /** Responds with a small document. It is created in memory and sent without a thread that waits. */
    public static void send(Context ctx, JsonDocument document) {
        send(ctx, 200, JSON, document);
    }

    /** As above, with another status and type. */
    public static void send(Context ctx, int status, String contentType, JsonDocument document) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        PlainResponse.unchecked(() -> document.writeTo(out));
        PlainResponse.bytes(ctx, status, contentType, out.toByteArray());
    }

    /** Sends a document of any size while it is created, which may block. The response to HEAD has no body. */
    public static void stream(Context ctx, JsonDocument document, OutputStream client) throws IOException {
        HttpServletResponse response = ctx.res();
        response.setStatus(200);
        response.setContentType(JSON);
        if (Requests.isHead(ctx)) {
            client.flush(); // or the response would claim a length of 0
            return;
        }
        OutputStream out = new BufferedOutputStream(client, BUFFER_BYTES);
        document.writeTo(out);
        out.flush();
    }
}
