package dev.quorumgate.http.server;

import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.gateway.telemetry.NodeMetrics;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;

/**
 * Finds the route for a request by its decoded path. Javalin would match the path as it was sent.
 *
 * <p>Source: {@code docs/pushgateway.md}, "Routes and methods". A method that writes is never redirected.
 */
public final class Router {
    /** A redirect repeats the query in a header, which has less room than a request. */
    private static final int REDIRECTED_QUERY_MAX = 4096;

    /** Errors below this path are JSON. */
    public static final String API_V2 = "/api/v2";

    private final String prefix;
    private final Map<String, Resource> fixed;
    private final Map<String, Resource> outside;
    private final List<Resource.Area> areas;
    private final NodeMetrics metrics;
    private final RequestBodies bodies;

    /**
     * @param prefix of all paths; empty, or with a leading and without a trailing slash
     * @param fixed by path below the prefix
     * @param outside by path, for those that are not below the prefix
     * @param areas for paths that are not fixed; the first that holds a path answers it
     * @param bodies reads the rest of refused bodies
     */
    public Router(
            String prefix,
            Map<String, Resource> fixed,
            Map<String, Resource> outside,
            List<Resource.Area> areas,
            NodeMetrics metrics,
            RequestBodies bodies) {
        this.prefix = prefix;
        this.fixed = fixed;
        this.outside = outside;
        this.areas = List.copyOf(areas);
        this.metrics = metrics;
        this.bodies = bodies;
    }

    public NodeMetrics metrics() {
        return metrics;
    }

    public RequestBodies bodies() {
        return bodies;
    }

    /** Answers a request, whatever happens. The future completes when the response is written, and does not fail. */
    CompletableFuture<Void> route(Exchange exchange) {
        if (hasTwoLengths(exchange.headers())) {
            // A proxy may have used the other length, and would take a different byte for the start of the next
            // request.
            exchange.setHeader("Connection", "close");
        }
        return ended(exchange, () -> find(exchange))
                .thenCompose(done -> exchange.outgoing().getStatus() >= 400
                        ? bodies.discard(exchange.request(), exchange::send)
                        : Route.DONE);
    }

    private static boolean hasTwoLengths(HttpFields headers) {
        return headers.contains(HttpHeader.TRANSFER_ENCODING) && headers.contains(HttpHeader.CONTENT_LENGTH);
    }

    String prefix() {
        return prefix;
    }

    ErrorFormat errorFormat(String rawPath) {
        int path = 0;
        while (rawPath.startsWith("//", path)) {
            path++;
        }
        return rawPath.startsWith(prefix + API_V2, path) ? ErrorFormat.PROBLEM : ErrorFormat.PLAIN_TEXT;
    }

    private interface Step {
        CompletableFuture<Void> take() throws IOException;
    }

    /** Runs a step, and answers the request if the step fails, now or later. */
    private static CompletableFuture<Void> ended(Exchange exchange, Step step) {
        CompletableFuture<Void> answer;
        try {
            answer = step.take();
        } catch (Throwable failure) {
            answer = CompletableFuture.failedFuture(failure);
        }
        return answer.handle((done, failure) -> {
            if (failure != null) {
                end(exchange, failure);
            }
            return null;
        });
    }

    private CompletableFuture<Void> find(Exchange exchange) throws IOException {
        RequestPath whole = RequestPath.decode(exchange.rawPath()).withoutLeadingSlashes();
        RequestPath path = whole.isBelow(prefix)
                ? whole
                : whole.withEncodedSlashesAsSeparators().orElse(whole).withoutLeadingSlashes();
        if (!path.isBelow(prefix)) {
            Resource resource = outside.get(path.decoded());
            return resource == null ? notFound(exchange) : answered(exchange, path, resource);
        }
        RequestPath below = path.withoutPrefix(prefix);
        if (below.decoded().isEmpty()) {
            redirect(exchange, prefix + "/");
            return Route.DONE;
        }
        return route(exchange, below.withoutLeadingSlashes());
    }

    private CompletableFuture<Void> route(Exchange exchange, RequestPath path) throws IOException {
        Optional<Resource> resource = resource(path, exchange.method());
        if (resource.isPresent()) {
            return answered(exchange, path, resource.get());
        }
        Optional<RequestPath> separated = path.withEncodedSlashesAsSeparators();
        if (separated.isPresent()) {
            return route(exchange, separated.get().withoutLeadingSlashes());
        }
        Optional<String> trimmed = withoutTrailingSlash(path);
        if (trimmed.isEmpty() || !exchange.method().equals("GET")) {
            return notFound(exchange);
        }
        redirect(exchange, prefix + trimmed.get());
        return Route.DONE;
    }

    private CompletableFuture<Void> notFound(Exchange exchange) throws IOException {
        exchange.refuse(new RequestException(404, "404 page not found" + PathHint.of(exchange, prefix)));
        return Route.DONE;
    }

    private CompletableFuture<Void> answered(Exchange exchange, RequestPath path, Resource resource)
            throws IOException {
        Resource.Endpoint endpoint = resource.endpoints().get(exchange.method());
        if (endpoint != null) {
            return answered(exchange, path, endpoint);
        }
        exchange.setHeader("Allow", resource.allow());
        if (exchange.method().equals("OPTIONS")) {
            exchange.respond(200);
        } else {
            exchange.refuse(new RequestException(405, "Method Not Allowed" + PathHint.of(exchange, prefix)));
        }
        return Route.DONE;
    }

    private Optional<Resource> resource(RequestPath path, String method) {
        Resource resource = fixed.get(path.decoded());
        if (resource != null) {
            return Optional.of(resource);
        }
        for (Resource.Area area : areas) {
            if (area.paths().test(path) && area.resource().isThereFor(method)) {
                return Optional.of(area.resource());
            }
        }
        return Optional.empty();
    }

    private Optional<String> withoutTrailingSlash(RequestPath path) {
        String trimmed = path.withoutTrailingSlashes().decoded();
        return fixed.containsKey(trimmed) ? Optional.of(trimmed) : Optional.empty();
    }

    private CompletableFuture<Void> answered(Exchange exchange, RequestPath path, Resource.Endpoint endpoint) {
        return ended(exchange, () -> endpoint.route().handle(exchange, path)).thenRun(() -> {
            if (!endpoint.handler().isEmpty()) {
                metrics.countRequest(exchange.outgoing().getStatus(), endpoint.handler(), exchange.method());
            }
        });
    }

    private static void end(Exchange exchange, Throwable failure) {
        try {
            if (Futures.cause(failure) instanceof RequestException refusal) {
                refuse(exchange, refusal);
            } else {
                Failures.end(exchange, failure);
            }
        } catch (IOException e) {
            Failures.end(exchange, e);
        }
    }

    private static void refuse(Exchange exchange, RequestException refusal) throws IOException {
        if (refusal.status() == 503) {
            exchange.setHeader("Retry-After", "1");
        } else if (refusal.status() == 507) {
            exchange.setHeader("Retry-After", "10");
        }
        if (refusal.status() == 413) {
            // The rest of the body may not be read to its end, so the connection cannot be used again.
            exchange.setHeader("Connection", "close");
        }
        exchange.refuse(refusal);
    }

    private static void redirect(Exchange exchange, String target) {
        String query = exchange.query();
        if (query != null && query.length() > REDIRECTED_QUERY_MAX) {
            throw new RequestException(
                    414,
                    "the query has more than " + REDIRECTED_QUERY_MAX + " bytes, too many for a redirect to " + target);
        }
        exchange.setHeader("Location", query == null ? target : target + "?" + query);
        exchange.respond(301);
    }
}
