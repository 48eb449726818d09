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

/** Passes a request that writes to Javalin when the {@link PushQueue} says so, and any other at once. It gets a {@link NormalizedRequest}. */
public final class PushQueueHandler extends Handler.Wrapper {
    private static final String TICKET = QueueTicket.class.getName();

    private final PushQueue queue;
    private final RequestBodies bodies;
    private final Function<Request, CompletableFuture<Boolean>> admission;

    /** @param admission checks the password of a request, so that the wait for that is cheap as well */
    public PushQueueHandler(ServerLimits limits, Function<Request, CompletableFuture<Boolean>> admission) {
        this.queue = limits.pushes();
        this.bodies = limits.bodies();
        this.admission = admission;
    }

    @Override
    public boolean handle(Request request, Response response, Callback callback) throws Exception {
        if (!writes(request)) {
            return super.handle(request, response, callback);
        }
        QueueTicket ticket = queue.newTicket(
                bodies.memory().newReservation(),
                request.getConnectionMetaData().getConnector().getExecutor());
        ticket.announce(request.getLength(), request.getHeaders().contains(HttpHeader.CONTENT_ENCODING));
        // A request that waits is not idle. Jetty would fail it, and after half a second if the node is stopping.
        request.addIdleTimeoutListener(timeout -> false);
        request.setAttribute(TICKET, ticket);
        ticket.enqueue(
                admission.apply(request),
                () -> makeRoom(request, ticket),
                () -> handleNow(request, response, Callback.from(ticket::close, callback)));
        return true;
    }

    /** With HTTP/2, the start of a paused body is on the heap, and not in the socket. */
    private CompletableFuture<Boolean> makeRoom(Request request, QueueTicket ticket) {
        CompletableFuture<Boolean> room = bodies.makeRoom(request, ticket).thenApply(granted -> true);
        if (!room.isDone() && request.getConnectionMetaData().getHttpVersion() == HttpVersion.HTTP_2) {
            ticket.buffer(ServerLimits.STREAM_WINDOW_BYTES);
        }
        return room;
    }

    private static boolean writes(Request request) {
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
        } catch (Throwable failure) { // as Jetty treats a handler that throws
            Response.writeError(request, response, callback, failure);
        }
    }

    /** Refuses a deletion that found the queue full. A push is refused when its body is read, so that it counts as a refused push. */
    public static void refuseDeletionWithoutTurn(Context ctx) {
        if (ctx.method().equals(HandlerType.DELETE)) {
            ticketOf(Requests.sent(ctx)).ifPresent(QueueTicket::requireTurn);
        }
    }

    /** Closes the ticket of a request before its response is sent, because the client may be slow to read that. */
    public static void closeTicket(Context ctx) {
        ticketOf(Requests.sent(ctx)).ifPresent(QueueTicket::close);
    }

    /** Returns the ticket of a request; empty for one that only reads. */
    static Optional<QueueTicket> ticketOf(Request request) {
        return Optional.ofNullable((QueueTicket) request.getAttribute(TICKET));
    }
}
