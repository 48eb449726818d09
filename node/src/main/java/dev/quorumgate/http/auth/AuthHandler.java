package dev.quorumgate.http.auth;

import dev.quorumgate.config.AddressRange;
import dev.quorumgate.config.NodeConfig;
import dev.quorumgate.gateway.request.AccessControl;
import dev.quorumgate.gateway.request.RefusalReason;
import dev.quorumgate.gateway.request.RequestException;
import dev.quorumgate.http.push.UnauthorizedPushes;
import dev.quorumgate.http.server.ErrorResponses;
import dev.quorumgate.http.server.RequestBodies;
import dev.quorumgate.http.server.Requests;
import io.javalin.http.Context;
import io.javalin.http.Handler;
import io.javalin.http.HandlerType;
import io.javalin.http.Header;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Request;

/**
 * Authenticates requests with the {@link RequestAuthenticator}, and sets the configured response headers. Runs before
 * every request, even if no route matches.
 */
public final class AuthHandler implements Handler {
    private static final String PROXY_USER_HEADER = "X-Forwarded-User";
    private static final String EARLY_DECISION_ATTRIBUTE = EarlyDecision.class.getName();

    private final RequestAuthenticator authenticator;
    private final Set<String> healthPaths;
    private final boolean isHealthPublic;
    private final RequestBodies bodies;
    private final UnauthorizedPushes unauthorizedPushes;

    private record EarlyDecision(Request request, CompletableFuture<RequestAuthenticator.Decision> decision) {}

    public AuthHandler(
            RequestAuthenticator authenticator,
            NodeConfig.Web web,
            RequestBodies bodies,
            UnauthorizedPushes unauthorizedPushes) {
        this.unauthorizedPushes = unauthorizedPushes;
        this.authenticator = authenticator;
        this.bodies = bodies;
        this.healthPaths = Set.of(
                web.routePrefix() + "/-/healthy", web.routePrefix() + "/-/ready", web.routePrefix() + "/-/leader");
        this.isHealthPublic = web.publicHealth();
    }

    /**
     * Authenticates a write request before it reaches Javalin, and returns whether it is admitted. {@link #handle}
     * later applies the same decision.
     */
    public CompletableFuture<Boolean> authenticateBeforeRouting(Request request) {
        CompletableFuture<RequestAuthenticator.Decision> decision = authenticate(request, /* isWrite= */ true);
        request.setAttribute(EARLY_DECISION_ATTRIBUTE, new EarlyDecision(request, decision));
        if (BasicCredentials.hasScheme(request.getHeaders().get(HttpHeader.AUTHORIZATION))) {
            unauthorizedPushes.recordLogin(request);
        }
        return decision.thenApply(result -> result.denial().isEmpty());
    }

    private CompletableFuture<RequestAuthenticator.Decision> authenticate(Request request, boolean isWrite) {
        return authenticator.authenticate(
                findProxyUsers(request),
                request.getHeaders().get(HttpHeader.AUTHORIZATION),
                () -> Request.getRemoteAddr(request),
                () -> clientCertificate(request),
                isWrite);
    }

    /**
     * Returns the values of the user header, or none unless the connection itself comes from an authenticating proxy.
     */
    private List<String> findProxyUsers(Request request) {
        List<AddressRange> proxies = authenticator.config().authProxies();
        // The request's own address may be from X-Forwarded-For.
        return !proxies.isEmpty()
                        && request.getConnectionMetaData()
                                        .getConnection()
                                        .getEndPoint()
                                        .getRemoteSocketAddress()
                                instanceof InetSocketAddress peer
                        && proxies.stream().anyMatch(range -> range.contains(peer.getAddress()))
                ? request.getHeaders().getValuesList(PROXY_USER_HEADER).stream()
                        .map(AuthHandler::decodeUtf8)
                        .toList()
                : List.of();
    }

    /** Jetty reads a header as ISO 8859-1, but proxies and rules files use UTF-8. */
    private static String decodeUtf8(String header) {
        return new String(header.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
    }

    @Override
    public void handle(Context ctx) {
        if (isPublicHealthCheck(ctx)) {
            authenticator.config().headers().forEach(ctx::header);
            return;
        }
        Request request = Requests.originalRequest(ctx);
        CompletableFuture<RequestAuthenticator.Decision> decision =
                request.getAttribute(EARLY_DECISION_ATTRIBUTE) instanceof EarlyDecision early
                        ? early.decision
                        : authenticate(request, /* isWrite= */ false);
        if (decision.isDone()) {
            applyDecision(decision.join(), ctx);
        } else {
            // Continue on the request pool, because the authenticator's threads must not run the route.
            ctx.future(() -> decision.thenAcceptAsync(result -> applyDecision(result, ctx), Requests.threadPool(ctx)));
        }
    }

    /**
     * Returns whether the request is a health check that needs no authentication. The raw path must match exactly;
     * other encodings of the same route are not exempt. A locked node always responds to health checks, because a
     * failed liveness probe would restart it with a file that prevents startup.
     */
    private boolean isPublicHealthCheck(Context ctx) {
        return (isHealthPublic || authenticator.config().isLocked())
                && healthPaths.contains(Requests.rawPath(ctx))
                && ctx.method().equals(HandlerType.GET);
    }

    private void applyDecision(RequestAuthenticator.Decision decision, Context ctx) {
        RequestAuthenticator.Denial denial = decision.denial().orElse(null);
        if (denial != RequestAuthenticator.Denial.RATE_LIMIT) {
            authenticator.config().headers().forEach(ctx::header);
        }
        if (denial == null) {
            Requests.setIdentity(ctx, decision.userNames(), decision.hasOldPassword());
        } else {
            reject(ctx, denial);
        }
    }

    /**
     * Sends a handler's rejection. A client that has skipped its password gets 401 instead of 403, because it may send
     * the password only after a challenge.
     */
    public void sendRejection(RequestException refusal, Context ctx) {
        RequestException sent = AccessControl.challengeIfUnauthenticated(refusal, Requests.userNames(ctx));
        if (sent.reason() == RefusalReason.UNAUTHORIZED) {
            ctx.header(Header.WWW_AUTHENTICATE, "Basic");
            recordIfPush(ctx, RequestAuthenticator.Denial.NO_PASSWORD);
        }
        ErrorResponses.send(sent, ctx);
    }

    /** Returns the certificate that the client presented, whether or not it was verified. */
    static Optional<X509Certificate> clientCertificate(Request request) {
        EndPoint.SslSessionData tls =
                request.getConnectionMetaData().getConnection().getEndPoint().getSslSessionData();
        X509Certificate[] chain = tls == null ? null : tls.peerCertificates();
        return chain == null || chain.length == 0 ? Optional.empty() : Optional.of(chain[0]);
    }

    /**
     * Sends the error response and skips all remaining handlers, so the request is not counted in its route's metrics.
     */
    private void reject(Context ctx, RequestAuthenticator.Denial denial) {
        if (denial.status() == HttpStatus.UNAUTHORIZED_401) {
            ctx.header(Header.WWW_AUTHENTICATE, "Basic");
            recordIfPush(ctx, denial);
        } else if (denial.status() == HttpStatus.SERVICE_UNAVAILABLE_503) {
            ctx.header(Header.RETRY_AFTER, "1");
        }
        ctx.skipRemainingHandlers();
        ErrorResponses.sendPlain(ctx, denial.status(), denial.message());
        bodies.discardIfRejected(ctx);
    }

    private void recordIfPush(Context ctx, RequestAuthenticator.Denial denial) {
        // Every push is authenticated before routing.
        if (Requests.originalRequest(ctx).getAttribute(EARLY_DECISION_ATTRIBUTE) instanceof EarlyDecision early) {
            String reason = denial.listedReason().orElseThrow();
            if (denial == RequestAuthenticator.Denial.WRONG_PASSWORD) {
                unauthorizedPushes.recordWrongPassword(early.request, ctx, reason);
            } else {
                unauthorizedPushes.recordChallenge(early.request, ctx, reason);
            }
        }
    }
}
