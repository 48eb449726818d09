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

/** Sends small responses in the Pushgateway's format. The responses are buffered, so a slow client blocks no thread. */
public final class PlainResponse {
    public static final String PLAIN_TEXT = "text/plain; charset=utf-8";

    private static final int ABORT_TIMEOUT_SECONDS = 1;

    private PlainResponse() {}

    /** An action that writes all or part of a response. */
    public interface WriteAction {
        void run() throws IOException;
    }

    /** Runs a write action and wraps any {@link IOException} in an unchecked exception, for use in callbacks. */
    public static void runUnchecked(WriteAction action) {
        try {
            action.run();
        } catch (IOException e) {
            throw new UncheckedIOException("the client is not reading the response", e);
        }
    }

    public static void sendEmpty(Context ctx, int status) {
        ctx.status(status);
        ctx.res().setContentType(null);
        ctx.res().setContentLength(0);
    }

    /**
     * Sends a fully buffered body. Avoids {@link Context#result}, which blocks on the client if the body exceeds the
     * buffer.
     */
    public static void sendBytes(Context ctx, int status, String contentType, byte[] body) {
        ctx.status(status);
        setContentType(ctx, contentType);
        ctx.res().setBufferSize(body.length + 1);
        runUnchecked(() -> ctx.res().getOutputStream().write(body));
    }

    /** Sets the {@code Content-Type} header verbatim, bypassing the servlet API's normalization. */
    public static void setContentType(Context ctx, String type) {
        ServletContextResponse.getServletContextResponse(ctx.res())
                .getWrapped()
                .getHeaders()
                .put(HttpHeader.CONTENT_TYPE, type);
    }

    /** Sends a plain text body, without appending a newline. */
    public static void sendText(Context ctx, int status, String text) {
        sendBytes(ctx, status, PLAIN_TEXT, text.getBytes(StandardCharsets.UTF_8));
    }

    /** Sends an error message followed by a newline, like Go's {@code http.Error}. */
    public static void sendError(Context ctx, int status, String message) {
        ctx.header("X-Content-Type-Options", "nosniff");
        sendText(ctx, status, ControlCharacters.escape(message) + "\n");
    }

    /** Flushes and completes the response asynchronously. */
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
     * Aborts the response, so that the client can tell that it is incomplete. Resets the stream with HTTP/2, and closes
     * the connection with HTTP/1.1.
     */
    static void abort(Request request) {
        Connection connection = request.getConnectionMetaData().getConnection();
        if (connection instanceof HTTP2Connection http2) {
            int id = Integer.parseInt(request.getId());
            Stream stream = http2.getSession().getStream(id);
            if (stream != null) { // null if the client has reset the stream
                Callback.Completable sent = new Callback.Completable();
                stream.reset(new ResetFrame(id, ErrorCode.INTERNAL_ERROR.code), sent);
                // A client that has stopped reading never receives the reset, and the write would stay blocked.
                Futures.whenDone(sent.orTimeout(ABORT_TIMEOUT_SECONDS, TimeUnit.SECONDS), (done, failure) -> {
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
