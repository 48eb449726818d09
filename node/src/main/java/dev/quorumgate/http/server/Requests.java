package dev.quorumgate.http.server;

import dev.quorumgate.config.NodeConfig;
import dev.quorumgate.gateway.audit.Actor;
import dev.quorumgate.gateway.request.Client;
import dev.quorumgate.gateway.request.RequestLine;
import dev.quorumgate.http.server.jetty.PeekingEndPoint;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.view.StateView;
import io.javalin.http.Context;
import io.javalin.http.Header;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.eclipse.jetty.server.Request;

/** Reads a request as its client sent it. The path and the method of a {@link Context} are those of the {@link NormalizedRequest}. */
public final class Requests {
    private static final String USER_NAMES = "quorumgate.user";

    private Requests() {}

    /** The request below the servlet API, whose body can be read without a thread that waits. */
    public static Request sent(Context ctx) {
        return NormalizedRequest.of(ctx).getWrapped();
    }

    public static String method(Context ctx) {
        return sent(ctx).getMethod();
    }

    public static boolean isHead(Context ctx) {
        return method(ctx).equals("HEAD");
    }

    public static String rawPath(Context ctx) {
        return NormalizedRequest.of(ctx).rawPath();
    }

    /** The decoded path without the route prefix, for a request that has matched a route below it. */
    public static RequestPath path(Context ctx) {
        return NormalizedRequest.of(ctx).path().orElseThrow();
    }

    /** The URL at which clients reach this node: the external URL, or else the one that this client has used. */
    public static String baseUrl(Context ctx, NodeConfig.Web web) {
        return web.externalUrl()
                .orElseGet(() -> sent(ctx).getHttpURI().getScheme() + "://"
                        + authority(ctx).orElse("localhost") + web.routePrefix());
    }

    /** The value of a header; empty if there is none. */
    public static String header(Context ctx, String name) {
        return Objects.requireNonNullElse(ctx.header(name), "");
    }

    /**
     * Host and port of the server as the client sent them. HTTP/2 sends them outside of the headers. For HTTP/1.0 without a {@code Host}
     * header, it is the address that the client has connected to.
     */
    public static Optional<String> authority(Context ctx) {
        return Optional.ofNullable(ctx.header(Header.HOST))
                .or(() -> Optional.ofNullable(sent(ctx).getHttpURI().getAuthority()));
    }

    /** Address and port of the client. */
    public static String source(Context ctx) {
        Request request = sent(ctx);
        return Request.getRemoteAddr(request) + ":" + Request.getRemotePort(request);
    }

    /** Records who the client has proved to be. */
    public static void authenticate(Context ctx, List<String> userNames) {
        ctx.attribute(USER_NAMES, userNames);
    }

    /** The user of the password, or else the names in a verified client certificate; empty for an anonymous client. */
    public static List<String> userNames(Context ctx) {
        List<String> names = ctx.attribute(USER_NAMES);
        return names == null ? List.of() : names;
    }

    /** The rights of the client under the rules of a view. */
    public static Permissions permissions(Context ctx, StateView view) {
        return Permissions.of(view.rules().document(), userNames(ctx));
    }

    /** The client of a write. Its request continues on the threads that read requests, which are usually awake already. */
    public static Client client(Context ctx) {
        Request request = sent(ctx);
        Optional<QueueTicket> ticket = PushQueueHandler.ticketOf(request);
        return new Client(
                false,
                userNames(ctx),
                Actor.of(userNames(ctx), source(ctx)),
                new RequestLine(method(ctx), rawPath(ctx), Objects.requireNonNullElse(ctx.queryString(), "")),
                Client.hashOfKey(header(ctx, "Idempotency-Key")),
                () -> ticket.map(QueueTicket::waited).orElse(Client.Waited.NONE),
                PeekingEndPoint.hasClientGone(request),
                request.getConnectionMetaData().getConnector().getExecutor());
    }

    /** Runs what follows a future: the thread that completes it must not write to a slow client. */
    public static Executor pool(Context ctx) {
        return sent(ctx).getComponents().getExecutor();
    }
}
