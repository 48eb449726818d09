package dev.quorumgate.http.server;

import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/** A step in front of Javalin. It passes on a {@link NormalizedRequest}, and answers nothing itself. */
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
