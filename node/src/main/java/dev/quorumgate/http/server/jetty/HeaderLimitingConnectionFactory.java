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
    private static final int USUAL_BYTES = 8 << 10;

    /** The estimated heap usage per header byte. The parser's buffer doubles when full, and its content is copied. */
    private static final int BYTES_PER_BYTE = 4;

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
                return new Parser(
                        (HttpParser.RequestHandler)
                                super.newHttpParser(compliance).getHandler(),
                        compliance);
            }

            @Override
            public void onClose(Throwable cause) {
                ((Parser) getParser()).release(true);
                super.onClose(cause);
            }
        };
        return configure(connection, connector, client);
    }

    private final class Parser extends HttpParser {
        private final MemoryBudget.Share memory = budget.share();
        private int countedBytes = USUAL_BYTES;
        private boolean isGone;

        Parser(RequestHandler handler, HttpCompliance compliance) {
            super(handler, getHttpConfiguration().getRequestHeaderSize(), compliance);
            setHeaderCacheSize(0); // the cache takes 100 kB per connection, from the second request on
        }

        @Override
        public boolean parseNext(ByteBuffer bytes) {
            if ((inHeaderState() || isState(State.TRAILER))
                    && getHeaderLength() > USUAL_BYTES
                    && !count(getHeaderLength())) {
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
            release(false);
            super.reset();
        }

        private synchronized boolean count(int length) {
            try {
                memory.take(isGone ? 0 : (long) BYTES_PER_BYTE * (length - countedBytes));
                countedBytes = length;
                return true;
            } catch (RequestException full) {
                return false;
            }
        }

        synchronized void release(boolean forGood) {
            isGone |= forGood;
            if (countedBytes > USUAL_BYTES) {
                countedBytes = USUAL_BYTES;
                memory.close();
            }
        }
    }
}
