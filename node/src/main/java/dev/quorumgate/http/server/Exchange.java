package dev.quorumgate.http.server;

import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.gateway.audit.Actor;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpURI;
import org.eclipse.jetty.http2.ErrorCode;
import org.eclipse.jetty.http2.HTTP2Connection;
import org.eclipse.jetty.http2.api.Stream;
import org.eclipse.jetty.http2.frames.ResetFrame;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.jspecify.annotations.Nullable;

/** One request and its response. */
public abstract sealed class Exchange permits DirectExchange, ServletExchange {
    /** The attribute of a request that has its {@link #userNames}, as an array. */
    public static final String USER_NAMES = "quorumgate.user";

    private static final int ABORT_SECONDS = 1;

    private final Request request;
    private final Response response;
    private final Executor pool;
    private final ErrorFormat errors;

    Exchange(Request request, Response response, Executor pool, ErrorFormat errors) {
        this.request = request;
        this.response = response;
        this.pool = pool;
        this.errors = errors;
    }

    /** The request, whose body can be read without a thread that waits. */
    public Request request() {
        return request;
    }

    /** Runs what follows a future: the thread that completes it must not write to a slow client. */
    public Executor pool() {
        return pool;
    }

    public HttpFields headers() {
        return request.getHeaders();
    }

    /** The value of a header; empty if there is none. */
    public String header(String name) {
        String value = headers().get(name);
        return value == null ? "" : value;
    }

    public String method() {
        return request.getMethod();
    }

    /** The query as the client sent it; null if there is none. */
    public @Nullable String query() {
        return request.getHttpURI().getQuery();
    }

    /**
     * The path as the client sent it. For the web server, {@code #} ends the path; for the Pushgateway it is data, since a request line has
     * no fragment.
     */
    public String rawPath() {
        HttpURI uri = request.getHttpURI();
        if (uri.getFragment() == null || uri.getQuery() != null) {
            return uri.getPath();
        }
        return uri.getPath() + "#" + uri.getFragment().split("\\?", 2)[0];
    }

    /**
     * Host and port of the server as the client sent them. HTTP/2 sends them outside of the headers. For HTTP/1.0 without a {@code Host}
     * header, it is the address that the client has connected to.
     */
    public Optional<String> authority() {
        return Optional.ofNullable(headers().get(HttpHeader.HOST))
                .or(() -> Optional.ofNullable(request.getHttpURI().getAuthority()));
    }

    /** The user of the password, or else the names in a verified client certificate; empty for an anonymous client. */
    public List<String> userNames() {
        return request.getAttribute(USER_NAMES) instanceof String[] names ? List.of(names) : List.of();
    }

    /** The client, for the audit log. */
    public Actor actor() {
        return Actor.of(userNames(), source());
    }

    /** Address and port of the client. */
    public String source() {
        return Request.getRemoteAddr(request) + ":" + Request.getRemotePort(request);
    }

    /** Sets a header of the response, in exactly this spelling. */
    public void setHeader(String name, String value) {
        response.getHeaders().put(name, value);
    }

    /** The response for routes that write a large body. Pushes do not have it. */
    public abstract HttpServletResponse response();

    /** The response below the servlet API. */
    Response outgoing() {
        return response;
    }

    /** Sets the status and the whole body, which the web server then sends without a thread that waits. */
    public abstract void respond(int status, byte[] body) throws IOException;

    /** Sets a status without a body. */
    public abstract void respond(int status);

    /** Discards a response that has not been sent. */
    abstract void reset();

    /** Sends the response as written so far, and ends it, without a thread that waits. */
    abstract CompletableFuture<Void> send();

    /** Responds with an error. */
    void refuse(RequestException refusal) throws IOException {
        errors.write(this, refusal.status(), String.valueOf(refusal.getMessage()), refusal.members());
    }

    /**
     * Aborts the response, so that the client notices that it is incomplete. HTTP/2 can reset the one stream; with HTTP/1.1 the connection
     * must be closed.
     */
    void abort() {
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
