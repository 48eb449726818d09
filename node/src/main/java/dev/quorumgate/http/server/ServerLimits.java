package dev.quorumgate.http.server;

import dev.quorumgate.cluster.model.HeapBudgets;
import dev.quorumgate.gateway.push.MemoryBudget;
import dev.quorumgate.gateway.request.BodyLimit;
import java.time.Duration;

/**
 * The web server's resource limits, shared by all clients.
 *
 * @param pushes the admission queue for write requests
 * @param headers the memory budget for long request lines and headers
 * @param bodies reads request bodies within their size and memory limits
 * @param scrapes limits concurrent responses that contain pushed metrics
 */
public record ServerLimits(
        PushQueue pushes,
        MemoryBudget headers,
        RequestBodies bodies,
        ResponseLimiter scrapes,
        Connections connections) {
    static final int THREADS_MAX = 200;

    /**
     * The maximum number of concurrent scrapes. Lower than the thread count, so that threads remain for health checks
     * and pushes.
     */
    public static final int SCRAPES_MAX = 30;

    /** The maximum number of concurrent query API responses, each of which may be as large as a scrape. */
    public static final int API_READS_MAX = 10;

    /** The number of further query API requests that wait briefly for their turn. Each occupies a thread. */
    public static final int API_READS_WAITING_MAX = 40;

    /** The maximum number of web UI pages rendered concurrently. */
    public static final int PAGES_MAX = 8;

    /** The maximum number of web UI requests waiting to be rendered. A waiting request occupies no thread. */
    public static final int PAGES_WAITING_MAX = 100;

    /**
     * The maximum number of queued pushes. A cold two-core node serves this many well within a load balancer's
     * one-minute timeout.
     */
    public static final int PUSHES_WAITING_MAX = 12_000;

    /**
     * The maximum size of the request line and headers. Matches Go's HTTP server, because a grouping key may be long.
     */
    static final int REQUEST_HEADER_BYTES_MAX = 1 << 20;

    /**
     * The flow control window: the number of body bytes that an HTTP/2 or gRPC client can send before the node reads
     * them. The HTTP/2 connection window covers all streams, so paused streams cannot block an active one.
     */
    public static final int STREAM_WINDOW_BYTES = 64 << 10;

    public static final Duration IDLE_TIMEOUT = Duration.ofMinutes(2);

    /**
     * The connection limits.
     *
     * @param max the maximum number of connections; further clients wait in the listen backlog
     * @param keepAliveMax the number of connections at which keep-alive is disabled
     * @param bytesPerConnection the heap used by one connection with a queued request
     * @param idleTimeout how long a connection may be idle during a request
     */
    public record Connections(int max, int keepAliveMax, int bytesPerConnection, Duration idleTimeout) {
        private static final int MAX = 16_000;
        static final int PLAIN_BYTES = 3584;
        static final int TLS_BYTES = 12 << 10;

        public static Connections of(HeapBudgets budgets, boolean hasTls) {
            int bytesPerConnection = hasTls ? TLS_BYTES : PLAIN_BYTES;
            int max = (int) Math.min(MAX, budgets.budgetOf(HeapBudgets.Component.CONNECTIONS) / bytesPerConnection);
            return new Connections(max, max / 4 * 3, bytesPerConnection, IDLE_TIMEOUT);
        }
    }

    /** Derives the limits from the heap budgets and {@code --push.max-body-size}. */
    public static ServerLimits of(HeapBudgets budgets, int bodyBytesMax, boolean hasTls) {
        Connections connections = Connections.of(budgets, hasTls);
        return new ServerLimits(
                // An HTTP/2 request needs about as much memory as a plaintext connection.
                new PushQueue(
                        budgets.budgetOf(HeapBudgets.Component.PUSHES),
                        Math.min(PUSHES_WAITING_MAX, Connections.of(budgets, false).max)),
                new MemoryBudget(budgets.budgetOf(HeapBudgets.Component.HEADERS), Long.MAX_VALUE),
                new RequestBodies(
                        BodyLimit.of(bodyBytesMax, budgets),
                        budgets.budgetOf(HeapBudgets.Component.BODIES),
                        RequestBodies.MinDataRate.DEFAULT),
                new ResponseLimiter(SCRAPES_MAX, ResponseLimiter.DEFAULT_LAG_MAX, "scrapes"),
                connections);
    }
}
