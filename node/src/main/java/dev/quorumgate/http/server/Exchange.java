package dev.quorumgate.http.server;

import dev.quorumgate.audit.Actor;
import dev.quorumgate.concurrent.Futures;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.eclipse.jetty.ee10.servlet.HttpOutput;
import org.eclipse.jetty.ee10.servlet.ServletContextRequest;
import org.eclipse.jetty.http.HttpURI;
import org.eclipse.jetty.http2.ErrorCode;
import org.eclipse.jetty.http2.HTTP2Connection;
import org.eclipse.jetty.http2.api.Stream;
import org.eclipse.jetty.http2.frames.ResetFrame;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.util.Callback;

/**
 * One request and its response.
 *
 * @param pool runs what follows a future: the thread that completes it must not write to a slow client
 * @param errors how errors are written
 */
public record Exchange(HttpServletRequest request, HttpServletResponse response, Executor pool, ErrorFormat errors) {
    /** The attribute of a request that has its {@link #userNames}, as an array. */
    public static final String USER_NAMES = "quorumgate.user";

    private static final int ABORT_SECONDS = 1;

    Exchange(HttpServletRequest request, HttpServletResponse response, Executor pool) {
        this(request, response, pool, ErrorFormat.PLAIN_TEXT);
    }

    Exchange withErrors(ErrorFormat format) {
        return new Exchange(request, response, pool, format);
    }

    /** Responds with an error. */
    void refuse(RequestException refusal) throws IOException {
        errors.write(this, refusal.status(), String.valueOf(refusal.getMessage()), refusal.members());
    }

    /** The value of a header; empty if there is none. */
    public String header(String name) {
        String value = request.getHeader(name);
        return value == null ? "" : value;
    }

    public String method() {
        return request.getMethod();
    }

    /**
     * The path as the client sent it. For the web server, {@code #} ends the path; for the Pushgateway it is data, since a request line has
     * no fragment.
     */
    public String rawPath() {
        HttpURI uri = ServletContextRequest.getServletContextRequest(request).getHttpURI();
        String path = request.getRequestURI();
        if (uri.getFragment() == null || uri.getQuery() != null) {
            return path;
        }
        return path + "#" + uri.getFragment().split("\\?", 2)[0];
    }

    /**
     * Host and port of the server as the client sent them. HTTP/2 sends them outside of the headers. For HTTP/1.0 without a {@code Host}
     * header, it is the address that the client has connected to.
     */
    public Optional<String> authority() {
        return Optional.ofNullable(request.getHeader("Host"))
                .or(() -> Optional.ofNullable(incoming().getHttpURI().getAuthority()));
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
        return request.getRemoteAddr() + ":" + request.getRemotePort();
    }

    /** The request below the servlet API, whose body can be read without a thread that waits. */
    public Request incoming() {
        return ServletContextRequest.getServletContextRequest(request);
    }

    /** Sends the response as written so far, and ends it, without a thread that waits. */
    CompletableFuture<Void> send() {
        Callback.Completable sent = new Callback.Completable();
        try {
            ((HttpOutput) response.getOutputStream()).complete(sent);
        } catch (IOException e) {
            sent.failed(e);
        }
        return sent;
    }

    /**
     * Aborts the response, so that the client notices that it is incomplete. HTTP/2 can reset the one stream; with HTTP/1.1 the connection
     * must be closed.
     */
    void abort() {
        ServletContextRequest jetty = ServletContextRequest.getServletContextRequest(request);
        Connection connection = jetty.getConnectionMetaData().getConnection();
        if (connection instanceof HTTP2Connection http2) {
            int id = Integer.parseInt(jetty.getId());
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
