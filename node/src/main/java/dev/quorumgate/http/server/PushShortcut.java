package dev.quorumgate.http.server;

import dev.quorumgate.common.concurrent.Futures;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/**
 * Passes pushes straight to the router, and all other requests to Javalin. A push needs nothing of the servlet API, which would cost
 * processor time for each request and more compilation after each start.
 */
final class PushShortcut extends Handler.Wrapper {
    private final Router router;

    /** Below this path, PUT and POST reach no route but that of pushes. */
    private final String path;

    PushShortcut(Router router) {
        this.router = router;
        this.path = router.prefix() + "/metrics/job";
    }

    @Override
    public boolean handle(Request request, Response response, Callback callback) throws Exception {
        boolean writes =
                request.getMethod().equals("PUT") || request.getMethod().equals("POST");
        if (!writes || !request.getHttpURI().getPath().startsWith(path)) {
            return super.handle(request, response, callback);
        }
        // A push that waits for the log is not idle, and ends in time by itself. A body that stalls still times out.
        request.addIdleTimeoutListener(timeout -> false);
        DirectExchange exchange = new DirectExchange(request, response);
        Futures.whenDone(router.route(exchange), (done, failure) -> {
            if (failure == null) {
                exchange.end(callback);
            } else {
                callback.failed(failure);
            }
        });
        return true;
    }
}
