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
    private static final int KEPT_CHARS_MAX = 4 << 10;

    private final BooleanSupplier hasRoom;

    /**
     * Creates the handler.
     *
     * @param hasRoom returns whether connections may stay open between requests
     */
    public KeepAliveLimit(BooleanSupplier hasRoom) {
        this.hasRoom = hasRoom;
    }

    @Override
    public boolean handle(Request request, Response response, Callback callback) throws Exception {
        if (request.getConnectionMetaData().getConnection() instanceof HTTP2Connection http2) {
            if (!hasRoom.getAsBoolean()) {
                http2.getSession().goAway(GoAwayFrame.GRACEFUL, Callback.NOOP);
            }
        } else if (!hasRoom.getAsBoolean() || isLong(request)) {
            response.getHeaders().put(HttpFields.CONNECTION_CLOSE);
        }
        return super.handle(request, response, callback);
    }

    private static boolean isLong(Request request) {
        int longest = String.valueOf(request.getHttpURI().getPathQuery()).length();
        for (HttpField header : request.getHeaders()) {
            longest = Math.max(longest, header.getValue().length());
        }
        return longest > KEPT_CHARS_MAX;
    }
}
