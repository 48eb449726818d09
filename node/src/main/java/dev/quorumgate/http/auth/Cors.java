package dev.quorumgate.http.auth;

import dev.quorumgate.config.AllowedOrigins;
import dev.quorumgate.gateway.request.RefusalReason;
import dev.quorumgate.gateway.request.RequestException;
import dev.quorumgate.http.server.PlainResponse;
import dev.quorumgate.http.server.Requests;
import dev.quorumgate.http.webconfig.WebConfigFile;
import dev.quorumgate.state.rules.Grant;
import io.javalin.config.RouterConfig;
import io.javalin.event.HandlerMetaInfo;
import io.javalin.http.Context;
import io.javalin.http.Header;
import io.javalin.router.matcher.PathParser;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Allows web pages from the origins in {@code --web.cors.origin} to use the routes that have the
 * {@link RouteGuard#CORS} guard. Does nothing without that flag.
 *
 * <p>A browser can attach a saved password or a client certificate to a request from any page. Only an origin that the
 * flag {@link AllowedOrigins#isExplicitlyAllowed lists explicitly} may use these credentials, because a wildcard may
 * match sites that the operator has never seen.
 */
public final class Cors {
    private static final String REQUEST_HEADERS = "Authorization, Content-Encoding, Content-Type, Idempotency-Key";
    private static final String RESPONSE_HEADERS = "Quorumgate-Hint, Retry-After";

    /**
     * How long browsers may cache a preflight response; this is Chromium's maximum. Each push is checked again, so a
     * cached preflight does not keep a removed origin allowed.
     */
    private static final String PREFLIGHT_MAX_AGE_SECONDS = "7200";

    /**
     * Matches an {@code Origin} header as browsers send it. Other values are neither allowed nor echoed in a response.
     */
    private static final Pattern ORIGIN = Pattern.compile("null|[a-z][a-z0-9+.-]{0,63}://[\\w.:\\[\\]-]{1,300}");

    /** Content types that a page can send only after a preflight. */
    private static final Pattern PREFLIGHTED_TYPE = Pattern.compile(
            "application/(octet-stream|json|openmetrics-text|x-protobuf|vnd\\.google\\.protobuf) *(;[^,]*)?");

    private record Route(String method, PathParser path) {}

    private final Optional<AllowedOrigins> origins;
    private final RouterConfig router;
    private final Supplier<WebConfigFile.State> webConfig;

    /**
     * The CORS-enabled routes. They are matched here, because Javalin resolves a route only after authentication, and
     * never for a preflight.
     */
    private final List<Route> routes = new ArrayList<>();

    public Cors(Optional<AllowedOrigins> origins, RouterConfig router, Supplier<WebConfigFile.State> webConfig) {
        this.origins = origins;
        this.router = router;
        this.webConfig = webConfig;
    }

    /** Records a route if it has the CORS guard. All routes are added before the server starts. */
    public void onRouteAdded(HandlerMetaInfo route) {
        if (isEnabled() && route.getRoles().contains(RouteGuard.CORS)) {
            routes.add(new Route(route.getHttpMethod().name(), new PathParser(route.getPath(), router)));
        }
    }

    boolean isEnabled() {
        return origins.isPresent();
    }

    /**
     * Responds if the request is the CORS preflight for a push. Preflights bypass authentication, because browsers send
     * no credentials with them. They also bypass the rate limit, because a page cannot see a preflight's status, but
     * can see a 429 for the push itself.
     */
    public void handlePreflight(Context ctx) {
        if (!isEnabled() || !Requests.method(ctx).equals("OPTIONS") || ctx.header(Header.ORIGIN) == null) {
            return;
        }
        String method = Requests.header(ctx, Header.ACCESS_CONTROL_REQUEST_METHOD);
        if (!hasRoute(method, ctx)) {
            return;
        }
        ctx.skipRemainingHandlers();
        webConfig.get().config().headers().forEach(ctx::header);
        if (addOriginHeaders(ctx)) {
            ctx.header(Header.ACCESS_CONTROL_ALLOW_METHODS, method);
            ctx.header(Header.ACCESS_CONTROL_ALLOW_HEADERS, REQUEST_HEADERS);
            ctx.header(Header.ACCESS_CONTROL_MAX_AGE, PREFLIGHT_MAX_AGE_SECONDS);
            PlainResponse.sendEmpty(ctx, 200);
        } else {
            PlainResponse.sendError(ctx, 403, formatOriginError(ctx));
        }
    }

    /**
     * Adds the CORS headers that let a page read the response to its push. Runs before all checks, so that the page can
     * also read error responses.
     */
    public void addHeaders(Context ctx) {
        if (isEnabled() && hasRoute(Requests.method(ctx), ctx) && addOriginHeaders(ctx)) {
            ctx.header(Header.ACCESS_CONTROL_EXPOSE_HEADERS, RESPONSE_HEADERS);
        }
    }

    /**
     * Rejects a cross-origin push if its origin is not allowed, or may not use the browser's credentials. Browsers send
     * a simple POST without a preflight. If the node stored that push for a disallowed origin, the page would see a
     * failure, and a retry would count twice.
     */
    void checkCrossOriginPush(Context ctx) {
        String origin = findAllowedOrigin(ctx)
                .orElseThrow(() -> new RequestException(RefusalReason.FORBIDDEN, formatOriginError(ctx)));
        if (origins.orElseThrow().isExplicitlyAllowed(origin)) {
            return;
        }
        String messagePrefix = "--web.cors.origin does not list the origin " + origin
                + " explicitly, so pages from that origin cannot use ";
        // A page cannot supply its own certificate, and browsers differ in when they omit the user's certificate.
        if (AuthHandler.clientCertificate(Requests.originalRequest(ctx)).isPresent()) {
            throw new RequestException(RefusalReason.FORBIDDEN, messagePrefix + "the browser's client certificate");
        }
        if (Grant.isIdentified(Requests.userNames(ctx)) && !requiresPreflight(ctx)) {
            throw new RequestException(
                    RefusalReason.FORBIDDEN,
                    messagePrefix
                            + "a password that the browser may have remembered. A page that sets Authorization itself"
                            + " must use PUT, or POST with Content-Type: application/octet-stream");
        }
    }

    /**
     * Returns whether a browser must have sent a preflight for this request. After a preflight that disallows
     * credentials, a password can only come from the page itself. {@code Idempotency-Key} does not prove a preflight,
     * because load balancers add that header.
     */
    private static boolean requiresPreflight(Context ctx) {
        String type = Requests.header(ctx, Header.CONTENT_TYPE).toLowerCase(Locale.ROOT);
        return Requests.method(ctx).equals("PUT")
                || PREFLIGHTED_TYPE.matcher(type).matches();
    }

    private boolean hasRoute(String method, Context ctx) {
        return routes.stream().anyMatch(route -> route.method.equals(method) && route.path.matches(ctx.path()));
    }

    /** Adds the CORS response headers for the request's origin, and returns whether the origin is allowed. */
    private boolean addOriginHeaders(Context ctx) {
        ctx.header(Header.VARY, Header.ORIGIN);
        Optional<String> origin = findAllowedOrigin(ctx);
        origin.ifPresent(allowed -> ctx.header(Header.ACCESS_CONTROL_ALLOW_ORIGIN, allowed));
        // The Beacon API always includes credentials. Allowing them is harmless if the node has no authentication.
        boolean isAuthDisabled = !webConfig.get().config().authenticatesClients();
        if (origin.filter(allowed -> isAuthDisabled || origins.orElseThrow().isExplicitlyAllowed(allowed))
                .isPresent()) {
            ctx.header(Header.ACCESS_CONTROL_ALLOW_CREDENTIALS, "true");
        }
        return origin.isPresent();
    }

    private Optional<String> findAllowedOrigin(Context ctx) {
        return parseOrigin(ctx).filter(origins.orElseThrow()::allows);
    }

    private static Optional<String> parseOrigin(Context ctx) {
        return Optional.ofNullable(ctx.header(Header.ORIGIN)).filter(ORIGIN.asMatchPredicate());
    }

    private static String formatOriginError(Context ctx) {
        return parseOrigin(ctx)
                .map(origin -> "not stored: --web.cors.origin does not allow pushes from the origin " + origin)
                .orElse("not stored: the push comes from a page on another site, and has no valid Origin header");
    }
}
