package dev.quorumgate.http.push;

import dev.quorumgate.gateway.push.PushService;
import dev.quorumgate.gateway.request.Challenges;
import dev.quorumgate.gateway.request.RefusalReason;
import dev.quorumgate.gateway.request.RequestException;
import dev.quorumgate.http.server.OtlpResponse;
import dev.quorumgate.http.server.Requests;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Hash64;
import io.javalin.http.Context;
import java.util.Optional;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.Request;

/**
 * Records the pushes, pings and exports that get 401. Uses neither the body nor the credentials: even the user name may
 * be a misplaced password. Each {@code request} must be normalized for routing. Thread-safe.
 */
public record UnauthorizedPushes(PushService service) {
    private enum Route {
        PUSH,
        PING,
        /** A route whose groups are in the body. */
        WITHOUT_KEY
    }

    /** Records a request with credentials, because it may be the retry after a 401 from any member. */
    public void recordLogin(Request request) {
        findRoute(request).ifPresent(route -> service.recordLogin(fingerprint(request, route)));
    }

    /** Records a request without credentials, which the client may still retry; see {@link Challenges}. */
    public void recordChallenge(Request request, Context ctx, String reason) {
        findRoute(request)
                .ifPresent(route -> service.recordChallenge(
                        Requests.clientOf(ctx), toRefusal(ctx, route, reason), fingerprint(request, route)));
    }

    public void recordWrongPassword(Request request, Context ctx, String reason) {
        findRoute(request)
                .ifPresent(route -> service.recordRefusal(Requests.clientOf(ctx), toRefusal(ctx, route, reason)));
    }

    /** Matches the push routes by hand, because authentication precedes routing. */
    private static Optional<Route> findRoute(Request request) {
        String path = request.getHttpURI().getPath();
        String method = request.getMethod();
        boolean isUpload = method.equals("POST") || method.equals("PUT");
        if (isUpload && hasKey(path, GroupingKeyPath.PUSH_BASE)) {
            return Optional.of(Route.PUSH);
        }
        if ((isUpload || method.equals("GET")) && path.startsWith(PingPath.BASE + "/")) {
            return Optional.of(Route.PING);
        }
        return method.equals("POST")
                        && (path.equals("/api/v2/push")
                                || OtlpResponse.BASE_PATHS.stream().anyMatch(base -> path.equals(base + "metrics")))
                ? Optional.of(Route.WITHOUT_KEY)
                : Optional.empty();
    }

    private static boolean hasKey(String path, String base) {
        return path.startsWith(base)
                && (path.startsWith("/job/", base.length()) || path.startsWith("/job@base64/", base.length()));
    }

    /**
     * Hashes what a request has in common with its retry. A retry on a new connection can pass through another proxy or
     * NAT gateway, so the address counts only if the path does not identify the sender.
     */
    private static long fingerprint(Request request, Route route) {
        long hash = Hash64.of(request.getMethod() + " " + request.getHttpURI().getPathQuery());
        hash = Hash64.mix(hash, Optional.ofNullable(request.getHeaders().get(HttpHeader.USER_AGENT)));
        if (route != Route.WITHOUT_KEY) {
            return hash;
        }
        // The proxy need not be trusted, because a forged header only hides the forger's own 401s.
        String forwardedFor = request.getHeaders().get(HttpHeader.X_FORWARDED_FOR);
        return Hash64.mix(
                hash,
                Hash64.of(
                        forwardedFor == null
                                ? Request.getRemoteAddr(request)
                                : forwardedFor.split(",", 2)[0]));
    }

    private RequestException toRefusal(Context ctx, Route route, String reason) {
        RequestException refusal = new RequestException(RefusalReason.UNAUTHORIZED, reason);
        try {
            return findKey(ctx, route).map(refusal::withGroup).orElse(refusal);
        } catch (RequestException malformed) {
            return malformed
                    .groupingKey()
                    .map(key -> refusal.withIntendedGroup(key, malformed.isKeyPartial()))
                    .orElse(refusal);
        }
    }

    private Optional<GroupingKey> findKey(Context ctx, Route route) {
        NameRules nameRules = service.settings().nameRules();
        return switch (route) {
            case PUSH -> Optional.of(GroupingKeyPath.parse(Requests.path(ctx), GroupingKeyPath.PUSH_BASE, nameRules));
            case PING ->
                Optional.of(PingPath.parse(Requests.path(ctx), "", nameRules).key());
            case WITHOUT_KEY -> Optional.empty();
        };
    }
}
