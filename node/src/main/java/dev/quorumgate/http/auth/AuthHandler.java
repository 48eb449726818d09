package dev.quorumgate.http.auth;

import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.common.tls.CertificateNames;
import dev.quorumgate.config.NodeConfig;
import dev.quorumgate.http.server.Exchange;
import dev.quorumgate.http.server.PlainErrors;
import dev.quorumgate.http.server.RequestBodies;
import dev.quorumgate.http.server.Route;
import dev.quorumgate.http.server.Router;
import dev.quorumgate.http.webconfig.WebConfig;
import dev.quorumgate.http.webconfig.WebConfigFile;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which requests reach the router: checks that the web configuration is valid, then the rate limit, sets the configured headers,
 * and checks the password.
 *
 * <p>Source: {@code docs/pushgateway.md}, "Web configuration file". Texts and order are those of the Pushgateway.
 */
public final class AuthHandler extends Handler.Wrapper {
    private static final Logger logger = LoggerFactory.getLogger(AuthHandler.class);

    private final Supplier<WebConfigFile.State> state;
    private final Passwords passwords = new Passwords();
    private final Optional<RateLimiter> rateLimiter;
    private final Set<String> publicPaths;
    private final RequestBodies bodies;
    private final FailedLogins failures;

    /** @param state the current web configuration; the rate limit stays as it is at the start */
    public AuthHandler(Supplier<WebConfigFile.State> state, NodeConfig.Web web, Router router) {
        this.bodies = router.bodies();
        this.failures = new FailedLogins(router.metrics());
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
    public boolean handle(Request request, Response response, Callback callback) throws Exception {
        WebConfigFile.State now = state.get();
        if (isPublic(request)) {
            setHeaders(response, now.config());
            return super.handle(request, response, callback);
        }
        if (now.isBroken()) {
            return refused(request, response, callback, 500, "Internal Server Error");
        }
        if (rateLimiter.isPresent() && !rateLimiter.get().tryTake()) {
            return refused(request, response, callback, 429, "Too Many Requests");
        }
        setHeaders(response, now.config());
        if (now.config().passwords().isEmpty()) {
            if (now.config().verifiesClients()) {
                request.setAttribute(Exchange.USER_NAMES, certificateNames(request));
            }
            return super.handle(request, response, callback);
        }
        Optional<BasicCredentials> credentials =
                BasicCredentials.of(request.getHeaders().get(HttpHeader.AUTHORIZATION));
        if (credentials.isEmpty()) {
            return unauthorized(request, response, callback);
        }
        return decided(login(request, now.config(), credentials.get()), request, response, callback);
    }

    private CompletableFuture<Passwords.Verdict> login(
            Request request, WebConfig config, BasicCredentials credentials) {
        String address = Request.getRemoteAddr(request);
        return passwords.check(config.passwords(), credentials, address).thenApply(verdict -> {
            if (verdict == Passwords.Verdict.RIGHT) {
                request.setAttribute(Exchange.USER_NAMES, new String[] {credentials.user()});
            } else {
                failures.add(Optional.of(credentials.user()).filter(config.passwords()::containsKey), address);
            }
            return verdict;
        });
    }

    private static String[] certificateNames(Request request) {
        EndPoint.SslSessionData tls =
                request.getConnectionMetaData().getConnection().getEndPoint().getSslSessionData();
        X509Certificate[] chain = tls == null ? null : tls.peerCertificates();
        return chain == null || chain.length == 0
                ? new String[0]
                : CertificateNames.of(chain[0]).toArray(String[]::new);
    }

    @Override
    protected void doStop() throws Exception {
        super.doStop();
        passwords.close();
    }

    /** Only in this spelling: other paths that decode to the same route need a password. */
    private boolean isPublic(Request request) {
        return publicPaths.contains(request.getHttpURI().getPath())
                && (request.getMethod().equals("GET") || request.getMethod().equals("HEAD"));
    }

    private boolean decided(
            CompletableFuture<Passwords.Verdict> verdict, Request request, Response response, Callback callback)
            throws Exception {
        if (verdict.isDone()) {
            return decided(verdict.join(), request, response, callback);
        }
        // On a thread of the pool: the threads that check passwords must not wait for a slow client.
        Futures.whenDone(
                verdict.thenAcceptAsync(
                        known -> decidedLater(known, request, response, callback),
                        request.getComponents().getExecutor()),
                (done, failure) -> {
                    if (failure != null) {
                        callback.failed(failure);
                    }
                });
        return true;
    }

    private void decidedLater(Passwords.Verdict verdict, Request request, Response response, Callback callback) {
        try {
            decided(verdict, request, response, callback);
        } catch (Exception e) { // which is all that the web server declares
            callback.failed(e);
        }
    }

    private boolean decided(Passwords.Verdict verdict, Request request, Response response, Callback callback)
            throws Exception {
        return switch (verdict) {
            case RIGHT -> super.handle(request, response, callback);
            case WRONG -> unauthorized(request, response, callback);
            case TOO_MANY -> {
                response.getHeaders().put(HttpHeader.RETRY_AFTER, "1");
                yield refused(request, response, callback, 503, "too many passwords are being checked; try again soon");
            }
        };
    }

    private boolean unauthorized(Request request, Response response, Callback callback) {
        logger.debug("no password, or a wrong one, from {}", Request.getRemoteAddr(request));
        response.getHeaders().put(HttpHeader.WWW_AUTHENTICATE, "Basic");
        return refused(request, response, callback, 401, "Unauthorized");
    }

    private boolean refused(Request request, Response response, Callback callback, int status, String text) {
        response.setStatus(status);
        PlainErrors.send(
                response,
                text,
                Callback.from(
                        () -> callback.completeWith(bodies.discard(request, () -> Route.DONE)), callback::failed));
        return true;
    }

    private static void setHeaders(Response response, WebConfig config) {
        config.headers().forEach((name, value) -> response.getHeaders().put(name, value));
    }
}
