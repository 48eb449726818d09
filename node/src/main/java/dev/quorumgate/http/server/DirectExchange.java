package dev.quorumgate.http.server;

import jakarta.servlet.http.HttpServletResponse;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.BufferUtil;
import org.eclipse.jetty.util.Callback;
import org.jspecify.annotations.Nullable;

/** An exchange without the servlet API. Its response is small, and is kept until it is sent. */
final class DirectExchange extends Exchange {
    private ByteBuffer body = BufferUtil.EMPTY_BUFFER;
    private @Nullable CompletableFuture<Void> sent;

    /** A push continues on the threads that read requests, which are usually awake already. */
    DirectExchange(Request request, Response response) {
        super(request, response, request.getConnectionMetaData().getConnector().getExecutor(), ErrorFormat.PLAIN_TEXT);
    }

    @Override
    public HttpServletResponse response() {
        throw new IllegalStateException("a push cannot have a large response");
    }

    @Override
    public void respond(int status, byte[] bytes) {
        outgoing().setStatus(status);
        body = ByteBuffer.wrap(bytes);
    }

    @Override
    public void respond(int status) {
        outgoing().setStatus(status);
        body = BufferUtil.EMPTY_BUFFER;
    }

    @Override
    void reset() {
        outgoing().reset();
    }

    @Override
    CompletableFuture<Void> send() {
        Callback.Completable sending = new Callback.Completable();
        sent = sending;
        outgoing().write(true, body, sending);
        return sending;
    }

    /** Sends the response unless that has begun already, and then completes the callback of the request. */
    void end(Callback callback) {
        if (sent == null) {
            outgoing().write(true, body, callback);
        } else {
            callback.completeWith(sent);
        }
    }
}
