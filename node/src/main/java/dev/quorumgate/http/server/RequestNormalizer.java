package dev.quorumgate.http.server;

import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/**
 * A Jetty handler that wraps each request in a {@link NormalizedRequest} before Javalin routes it. Never sends a
 * response itself.
 */
final class RequestNormalizer extends Handler.Wrapper {
    private final String routePrefix;

    RequestNormalizer(String routePrefix) {
        this.routePrefix = routePrefix;
    }

    @Override
    public boolean handle(Request request, Response response, Callback callback) throws Exception {
        return super.handle(new NormalizedRequest(request, routePrefix), response, callback);
    }
}
