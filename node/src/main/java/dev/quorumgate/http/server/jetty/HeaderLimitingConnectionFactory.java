package dev.quorumgate.http.server.jetty;

import dev.quorumgate.gateway.push.MemoryBudget;
import dev.quorumgate.gateway.request.RequestException;
import java.nio.ByteBuffer;
import org.eclipse.jetty.http.HttpCompliance;
import org.eclipse.jetty.http.HttpException;
import org.eclipse.jetty.http.HttpField;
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
    private static final int EXEMPT_BYTES = 12 << 10;

    /** The estimated heap usage per header byte. The parser's buffer doubles when full, and its content is copied. */
    private static final int HEAP_PER_HEADER_BYTE = 4;

    /** The bytes that each header counts in addition to its length, because its objects outweigh a short one. */
    private static final int FIELD_BYTES = 20;

    static final String EXHAUSTED =
            "other requests are using all the memory reserved for long headers; nothing was stored, try again soon";

    private final MemoryBudget budget;

    public HeaderLimitingConnectionFactory(HttpConfiguration http, MemoryBudget budget) {
        super(http);
        this.budget = budget;
    }

    /** Returns the memory to charge for a request line and headers of the given total length. */
    static long chargeOf(int length, int fields) {
        return HEAP_PER_HEADER_BYTE * Math.max(0, length + (long) FIELD_BYTES * fields - EXEMPT_BYTES);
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
            protected RequestHandler newRequestHandler() {
                return new RequestHandler() {
                    @Override
                    public void parsedHeader(HttpField field) {
                        ((BudgetedParser) getParser()).countField();
                        super.parsedHeader(field);
                    }

                    @Override
                    public void parsedTrailer(HttpField field) {
                        ((BudgetedParser) getParser()).countField();
                        super.parsedTrailer(field);
                    }
                };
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
        private long chargedBytes;
        private int fields;
        private boolean isClosed;

        BudgetedParser(HttpParser.RequestHandler handler, HttpCompliance compliance) {
            super(handler, getHttpConfiguration().getRequestHeaderSize(), compliance);
            setHeaderCacheSize(0); // the cache takes 100 kB per connection, from the second request on
        }

        @Override
        public boolean parseNext(ByteBuffer bytes) {
            if ((inHeaderState() || isState(State.TRAILER)) && !tryToReserveMemory()) {
                BufferUtil.clear(bytes);
                badMessage(newExhaustedException());
                return false;
            }
            return super.parseNext(bytes);
        }

        void countField() {
            fields++;
            if (!tryToReserveMemory()) {
                throw newExhaustedException();
            }
        }

        private static HttpException.RuntimeException newExhaustedException() {
            return new HttpException.RuntimeException(HttpStatus.SERVICE_UNAVAILABLE_503, EXHAUSTED);
        }

        @Override
        public void reset() {
            releaseMemory(false);
            fields = 0;
            super.reset();
        }

        private boolean tryToReserveMemory() {
            long bytes = chargeOf(getHeaderLength(), fields);
            return bytes == 0 || tryToGrowTo(bytes);
        }

        private synchronized boolean tryToGrowTo(long bytes) {
            try {
                memory.acquire(isClosed ? 0 : bytes - chargedBytes);
                chargedBytes = bytes;
                return true;
            } catch (RequestException exhausted) {
                return false;
            }
        }

        synchronized void releaseMemory(boolean isClosing) {
            isClosed |= isClosing;
            if (chargedBytes > 0) {
                chargedBytes = 0;
                memory.close();
            }
        }
    }
}
