package dev.quorumgate.http.server.jetty;

import java.util.function.BooleanSupplier;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http2.HTTP2Connection;
import org.eclipse.jetty.http2.frames.GoAwayFrame;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/**
 * Closes a connection after its response if keeping it alive would use too much memory. The response announces the
 * close, so the client opens a new connection for its next push. An unannounced close could lose that push.
 */
public final class KeepAliveLimit extends Handler.Wrapper {
    /**
     * The longest URI or header value after which a connection is kept alive. A connection's parser retains the buffers
     * of its longest request.
     */
    private static final int RETAINED_CHARS_MAX = 4 << 10;

    private final BooleanSupplier canKeepAlive;

    /**
     * Creates the handler.
     *
     * @param canKeepAlive returns whether connections may stay open between requests
     */
    public KeepAliveLimit(BooleanSupplier canKeepAlive) {
        this.canKeepAlive = canKeepAlive;
    }

    @Override
    public boolean handle(Request request, Response response, Callback callback) throws Exception {
        if (request.getConnectionMetaData().getConnection() instanceof HTTP2Connection http2) {
            if (!canKeepAlive.getAsBoolean()) {
                http2.getSession().goAway(GoAwayFrame.GRACEFUL, Callback.NOOP);
            }
        } else if (!canKeepAlive.getAsBoolean() || hasLongUriOrHeader(request)) {
            response.getHeaders().put(HttpFields.CONNECTION_CLOSE);
        }
        return super.handle(request, response, callback);
    }

    private static boolean hasLongUriOrHeader(Request request) {
        int longest = String.valueOf(request.getHttpURI().getPathQuery()).length();
        for (HttpField header : request.getHeaders()) {
            longest = Math.max(longest, header.getValue().length());
        }
        return longest > RETAINED_CHARS_MAX;
    }
}
