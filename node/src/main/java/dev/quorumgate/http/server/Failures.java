package dev.quorumgate.http.server;

import dev.quorumgate.common.concurrent.Futures;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.TimeoutException;
import org.eclipse.jetty.io.QuietException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Ends requests that fail unexpectedly: because the client has gone, or because of a fault of this node. */
public final class Failures {
    private static final Logger logger = LoggerFactory.getLogger(Failures.class);

    private Failures() {}

    /**
     * Responds with 500. If the response has begun, aborts it: half a scrape must not look like a whole one. A fault is logged once; that a
     * client has gone is not a fault.
     */
    static void end(Exchange exchange, Throwable failure) {
        Throwable cause = Futures.cause(failure);
        if (isOfConnection(cause)) {
            logger.debug("the client at {} disconnected, or does not read its response", exchange.source(), cause);
            exchange.abort();
            return;
        }
        logger.atError()
                .setCause(cause)
                .addKeyValue("method", exchange.method())
                .addKeyValue("path", exchange.rawPath())
                .addKeyValue("source", exchange.source())
                .log("internal error while answering a request; please report this");
        if (exchange.outgoing().isCommitted()) {
            exchange.abort();
            return;
        }
        try {
            exchange.reset();
            exchange.refuse(new RequestException(
                    500,
                    "internal error; the log of this node has the details. It is unknown whether the request "
                            + "had an effect"));
        } catch (IOException e) {
            logger.debug("the client at {} disconnected", exchange.source(), e);
            exchange.abort();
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
