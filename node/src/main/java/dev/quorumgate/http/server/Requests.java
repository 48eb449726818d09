package dev.quorumgate.http.server;

import dev.quorumgate.config.NodeConfig;
import dev.quorumgate.gateway.audit.Actor;
import dev.quorumgate.gateway.request.Client;
import dev.quorumgate.gateway.request.RequestLine;
import dev.quorumgate.http.server.jetty.PeekingEndPoint;
import dev.quorumgate.state.rules.Grant;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.view.StateView;
import io.javalin.http.Context;
import io.javalin.http.Header;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.eclipse.jetty.server.Request;

/**
 * Accessors for a request as the client sent it. A Javalin {@link Context} exposes only the rewritten path and method
 * of the {@link NormalizedRequest}.
 */
public final class Requests {
    private static final String USER_NAMES_ATTRIBUTE = "quorumgate.user";

    private static final String OLD_PASSWORD_ATTRIBUTE = "quorumgate.oldPassword";

    private Requests() {}

    /** Returns the original Jetty request underlying the servlet API, whose body can be read without blocking. */
    public static Request originalRequest(Context ctx) {
        return NormalizedRequest.of(ctx).getWrapped();
    }

    public static String method(Context ctx) {
        return originalRequest(ctx).getMethod();
    }

    public static boolean isHead(Context ctx) {
        return method(ctx).equals("HEAD");
    }

    public static String rawPath(Context ctx) {
        return NormalizedRequest.of(ctx).rawPath();
    }

    /** Returns the decoded path without the route prefix. The request must have matched a route under the prefix. */
    public static RequestPath path(Context ctx) {
        return NormalizedRequest.of(ctx).path().orElseThrow();
    }

    /**
     * Returns the URL at which clients reach this node: the configured external URL, or else the URL that this client
     * used.
     */
    public static String baseUrl(Context ctx, NodeConfig.Web web) {
        return web.externalUrl()
                .orElseGet(() -> originalRequest(ctx).getHttpURI().getScheme() + "://"
                        + authority(ctx).orElse("localhost") + web.routePrefix());
    }

    /** Returns a header's value, or an empty string if the header is absent. */
    public static String header(Context ctx, String name) {
        return Objects.requireNonNullElse(ctx.header(name), "");
    }

    /**
     * Returns the server's host and port as sent by the client, in {@code Host} or in HTTP/2's {@code :authority}. For
     * HTTP/1.0 without a {@code Host} header, returns the address that the client connected to.
     */
    public static Optional<String> authority(Context ctx) {
        return Optional.ofNullable(ctx.header(Header.HOST))
                .or(() -> Optional.ofNullable(originalRequest(ctx).getHttpURI().getAuthority()));
    }

    /** Returns the client's address and port. */
    public static String remoteAddress(Context ctx) {
        Request request = originalRequest(ctx);
        return Request.getRemoteAddr(request) + ":" + Request.getRemotePort(request);
    }

    /** Records the client's authenticated user names, and whether its password is an old one. */
    public static void setIdentity(Context ctx, List<String> userNames, boolean hasOldPassword) {
        ctx.attribute(USER_NAMES_ATTRIBUTE, userNames);
        if (hasOldPassword) {
            ctx.attribute(OLD_PASSWORD_ATTRIBUTE, true);
        }
    }

    /**
     * Returns the proxy or basic auth user, or else the names in a verified client certificate. For an anonymous
     * client, the list is {@link Grant#UNAUTHENTICATED} if the node has passwords, and otherwise empty.
     */
    public static List<String> userNames(Context ctx) {
        List<String> names = ctx.attribute(USER_NAMES_ATTRIBUTE);
        return names == null ? List.of() : names;
    }

    /** Returns the client's permissions under the rules in the given state view. */
    public static Permissions permissions(Context ctx, StateView view) {
        return Permissions.of(view.rules().document(), userNames(ctx));
    }

    /**
     * Describes the client of a write request. The request continues on the connector's threads, which are usually
     * already awake.
     */
    public static Client clientOf(Context ctx) {
        Request request = originalRequest(ctx);
        Optional<QueuedRequest> ticket = PushQueueHandler.ticketOf(request);
        return new Client(
                false,
                userNames(ctx),
                ctx.attribute(OLD_PASSWORD_ATTRIBUTE) != null,
                Actor.of(userNames(ctx), remoteAddress(ctx)),
                new RequestLine(method(ctx), rawPath(ctx), Objects.requireNonNullElse(ctx.queryString(), "")),
                Client.hashIdempotencyKey(header(ctx, "Idempotency-Key")),
                () -> ticket.map(QueuedRequest::waitTimes).orElse(Client.WaitTimes.NONE),
                PeekingEndPoint.newDisconnectCheck(request),
                request.getConnectionMetaData().getConnector().getExecutor());
    }

    /**
     * Returns the server's thread pool, for continuations that write a response. The thread that completes a future
     * must not block on a slow client.
     */
    public static Executor threadPool(Context ctx) {
        return originalRequest(ctx).getComponents().getExecutor();
    }
}
