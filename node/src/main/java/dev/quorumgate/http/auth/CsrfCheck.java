package dev.quorumgate.http.auth;

import dev.quorumgate.config.NodeConfig;
import dev.quorumgate.http.server.Exchange;
import dev.quorumgate.http.server.RequestException;
import dev.quorumgate.http.server.Resource;
import dev.quorumgate.http.server.Route;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Refuses cross-site requests (CSRF), which a browser sends together with the user's password. Browsers ask in advance whether another site
 * may send DELETE or PUT, and this node never allows it; but they simply send a POST. Programs are not affected, because they do not send
 * the headers that are checked.
 */
public final class CsrfCheck {
    private static final Set<String> OWN = Set.of("same-origin", "none");

    private final Optional<String> external;

    public CsrfCheck(NodeConfig.Web web) {
        this.external = web.externalUrl().flatMap(CsrfCheck::authority);
    }

    /** The same route, which refuses cross-site requests. */
    public Route check(Route route) {
        return (exchange, path) -> {
            if (isForeign(exchange)) {
                throw new RequestException(
                        403,
                        "the request comes from a page of another site. If the node is behind a "
                                + "proxy that changes the host name, start it with --web.external-url");
            }
            return route.handle(exchange, path);
        };
    }

    /** For pushes, which the Pushgateway accepts from any page. Another site gains something only from the credentials of a user. */
    public Route checkIfAuthenticated(Route route) {
        Route checked = check(route);
        return (exchange, path) -> (exchange.userNames().isEmpty() ? route : checked).handle(exchange, path);
    }

    public Resource.Endpoint check(Resource.Endpoint endpoint) {
        return new Resource.Endpoint(endpoint.handler(), check(endpoint.route()));
    }

    private boolean isForeign(Exchange exchange) {
        String site = exchange.headers().get("Sec-Fetch-Site");
        if (site != null) {
            return !OWN.contains(site);
        }
        // Browsers do not send that header over plain HTTP.
        String origin = exchange.headers().get("Origin");
        return origin != null && exchange.method().equals("POST") && !isOwn(origin, exchange);
    }

    private boolean isOwn(String origin, Exchange exchange) {
        Optional<String> authority = authority(origin);
        return authority.isPresent()
                && Stream.of(
                                exchange.authority(),
                                Optional.ofNullable(exchange.headers().get("X-Forwarded-Host")),
                                external)
                        .flatMap(Optional::stream)
                        .anyMatch(authority.get()::equalsIgnoreCase);
    }

    /** {@code host:port} as a {@code Host} header has it. */
    private static Optional<String> authority(String url) {
        try {
            return Optional.ofNullable(new URI(url).getRawAuthority());
        } catch (URISyntaxException e) {
            return Optional.empty();
        }
    }
}
