package dev.quorumgate.http.server;

import dev.quorumgate.cluster.model.HeapBudgets;
import dev.quorumgate.gateway.push.MemoryBudget;
import dev.quorumgate.gateway.request.BodyLimit;
import java.time.Duration;

/**
 * The limits of the web server on the sum of all clients.
 *
 * @param pushes lets requests that write wait for their turn
 * @param headers memory for long request lines and headers
 * @param bodies reads the bodies of requests
 * @param scrapes for the responses with pushed metrics
 */
public record ServerLimits(
        PushQueue pushes,
        MemoryBudget headers,
        RequestBodies bodies,
        ResponseLimiter scrapes,
        Connections connections) {
    static final int THREADS_MAX = 200;

    /** Fewer than there are threads, so that health checks and pushes find one. */
    public static final int SCRAPES_MAX = 30;

    /** Responses of the query API, which may be as long as a scrape. */
    public static final int API_READS_MAX = 10;

    /** Pages that are rendered at a time. */
    public static final int PAGES_MAX = 8;

    /** Pages that wait to be rendered, without a thread each. */
    public static final int PAGES_WAITING_MAX = 100;

    /** Pushes that wait for their turn. A cold node on two cores answers so many well within the minute that balancers wait. */
    public static final int PUSHES_WAITING_MAX = 12_000;

    /** As Go's server has it: a grouping key may be long. */
    static final int REQUEST_HEADER_BYTES_MAX = 1 << 20;

    /** A client of HTTP/2 or gRPC can send this much of a body before the node reads it. */
    public static final int STREAM_WINDOW_BYTES = 64 << 10;

    public static final Duration IDLE_TIMEOUT = Duration.ofMinutes(2);

    /**
     * The limits on connections.
     *
     * @param max further clients wait in the queue of the operating system
     * @param restingMax the number of connections from which on none is kept for a next request
     * @param bytesEach the heap for a connection with a waiting request
     * @param idleTimeout how long a connection may be idle within a request
     */
    public record Connections(int max, int restingMax, int bytesEach, Duration idleTimeout) {
        private static final int MAX = 16_000;
        static final int PLAIN_BYTES = 3584;
        static final int TLS_BYTES = 12 << 10;

        public static Connections of(HeapBudgets plan, boolean hasTls) {
            int bytesEach = hasTls ? TLS_BYTES : PLAIN_BYTES;
            int max = (int) Math.min(MAX, plan.bytesOf(HeapBudgets.Part.CONNECTIONS) / bytesEach);
            return new Connections(max, max / 4 * 3, bytesEach, IDLE_TIMEOUT);
        }
    }

    /** The limits of a node with this {@code --push.max-body-size}. */
    public static ServerLimits of(HeapBudgets plan, int bodyBytesMax, boolean hasTls) {
        Connections connections = Connections.of(plan, hasTls);
        return new ServerLimits(
                // Each request of HTTP/2 needs about as much memory as a plain connection.
                new PushQueue(
                        plan.bytesOf(HeapBudgets.Part.PUSHES),
                        Math.min(PUSHES_WAITING_MAX, Connections.of(plan, false).max)),
                new MemoryBudget(plan.bytesOf(HeapBudgets.Part.HEADERS), Long.MAX_VALUE),
                new RequestBodies(
                        BodyLimit.of(bodyBytesMax, plan),
                        plan.bytesOf(HeapBudgets.Part.BODIES),
                        RequestBodies.Pace.DEFAULT),
                new ResponseLimiter(SCRAPES_MAX, ResponseLimiter.SLOW_AFTER, "scrapes"),
                connections);
    }
}
