package dev.quorumgate.http.server;

import dev.quorumgate.http.json.JsonDocument;
import io.javalin.http.Context;
import jakarta.servlet.http.HttpServletResponse;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;

/** Sends JSON responses, either buffered or streamed. */
public final class JsonResponse {
    public static final String JSON = "application/json";
    private static final int BUFFER_BYTES = 64 << 10;

    private JsonResponse() {}

    /**
     * Sends a small JSON document with status 200. The document is buffered in memory, so a slow client blocks no
     * thread.
     */
    public static void send(Context ctx, JsonDocument document) {
        send(ctx, 200, JSON, document);
    }

    /** Sends a small, buffered JSON document with the given status and content type. */
    public static void send(Context ctx, int status, String contentType, JsonDocument document) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        PlainResponse.runUnchecked(() -> document.writeTo(out));
        PlainResponse.sendBytes(ctx, status, contentType, out.toByteArray());
    }

    /** Streams a JSON document of any size as it is generated, which may block. Omits the body for a HEAD request. */
    public static void stream(Context ctx, JsonDocument document, OutputStream client) throws IOException {
        HttpServletResponse response = ctx.res();
        response.setStatus(200);
        response.setContentType(JSON);
        if (Requests.isHead(ctx)) {
            client.flush(); // avoids Content-Length: 0
            return;
        }
        OutputStream out = new BufferedOutputStream(client, BUFFER_BYTES);
        document.writeTo(out);
        out.flush();
    }
}
