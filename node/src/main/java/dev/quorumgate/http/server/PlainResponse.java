package dev.quorumgate.http.server;

import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.common.text.ControlCharacters;
import io.javalin.http.Context;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.eclipse.jetty.ee10.servlet.HttpOutput;
import org.eclipse.jetty.ee10.servlet.ServletContextResponse;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http2.ErrorCode;
import org.eclipse.jetty.http2.HTTP2Connection;
import org.eclipse.jetty.http2.api.Stream;
import org.eclipse.jetty.http2.frames.ResetFrame;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.util.Callback;

/** Writes small responses as the Pushgateway does. None of them occupies a thread while a slow client reads it. */
public final class PlainResponse {
    public static final String PLAIN_TEXT = "text/plain; charset=utf-8";

    private static final int ABORT_SECONDS = 1;

    private PlainResponse() {}

    /** Writes a response, or a part of one. */
    public interface Writing {
        void run() throws IOException;
    }

    /** For callbacks, which cannot throw {@link IOException}. */
    public static void unchecked(Writing writing) {
        try {
            writing.run();
        } catch (IOException e) {
            throw new UncheckedIOException("the client is not reading the response", e);
        }
    }

    /** Responds without a body. */
    public static void empty(Context ctx, int status) {
        ctx.status(status);
        ctx.res().setContentType(null);
        ctx.res().setContentLength(0);
    }

    /** Responds with a body. {@link Context#result} would wait for the client if the body does not fit into the buffer. */
    public static void bytes(Context ctx, int status, String contentType, byte[] body) {
        ctx.status(status);
        contentType(ctx, contentType);
        ctx.res().setBufferSize(body.length + 1);
        unchecked(() -> ctx.res().getOutputStream().write(body));
    }

    /** Sets the content type in exactly this spelling; the servlet API would change it. */
    public static void contentType(Context ctx, String type) {
        ServletContextResponse.getServletContextResponse(ctx.res())
                .getWrapped()
                .getHeaders()
                .put(HttpHeader.CONTENT_TYPE, type);
    }

    /** Responds with a text, to which no line feed is added. */
    public static void text(Context ctx, int status, String text) {
        bytes(ctx, status, PLAIN_TEXT, text.getBytes(StandardCharsets.UTF_8));
    }

    /** Responds with an error as Go's {@code http.Error} does: the text and a line feed. */
    public static void error(Context ctx, int status, String text) {
        ctx.header("X-Content-Type-Options", "nosniff");
        text(ctx, status, ControlCharacters.escape(text) + "\n");
    }

    /** Sends the response as written so far, and ends it. */
    static CompletableFuture<Void> sendNow(Context ctx) {
        Callback.Completable sent = new Callback.Completable();
        try {
            ((HttpOutput) ctx.res().getOutputStream()).complete(sent);
        } catch (IOException e) {
            sent.failed(e);
        }
        return sent;
    }

    /**
     * Aborts the response, so that the client notices that it is incomplete. HTTP/2 can reset the one stream; with HTTP/1.1 the connection
     * must be closed.
     */
    static void abort(Request request) {
        Connection connection = request.getConnectionMetaData().getConnection();
        if (connection instanceof HTTP2Connection http2) {
            int id = Integer.parseInt(request.getId());
            Stream stream = http2.getSession().getStream(id);
            if (stream != null) { // or the client has reset it
                Callback.Completable sent = new Callback.Completable();
                stream.reset(new ResetFrame(id, ErrorCode.INTERNAL_ERROR.code), sent);
                // A client that reads nothing does not receive this, and the write would stay blocked.
                Futures.whenDone(sent.orTimeout(ABORT_SECONDS, TimeUnit.SECONDS), (done, failure) -> {
                    if (failure instanceof TimeoutException) {
                        connection.getEndPoint().close();
                    }
                });
            }
        } else {
            connection.getEndPoint().close();
        }
    }
}
