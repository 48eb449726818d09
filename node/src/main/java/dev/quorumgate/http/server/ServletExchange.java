package dev.quorumgate.http.server;

import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.eclipse.jetty.ee10.servlet.HttpOutput;
import org.eclipse.jetty.ee10.servlet.ServletContextRequest;
import org.eclipse.jetty.util.Callback;

/** An exchange that Javalin serves. Javalin ends the response. */
final class ServletExchange extends Exchange {
    private final HttpServletResponse response;

    ServletExchange(ServletContextRequest request, Executor pool, ErrorFormat errors) {
        super(request, request.getServletContextResponse().getWrapped(), pool, errors);
        this.response = request.getHttpServletResponse();
    }

    @Override
    public HttpServletResponse response() {
        return response;
    }

    @Override
    public void respond(int status, byte[] body) throws IOException {
        response.setStatus(status);
        // What fits into the buffer is sent later, and the web server sets the length.
        response.setBufferSize(body.length + 1);
        response.getOutputStream().write(body);
    }

    @Override
    public void respond(int status) {
        response.setStatus(status);
        response.setContentType(null);
        response.setContentLength(0);
    }

    @Override
    void reset() {
        response.reset();
    }

    @Override
    CompletableFuture<Void> send() {
        Callback.Completable sent = new Callback.Completable();
        try {
            ((HttpOutput) response.getOutputStream()).complete(sent);
        } catch (IOException e) {
            sent.failed(e);
        }
        return sent;
    }
}
