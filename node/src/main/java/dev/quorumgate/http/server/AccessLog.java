package dev.quorumgate.http.server;

import dev.quorumgate.gateway.request.PingKeys;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.RequestLog;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.NanoTime;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs one line per completed request, including requests that Jetty itself rejects. Omits bodies, query strings and
 * most headers, which may contain credentials. The logging configuration drops these lines unless {@code --log.access}
 * is set.
 */
public final class AccessLog implements RequestLog {
    private static final Logger logger = LoggerFactory.getLogger(AccessLog.class);

    private static final int VALUE_LENGTH_MAX = 256;
    private static final String JETTY_BAD_METHOD = "BAD";
    private static final String UNREADABLE = "-";

    @Override
    public void log(Request request, Response response) {
        if (!logger.isInfoEnabled()) {
            return;
        }
        // Jetty reports unparsable requests under a placeholder method name.
        boolean isUnreadable = JETTY_BAD_METHOD.equals(request.getMethod());
        long nanos = NanoTime.since(request.getBeginNanoTime());
        logger.atInfo()
                .addKeyValue("method", isUnreadable ? UNREADABLE : truncate(request.getMethod()))
                .addKeyValue(
                        "path",
                        isUnreadable
                                ? UNREADABLE
                                : PingKeys.hideIn(truncate(request.getHttpURI().getPath())))
                .addKeyValue("status", response.getStatus())
                .addKeyValue("bytes", Response.getContentBytesWritten(response))
                .addKeyValue("duration_ms", TimeUnit.NANOSECONDS.toMicros(nanos) / 1000.0)
                .addKeyValue("source", Request.getRemoteAddr(request) + ":" + Request.getRemotePort(request))
                .addKeyValue("user_agent", truncate(request.getHeaders().get(HttpHeader.USER_AGENT)))
                .log("request");
    }

    private static String truncate(@Nullable String text) {
        if (text == null) {
            return "";
        }
        return text.length() <= VALUE_LENGTH_MAX ? text : text.substring(0, VALUE_LENGTH_MAX) + "...";
    }
}
