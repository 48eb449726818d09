package dev.quorumgate.http.server;

import dev.quorumgate.common.concurrent.Futures;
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

/** Ends requests that fail unexpectedly: because the client has gone, or because of a fault of this node. */
public final class RequestFailureHandler {
    private static final Logger logger = LoggerFactory.getLogger(RequestFailureHandler.class);

    private static final String CONTEXT = Context.class.getName();
    private static final String FAULT = "internal error while handling a request; please report this";

    private RequestFailureHandler() {}

    /**
     * Responds with 500. If the response has begun, aborts it: half a scrape must not look like a whole one. A fault is logged once; that a
     * client has gone is not a fault.
     */
    public static void end(Throwable failure, Context ctx) {
        Throwable cause = Futures.cause(failure);
        if (isOfConnection(cause)) {
            logger.debug("the client at {} disconnected, or is not reading its response", Requests.source(ctx), cause);
            PlainResponse.abort(Requests.sent(ctx));
            return;
        }
        logger.atError()
                .setCause(cause)
                .addKeyValue("method", Requests.method(ctx))
                .addKeyValue("path", Requests.rawPath(ctx))
                .addKeyValue("source", Requests.source(ctx))
                .log(FAULT);
        if (ctx.res().isCommitted()) {
            PlainResponse.abort(Requests.sent(ctx));
            return;
        }
        ctx.res().reset();
        ErrorResponses.send(
                ctx,
                500,
                "internal error; see this node's log for details. It is unknown whether the request had an effect");
    }

    /** Keeps the context of a request for {@link #end(HttpServletResponse, Error)}. */
    public static void rememberContext(Context ctx) {
        ctx.attribute(CONTEXT, ctx);
    }

    /** Javalin passes an error, such as a full heap, by the exception mappers, and reports it without its context. */
    public static void end(HttpServletResponse response, Error error) {
        Request request =
                ServletContextResponse.getServletContextResponse(response).getRequest();
        if (request.getAttribute(CONTEXT) instanceof Context ctx) {
            end(error, ctx);
        } else {
            logger.error(FAULT, error);
        }
    }

    /** Whether the client was too slow. */
    static boolean isTimeout(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof TimeoutException) {
                return true;
            }
        }
        return false;
    }

    private static boolean isOfConnection(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            // "Connection reset" and "broken pipe" are a plain IOException, and a stream that an HTTP/2 client has
            // reset is an EOFException. Other subclasses mean other things.
            if (cause instanceof QuietException
                    || cause instanceof EOFException
                    || cause instanceof TimeoutException
                    || cause instanceof ClosedChannelException
                    || cause instanceof SocketException
                    || cause.getClass() == IOException.class) {
                return true;
            }
        }
        return false;
    }
}
