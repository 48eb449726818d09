package dev.quorumgate.http.server;

import java.time.Duration;

/**
 * The limits of the web server on the sum of all clients.
 *
 * @param bodies reads the bodies of requests
 * @param scrapes for the responses with pushed metrics
 * @param idleTimeout how long a connection may be idle within a request
 * @param restingMax the number of connections from which on that also holds between two requests
 */
public record ServerLimits(RequestBodies bodies, SendingSlots scrapes, Duration idleTimeout, int restingMax) {
    static final int THREADS_MAX = 200;

    /** Fewer than there are threads, so that health checks and pushes find one. */
    public static final int SCRAPES_MAX = 30;

    /** Responses of the query API, which may be as long as a scrape. */
    public static final int API_READS_MAX = 10;

    /** Pages that are rendered at a time. */
    public static final int PAGES_MAX = 8;

    /** Pages that wait to be rendered, without a thread each. */
    public static final int PAGES_WAITING_MAX = 100;

    public static final int CONNECTIONS_MAX = 10_000;

    /** As Go's server has it: a grouping key may be long. */
    static final int REQUEST_HEADER_BYTES_MAX = 1 << 20;

    public static final Duration IDLE_TIMEOUT = Duration.ofMinutes(2);

    public static final int RESTING_MAX = CONNECTIONS_MAX / 2;

    /** Memory for bodies that have not arrived completely, as a part of the heap. */
    public static final int ARRIVING_PART = 16;

    /** The limits of a node that accepts bodies of this size. */
    public static ServerLimits of(int bodyBytesMax) {
        return new ServerLimits(
                new RequestBodies(
                        bodyBytesMax, Runtime.getRuntime().maxMemory() / ARRIVING_PART, RequestBodies.Pace.DEFAULT),
                new SendingSlots(SCRAPES_MAX, SendingSlots.SLOW_AFTER, "scrapes"),
                IDLE_TIMEOUT,
                RESTING_MAX);
    }
}
