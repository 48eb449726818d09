package dev.quorumgate.http.server;

import com.google.common.base.Throwables;
import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.gateway.request.PingKeys;
import io.javalin.http.Context;
import jakarta.servlet.http.HttpServletResponse;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.TimeoutException;
import org.eclipse.jetty.ee10.servlet.ServletContextResponse;
import org.eclipse.jetty.io.QuietException;
import org.eclipse.jetty.server.Request;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Handles requests that fail unexpectedly, because of either a client disconnect or an internal error. */
public final class RequestFailureHandler {
    private static final Logger logger = LoggerFactory.getLogger(RequestFailureHandler.class);

    private static final String CONTEXT_ATTRIBUTE = Context.class.getName();
    private static final String INTERNAL_ERROR_MESSAGE = "internal error while handling a request; please report this";

    private RequestFailureHandler() {}

    /**
     * Responds with 500, or aborts the response if it has already started, so that a partial scrape does not look
     * complete. Logs an internal error once; a client disconnect does not count as an error.
     */
    public static void handle(Throwable failure, Context ctx) {
        Throwable cause = Futures.unwrap(failure);
        if (isConnectionFailure(cause)) {
            logger.debug(
                    "the client at {} disconnected, or is not reading its response",
                    Requests.remoteAddress(ctx),
                    cause);
            PlainResponse.abort(Requests.originalRequest(ctx));
            return;
        }
        logger.atError()
                .setCause(cause)
                .addKeyValue("method", Requests.method(ctx))
                .addKeyValue("path", PingKeys.hideIn(Requests.rawPath(ctx)))
                .addKeyValue("source", Requests.remoteAddress(ctx))
                .log(INTERNAL_ERROR_MESSAGE);
        if (ctx.res().isCommitted()) {
            PlainResponse.abort(Requests.originalRequest(ctx));
            return;
        }
        ctx.res().reset();
        ErrorResponses.send(
                ctx,
                500,
                "internal error; see this node's log for details. It is unknown whether the request had an effect");
    }

    /** Stores the Javalin context as a request attribute, for {@link #handle(HttpServletResponse, Error)}. */
    public static void storeContext(Context ctx) {
        ctx.attribute(CONTEXT_ATTRIBUTE, ctx);
    }

    /**
     * Handles an {@link Error} such as running out of heap. Javalin bypasses its exception mappers for errors, and
     * reports them without the request context.
     */
    public static void handle(HttpServletResponse response, Error error) {
        Request request =
                ServletContextResponse.getServletContextResponse(response).getRequest();
        if (request.getAttribute(CONTEXT_ATTRIBUTE) instanceof Context ctx) {
            handle(error, ctx);
        } else {
            logger.error(INTERNAL_ERROR_MESSAGE, error);
        }
    }

    /** Returns whether a failure was caused by a timeout, meaning that the client was too slow. */
    static boolean isTimeout(Throwable failure) {
        return Throwables.getCausalChain(failure).stream().anyMatch(TimeoutException.class::isInstance);
    }

    private static boolean isConnectionFailure(Throwable failure) {
        // "Connection reset" and "broken pipe" are plain IOExceptions, and an HTTP/2 stream reset by the client is an
        // EOFException. Unlisted subclasses are not connection failures.
        return Throwables.getCausalChain(failure).stream()
                .anyMatch(cause -> cause instanceof QuietException
                        || cause instanceof EOFException
                        || cause instanceof TimeoutException
                        || cause instanceof ClosedChannelException
                        || cause instanceof SocketException
                        || cause.getClass() == IOException.class);
    }
}
