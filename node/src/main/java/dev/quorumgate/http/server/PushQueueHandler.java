package dev.quorumgate.http.server;

import io.javalin.http.Context;
import io.javalin.http.HandlerType;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.http.HttpVersion;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/**
 * A Jetty handler that delays write requests until the {@link PushQueue} admits them, and passes all other requests to
 * Javalin immediately. Expects a {@link NormalizedRequest}.
 */
public final class PushQueueHandler extends Handler.Wrapper {
    private static final String TICKET_ATTRIBUTE = QueuedRequest.class.getName();

    private final PushQueue queue;
    private final RequestBodies bodies;
    private final Function<Request, CompletableFuture<Boolean>> authenticator;

    /**
     * Creates the handler.
     *
     * @param authenticator authenticates a request before it enters Javalin, so that waiting for the password check
     *     also uses little memory
     */
    public PushQueueHandler(ServerLimits limits, Function<Request, CompletableFuture<Boolean>> authenticator) {
        this.queue = limits.pushes();
        this.bodies = limits.bodies();
        this.authenticator = authenticator;
    }

    @Override
    public boolean handle(Request request, Response response, Callback callback) throws Exception {
        if (!isWriteRequest(request)) {
            return super.handle(request, response, callback);
        }
        QueuedRequest ticket = queue.newTicket(
                bodies.memory().newReservation(),
                request.getConnectionMetaData().getConnector().getExecutor());
        ticket.declareBody(request.getLength(), request.getHeaders().contains(HttpHeader.CONTENT_ENCODING));
        // A queued request is not idle. Jetty would time it out, during shutdown after only half a second.
        request.addIdleTimeoutListener(timeout -> false);
        request.setAttribute(TICKET_ATTRIBUTE, ticket);
        ticket.enqueue(
                authenticator.apply(request),
                () -> reserveBodyMemory(request, ticket),
                () -> handleNow(request, response, Callback.from(ticket::close, callback)));
        return true;
    }

    /**
     * Reserves the initial memory for a request body. With HTTP/2, the first bytes of a paused body are buffered on the
     * heap rather than in the socket, so they are charged to the queue.
     */
    private CompletableFuture<Boolean> reserveBodyMemory(Request request, QueuedRequest ticket) {
        CompletableFuture<Boolean> reserved =
                bodies.reserveInitialMemory(request, ticket).thenApply(granted -> true);
        if (!reserved.isDone() && request.getConnectionMetaData().getHttpVersion() == HttpVersion.HTTP_2) {
            ticket.reserveBuffer(ServerLimits.STREAM_WINDOW_BYTES);
        }
        return reserved;
    }

    private static boolean isWriteRequest(Request request) {
        String path = request.getHttpURI().getPath();
        return switch (request.getMethod()) {
            case "PUT", "POST", "DELETE" -> !path.startsWith("/-/");
            case "GET" -> path.startsWith("/ping/");
            default -> false;
        };
    }

    private void handleNow(Request request, Response response, Callback callback) {
        try {
            if (!super.handle(request, response, callback)) {
                Response.writeError(request, response, callback, HttpStatus.NOT_FOUND_404);
            }
        } catch (Throwable failure) { // mirrors Jetty's treatment of a handler that throws
            Response.writeError(request, response, callback, failure);
        }
    }

    /**
     * Rejects a DELETE request that found the queue full. A push is instead rejected when its body is read, so that it
     * counts as a refused push.
     */
    public static void rejectDeleteIfQueueFull(Context ctx) {
        if (ctx.method().equals(HandlerType.DELETE)) {
            ticketOf(Requests.originalRequest(ctx)).ifPresent(QueuedRequest::throwIfRejected);
        }
    }

    /** Closes a request's queue ticket. Call this before sending the response, which the client may be slow to read. */
    public static void closeTicket(Context ctx) {
        ticketOf(Requests.originalRequest(ctx)).ifPresent(QueuedRequest::close);
    }

    /** Returns a request's queue ticket, or empty for a read request. */
    static Optional<QueuedRequest> ticketOf(Request request) {
        return Optional.ofNullable((QueuedRequest) request.getAttribute(TICKET_ATTRIBUTE));
    }
}
