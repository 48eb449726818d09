package dev.quorumgate.http.server.jetty;

import dev.quorumgate.gateway.push.MemoryBudget;
import dev.quorumgate.gateway.request.RequestException;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.http.HttpVersion;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/**
 * Charges the long headers of HTTP/2 requests to the budget of {@link HeaderLimitingConnectionFactory}. The waiting
 * streams of one connection could otherwise hold over 100 MiB.
 */
public final class Http2HeaderLimit extends Handler.Wrapper {
    private final MemoryBudget budget;

    public Http2HeaderLimit(MemoryBudget budget) {
        this.budget = budget;
    }

    @Override
    public boolean handle(Request request, Response response, Callback callback) throws Exception {
        long bytes = request.getConnectionMetaData().getHttpVersion() == HttpVersion.HTTP_2 ? chargeOf(request) : 0;
        if (bytes > 0) {
            MemoryBudget.Lease memory = budget.newLease();
            try {
                memory.acquire(bytes);
            } catch (RequestException exhausted) {
                Response.writeError(
                        request,
                        response,
                        callback,
                        HttpStatus.SERVICE_UNAVAILABLE_503,
                        HeaderLimitingConnectionFactory.EXHAUSTED);
                return true;
            }
            Request.addCompletionListener(request, failure -> memory.close());
        }
        return super.handle(request, response, callback);
    }

    private static long chargeOf(Request request) {
        int length = String.valueOf(request.getHttpURI().getPathQuery()).length();
        for (HttpField header : request.getHeaders()) {
            length += header.getName().length() + header.getValue().length();
        }
        return HeaderLimitingConnectionFactory.chargeOf(
                length, request.getHeaders().size());
    }
}
