package dev.quorumgate.http.auth;

import dev.quorumgate.config.NodeConfig;
import dev.quorumgate.gateway.request.RefusalReason;
import dev.quorumgate.gateway.request.RequestException;
import dev.quorumgate.http.server.Requests;
import io.javalin.http.Context;
import io.javalin.http.HandlerType;
import io.javalin.http.Header;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Rejects cross-site requests (CSRF), to which a browser attaches the user's password. Browsers send a preflight before
 * a cross-site DELETE or PUT, which this node allows only for pushes (see {@link Cors}), but they send a POST without a
 * preflight. Non-browser clients are unaffected, because they do not send the checked headers.
 *
 * <p>The check is based on {@code Sec-Fetch-Site}, falling back to {@code Origin}. Protection against DNS rebinding
 * requires authentication. See {@code docs/reference/security.md#pushes-from-web-pages}.
 */
public final class CsrfCheck {
    private static final String SEC_FETCH_SITE = "Sec-Fetch-Site";
    private static final Set<String> TRUSTED_FETCH_SITES = Set.of("same-origin", "none");

    private final Optional<String> externalAuthority;

    public CsrfCheck(NodeConfig.Web web) {
        this.externalAuthority = web.externalUrl().flatMap(CsrfCheck::parseUrlAuthority);
    }

    void rejectIfCrossSite(Context ctx) {
        if (ctx.method().equals(HandlerType.GET) && ctx.header(SEC_FETCH_SITE) == null && isBrowser(ctx)) {
            throw new RequestException(
                    RefusalReason.FORBIDDEN,
                    "over plain HTTP, browsers do not report which site triggered a request, so this request is not allowed to change data; use curl, or POST");
        }
        // A proxy may rewrite the host name, so rely on Origin alone only for requests that no preflight protects.
        boolean shouldCheck =
                ctx.header(SEC_FETCH_SITE) != null || Requests.method(ctx).equals("POST");
        if (shouldCheck && isCrossOrigin(ctx)) {
            throw new RequestException(
                    RefusalReason.FORBIDDEN,
                    "the request comes from a page on another site. If the node is behind a proxy that changes the host name, start it with --web.external-url=https://HOST/PATH");
        }
    }

    /**
     * Returns whether the request appears to come from a browser. This matters because an image on any page triggers a
     * GET without an {@code Origin}. Browsers always send {@code Accept-Language}, while other clients omit it or send
     * {@code *}. A script can also set {@code *}, but the browser's {@code User-Agent} remains.
     */
    private static boolean isBrowser(Context ctx) {
        String languages = ctx.header(Header.ACCEPT_LANGUAGE);
        return languages != null
                && (!languages.equals("*")
                        || Requests.header(ctx, Header.USER_AGENT).startsWith("Mozilla/"));
    }

    boolean isCrossOrigin(Context ctx) {
        String site = ctx.header(SEC_FETCH_SITE);
        if (site != null) {
            return !TRUSTED_FETCH_SITES.contains(site);
        }
        // Browsers do not send Sec-Fetch-Site over plain HTTP.
        String origin = ctx.header("Origin");
        return origin != null && !isSameOrigin(origin, ctx);
    }

    private boolean isSameOrigin(String origin, Context ctx) {
        Optional<String> authority = parseUrlAuthority(origin);
        return authority.isPresent()
                && Stream.of(
                                Requests.authority(ctx),
                                Optional.ofNullable(ctx.header("X-Forwarded-Host")),
                                externalAuthority)
                        .flatMap(Optional::stream)
                        .anyMatch(authority.get()::equalsIgnoreCase);
    }

    /**
     * Returns a URL's {@code host:port} as it would appear in a {@code Host} header, or empty if the URL is invalid or
     * has no host.
     */
    private static Optional<String> parseUrlAuthority(String url) {
        try {
            return Optional.ofNullable(new URI(url).getRawAuthority());
        } catch (URISyntaxException e) {
            return Optional.empty();
        }
    }
}
