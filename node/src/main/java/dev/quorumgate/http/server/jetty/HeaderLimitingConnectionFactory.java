package dev.quorumgate.http.server.jetty;

import dev.quorumgate.gateway.push.MemoryBudget;
import dev.quorumgate.gateway.request.RequestException;
import java.nio.ByteBuffer;
import org.eclipse.jetty.http.HttpCompliance;
import org.eclipse.jetty.http.HttpException;
import org.eclipse.jetty.http.HttpParser;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.internal.HttpConnection;
import org.eclipse.jetty.util.BufferUtil;

/**
 * Creates HTTP/1 connections whose long headers share a memory budget. Jetty only limits the headers of individual
 * requests.
 */
public final class HeaderLimitingConnectionFactory extends HttpConnectionFactory {
    /**
     * The size of the request line and headers that is exempt from the memory budget, so that other clients cannot
     * block typical requests.
     */
    private static final int EXEMPT_BYTES = 8 << 10;

    /** The estimated heap usage per header byte. The parser's buffer doubles when full, and its content is copied. */
    private static final int HEAP_PER_HEADER_BYTE = 4;

    private final MemoryBudget budget;

    public HeaderLimitingConnectionFactory(HttpConfiguration http, MemoryBudget budget) {
        super(http);
        this.budget = budget;
    }

    @Override
    public Connection newConnection(Connector connector, EndPoint client) {
        HttpConnection connection = new HttpConnection(getHttpConfiguration(), connector, client) {
            @Override
            protected HttpParser newHttpParser(HttpCompliance compliance) {
                return new BudgetedParser(
                        (HttpParser.RequestHandler)
                                super.newHttpParser(compliance).getHandler(),
                        compliance);
            }

            @Override
            public void onClose(Throwable cause) {
                ((BudgetedParser) getParser()).releaseMemory(true);
                super.onClose(cause);
            }
        };
        return configure(connection, connector, client);
    }

    private final class BudgetedParser extends HttpParser {
        private final MemoryBudget.Lease memory = budget.newLease();
        private int countedBytes = EXEMPT_BYTES;
        private boolean isClosed;

        BudgetedParser(RequestHandler handler, HttpCompliance compliance) {
            super(handler, getHttpConfiguration().getRequestHeaderSize(), compliance);
            setHeaderCacheSize(0); // the cache takes 100 kB per connection, from the second request on
        }

        @Override
        public boolean parseNext(ByteBuffer bytes) {
            if ((inHeaderState() || isState(State.TRAILER))
                    && getHeaderLength() > EXEMPT_BYTES
                    && !tryToReserveMemory(getHeaderLength())) {
                BufferUtil.clear(bytes);
                badMessage(
                        new HttpException.RuntimeException(
                                HttpStatus.SERVICE_UNAVAILABLE_503,
                                "other requests are using all the memory reserved for long headers; nothing was stored, try again soon"));
                return false;
            }
            return super.parseNext(bytes);
        }

        @Override
        public void reset() {
            releaseMemory(false);
            super.reset();
        }

        private synchronized boolean tryToReserveMemory(int length) {
            try {
                memory.acquire(isClosed ? 0 : (long) HEAP_PER_HEADER_BYTE * (length - countedBytes));
                countedBytes = length;
                return true;
            } catch (RequestException exhausted) {
                return false;
            }
        }

        synchronized void releaseMemory(boolean isClosing) {
            isClosed |= isClosing;
            if (countedBytes > EXEMPT_BYTES) {
                countedBytes = EXEMPT_BYTES;
                memory.close();
            }
        }
    }
}
