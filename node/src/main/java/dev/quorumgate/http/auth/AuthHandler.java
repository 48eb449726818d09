package dev.quorumgate.http.auth;

import dev.quorumgate.common.tls.CertificateNames;
import dev.quorumgate.config.NodeConfig;
import dev.quorumgate.gateway.telemetry.NodeMetrics;
import dev.quorumgate.http.server.Answer;
import dev.quorumgate.http.server.RequestBodies;
import dev.quorumgate.http.server.Requests;
import dev.quorumgate.http.webconfig.WebConfig;
import dev.quorumgate.http.webconfig.WebConfigFile;
import io.javalin.http.Context;
import io.javalin.http.Handler;
import io.javalin.http.HandlerType;
import io.javalin.http.Header;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Request;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs before every request, also one without a route: checks that the web configuration is valid, then the rate limit, sets the configured
 * headers, and checks the password.
 *
 * <p>Source: {@code docs/pushgateway.md}, "Web configuration file". Texts and order are those of the Pushgateway.
 */
public final class AuthHandler implements Handler, AutoCloseable {
    private static final Logger logger = LoggerFactory.getLogger(AuthHandler.class);

    private final Supplier<WebConfigFile.State> state;
    private final Passwords passwords = new Passwords();
    private final Optional<RateLimiter> rateLimiter;
    private final Set<String> publicPaths;
    private final RequestBodies bodies;
    private final FailedLogins failures;

    /** @param state the current web configuration; the rate limit stays as it is at the start */
    public AuthHandler(
            Supplier<WebConfigFile.State> state, NodeConfig.Web web, RequestBodies bodies, NodeMetrics metrics) {
        this.bodies = bodies;
        this.failures = new FailedLogins(metrics);
        this.state = state;
        this.rateLimiter = state.get()
                .config()
                .rateLimit()
                .map(limit -> new RateLimiter(limit.interval(), limit.burst(), System::nanoTime));
        this.publicPaths = web.publicHealth()
                ? Set.of(
                        web.routePrefix() + "/-/healthy",
                        web.routePrefix() + "/-/ready",
                        web.routePrefix() + "/-/leader")
                : Set.of();
    }

    @Override
    public void handle(Context ctx) {
        WebConfigFile.State now = state.get();
        if (isPublic(ctx)) {
            now.config().headers().forEach(ctx::header);
        } else if (now.isBroken()) {
            refuse(ctx, 500, "Internal Server Error");
        } else if (rateLimiter.isPresent() && !rateLimiter.get().tryTake()) {
            refuse(ctx, 429, "Too Many Requests");
        } else {
            now.config().headers().forEach(ctx::header);
            authenticate(ctx, now.config());
        }
    }

    /** Only in this spelling: other paths that decode to the same route need a password. */
    private boolean isPublic(Context ctx) {
        return publicPaths.contains(Requests.rawPath(ctx)) && ctx.method().equals(HandlerType.GET);
    }

    private void authenticate(Context ctx, WebConfig config) {
        if (config.passwords().isEmpty()) {
            if (config.verifiesClients()) {
                Requests.authenticate(ctx, certificateNames(ctx));
            }
            return;
        }
        Optional<BasicCredentials> credentials = BasicCredentials.of(ctx.header(Header.AUTHORIZATION));
        if (credentials.isEmpty()) {
            unauthorized(ctx);
            return;
        }
        String user = credentials.get().user();
        CompletableFuture<Passwords.Verdict> verdict =
                check(config, credentials.get(), Request.getRemoteAddr(Requests.sent(ctx)));
        if (verdict.isDone()) {
            decide(ctx, user, verdict.join());
        } else {
            // On a thread of the pool: the threads that check passwords must not go on to the route.
            ctx.future(() -> verdict.thenAcceptAsync(known -> decide(ctx, user, known), Requests.pool(ctx)));
        }
    }

    private CompletableFuture<Passwords.Verdict> check(WebConfig config, BasicCredentials credentials, String address) {
        return passwords.check(config.passwords(), credentials, address).thenApply(verdict -> {
            if (verdict != Passwords.Verdict.RIGHT) {
                failures.add(Optional.of(credentials.user()).filter(config.passwords()::containsKey), address);
            }
            return verdict;
        });
    }

    private void decide(Context ctx, String user, Passwords.Verdict verdict) {
        switch (verdict) {
            case RIGHT -> Requests.authenticate(ctx, List.of(user));
            case WRONG -> unauthorized(ctx);
            case TOO_MANY -> {
                ctx.header(Header.RETRY_AFTER, "1");
                refuse(ctx, 503, "too many passwords are being checked; try again soon");
            }
        }
    }

    private static List<String> certificateNames(Context ctx) {
        return clientCertificate(ctx)
                .map(certificate -> List.copyOf(CertificateNames.of(certificate)))
                .orElse(List.of());
    }

    /** The certificate that the client has presented, whether it was verified or not. */
    static Optional<X509Certificate> clientCertificate(Context ctx) {
        Request request = Requests.sent(ctx);
        EndPoint.SslSessionData tls =
                request.getConnectionMetaData().getConnection().getEndPoint().getSslSessionData();
        X509Certificate[] chain = tls == null ? null : tls.peerCertificates();
        return chain == null || chain.length == 0 ? Optional.empty() : Optional.of(chain[0]);
    }

    private void unauthorized(Context ctx) {
        logger.debug("no password, or a wrong one, from {}", Request.getRemoteAddr(Requests.sent(ctx)));
        ctx.header(Header.WWW_AUTHENTICATE, "Basic");
        refuse(ctx, 401, "Unauthorized");
    }

    /** The request reaches no other handler, so it is not counted for its route either. */
    private void refuse(Context ctx, int status, String text) {
        ctx.skipRemainingHandlers();
        Answer.error(ctx, status, text);
        bodies.discardIfRefused(ctx);
    }

    @Override
    public void close() {
        passwords.close();
    }
}
