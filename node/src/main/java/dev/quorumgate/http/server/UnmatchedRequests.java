package dev.quorumgate.http.server;

import io.javalin.event.HandlerMetaInfo;
import io.javalin.http.Context;
import io.javalin.http.Header;
import io.javalin.http.MethodNotAllowedResponse;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Responds to requests that match no route, as the Pushgateway does: with the allowed methods, a redirect, or 404.
 *
 * <p>A write request is never redirected to another route, because most clients would lose the push: they either follow
 * the redirect with a GET, or fail.
 */
public final class UnmatchedRequests {
    /**
     * The maximum query length for a redirect. The query is copied into a response header, which has a lower size limit
     * than a request.
     */
    private static final int REDIRECTED_QUERY_MAX = 4096;

    private static final String OPTIONS = "OPTIONS";

    private final Set<String> routedPaths = new HashSet<>();

    /** Registers a route's path as a redirect target. All routes must be registered before the server starts. */
    public void registerRoute(HandlerMetaInfo route) {
        if (route.getHttpMethod().isHttpMethod()) {
            routedPaths.add(route.getPath());
        }
    }

    /** Responds to a request whose path has routes only for other methods. */
    public void handleMethodNotAllowed(MethodNotAllowedResponse exception, Context ctx) {
        SortedSet<String> allowed = new TreeSet<>(Set.of(OPTIONS));
        exception.getDetails().values().forEach(methods -> allowed.addAll(List.of(methods.split(", ", -1))));
        if (allowed.size() == 1) {
            handleNotFound(ctx); // OPTIONS matches every path under /api/v1/, even a nonexistent one
            return;
        }
        ctx.header(Header.ALLOW, String.join(", ", allowed));
        if (Requests.method(ctx).equals(OPTIONS)) {
            PlainResponse.sendEmpty(ctx, 200);
        } else {
            ErrorResponses.send(ctx, 405, "Method Not Allowed" + PathHint.of(ctx));
        }
    }

    /** Responds to a request whose path matches no route. */
    public void handleNotFound(Context ctx) {
        NormalizedRequest request = NormalizedRequest.of(ctx);
        String method = Requests.method(ctx);
        String path = request.path()
                .map(relativePath ->
                        relativePath.withEncodedSlashesAsSeparators().decoded())
                .orElse("/");
        String trimmed = new RequestPath(path).withoutTrailingSlashes().decoded();
        if (request.pathError().isPresent()) {
            ErrorResponses.send(request.pathError().get(), ctx);
        } else if (method.equals(OPTIONS) && request.rawPath().equals("*")) {
            PlainResponse.sendEmpty(ctx, 200);
        } else if (path.isEmpty()) {
            redirect(ctx, request.prefix() + "/");
        } else if (method.equals("GET") && routedPaths.contains(NormalizedRequest.escapeForRouting(trimmed))) {
            redirect(ctx, request.prefix() + trimmed);
        } else {
            ErrorResponses.send(ctx, 404, "404 page not found" + PathHint.of(ctx));
        }
    }

    private static void redirect(Context ctx, String target) {
        String query = ctx.queryString();
        if (query != null && query.length() > REDIRECTED_QUERY_MAX) {
            ErrorResponses.send(
                    ctx,
                    414,
                    "the query has more than " + REDIRECTED_QUERY_MAX + " bytes, too many for a redirect to " + target);
            return;
        }
        ctx.header(Header.LOCATION, query == null ? target : target + "?" + query);
        PlainResponse.sendEmpty(ctx, 301);
    }
}
