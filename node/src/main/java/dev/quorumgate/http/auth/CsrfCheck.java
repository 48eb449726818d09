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
 * Refuses cross-site requests (CSRF), which a browser sends together with the user's password. Browsers ask in advance whether another site
 * may send DELETE or PUT, and this node allows that only for pushes ({@link Cors}); but they simply send a POST. Programs are not
 * affected, because they do not send the headers that are checked.
 */
public final class CsrfCheck {
    private static final String SITE = "Sec-Fetch-Site";
    private static final Set<String> OWN = Set.of("same-origin", "none");

    private final Optional<String> external;

    public CsrfCheck(NodeConfig.Web web) {
        this.external = web.externalUrl().flatMap(CsrfCheck::ca);
    }

    void check(Context ctx) {
        if (ctx.method().equals(HandlerType.GET) && ctx.header(SITE) == null && isBrowser(ctx)) {
            throw new RequestException(
                    RefusalReason.FORBIDDEN,
                    "over plain HTTP, browsers do not report which site triggered a request, so this request is not allowed to change data; use curl, or POST");
        }
        // A proxy may change the host name, so Origin alone decides only where no preflight protects.
        boolean isChecked = ctx.header(SITE) != null || Requests.method(ctx).equals("POST");
        if (isChecked && isForeign(ctx)) {
            throw new RequestException(
                    RefusalReason.FORBIDDEN,
                    "the request comes from a page on another site. If the node is behind a proxy that changes the host name, start it with --web.external-url=https://HOST/PATH");
        }
    }

    /**
     * An image on any page causes a GET, which has no Origin. Browsers always send their languages, and programs send none or a star. A script can
     * set that star, but the name of the browser stays.
     */
    private static boolean isBrowser(Context ctx) {
        String languages = ctx.header(Header.ACCEPT_LANGUAGE);
        return languages != null
                && (!languages.equals("*")
                        || Requests.header(ctx, Header.USER_AGENT).startsWith("Mozilla/"));
    }

    /** Whether the request comes from a page of another origin. */
    boolean isForeign(Context ctx) {
        String site = ctx.header(SITE);
        if (site != null) {
            return !OWN.contains(site);
        }
        // Browsers do not send that header over plain HTTP.
        String origin = ctx.header("Origin");
        return origin != null && !isOwn(origin, ctx);
    }

    private boolean isOwn(String origin, Context ctx) {
        Optional<String> ca = ca(origin);
        return ca.isPresent()
                && Stream.of(Requests.authority(ctx), Optional.ofNullable(ctx.header("X-Forwarded-Host")), external)
                        .flatMap(Optional::stream)
                        .anyMatch(ca.get()::equalsIgnoreCase);
    }

    /** {@code host:port} as a {@code Host} header has it. */
    private static Optional<String> ca(String url) {
        try {
            return Optional.ofNullable(new URI(url).getRawAuthority());
        } catch (URISyntaxException e) {
            return Optional.empty();
        }
    }
}
