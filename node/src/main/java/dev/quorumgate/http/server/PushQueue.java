package dev.quorumgate.http.server;

import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.gateway.request.Reason;
import dev.quorumgate.gateway.request.RequestException;
import java.time.Duration;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Lets requests that write wait for their turn, in the order of their arrival. A waiting request has no thread, and only its headers have been
 * parsed. Other requests, such as health checks and scrapes, do not wait here.
 *
 * <p>Jetty's QoSHandler counts requests, not their memory, and clients with slow bodies or wrong passwords would take all its places.
 * Thread-safe.
 */
public final class PushQueue {
    /** With more, a log entry would only take longer. */
    private static final int UNDER_WAY_MAX = 512;

    /** The objects of a request in Jetty, in Javalin and here. */
    private static final long REQUEST_BYTES = 12 << 10;

    /** A body is held as metric families, and again as a command, with the grouping labels on each metric. */
    private static final int BYTES_PER_BODY_BYTE = 4;

    private static final int USUAL_COMPRESSION = 10;

    /** It takes so many large requests to keep small ones waiting. The limits on parsers and commands bound their real size. */
    private static final int LARGE_AT_ONCE = 4;

    /** A larger body counts once it has arrived. Otherwise a client could keep others waiting by announcing one. */
    private static final long ANNOUNCED_MAX = 64 << 10;

    private final long bytesMax;
    private final int waitingMax;
    private final Queue<Place> ready = new PriorityQueue<>(Comparator.comparingLong(place -> place.number));
    private long arrivals;
    private int waiting;
    private int underWay;
    private long usedBytes;

    /** Only one request at a time is in the queue of the executor, so that reads do not wait behind many. */
    private boolean isStarting;

    /**
     * @param bytesMax memory for the requests that have their turn
     * @param waitingMax further requests are refused
     */
    public PushQueue(long bytesMax, int waitingMax) {
        this.bytesMax = bytesMax;
        this.waitingMax = waitingMax;
    }

    /** The place of one request. */
    public final class Place {
        private final Executor executor;
        private final boolean isCompressed;
        private long number;
        private long readyNanos;
        private Duration waited = Duration.ZERO;
        private Runnable handle = () -> {};
        private long bytes;
        private boolean isRefused;
        private boolean isCounted;
        private boolean isOver;

        /** @param announcedBytes the length of the body; negative if it is unknown */
        Place(long announcedBytes, boolean isCompressed, Executor executor) {
            this.isCompressed = isCompressed;
            this.bytes = bytesFor(announcedBytes > ANNOUNCED_MAX ? 0 : Math.max(0, announcedBytes));
            this.executor = executor;
        }

        private long bytesFor(long bodyBytes) {
            long estimate = BYTES_PER_BODY_BYTE * bodyBytes * (isCompressed ? USUAL_COMPRESSION : 1);
            return REQUEST_BYTES + Math.min(estimate, bytesMax / LARGE_AT_ONCE);
        }

        /**
         * Handles the request when it is its turn. A request that will only be refused is handled at once.
         *
         * @param isAdmitted completes when its password has been checked
         */
        void enter(CompletableFuture<Boolean> isAdmitted, Runnable handle) {
            synchronized (PushQueue.this) {
                isRefused = waiting >= waitingMax;
                waiting += isRefused ? 0 : 1;
                number = arrivals++;
            }
            if (isRefused) {
                handle.run();
                return;
            }
            Futures.whenDone(isAdmitted, (admitted, failure) -> {
                if (Boolean.TRUE.equals(admitted)) {
                    line(handle);
                } else {
                    skip(handle);
                }
            });
        }

        private void line(Runnable action) {
            synchronized (PushQueue.this) {
                handle = action;
                readyNanos = System.nanoTime();
                ready.add(this);
            }
            startNext();
        }

        private void skip(Runnable action) {
            synchronized (PushQueue.this) {
                waiting--;
            }
            executor.execute(action);
        }

        private void start() {
            synchronized (PushQueue.this) {
                isStarting = false;
                waited = Duration.ofNanos(System.nanoTime() - readyNanos);
            }
            startNext();
            handle.run();
        }

        /** Returns how long the request has waited for its turn. */
        Duration waited() {
            return waited;
        }

        /** Fails with {@link RequestException} if the queue was full. */
        void requireTurn() {
            if (isRefused) {
                throw new RequestException(
                        Reason.UNAVAILABLE,
                        waitingMax + " other pushes are waiting on this node; nothing was stored, try again soon");
            }
        }

        /** Lets others go on while the request waits for its client. */
        void stepAside() {
            synchronized (PushQueue.this) {
                count(false);
            }
            startNext();
        }

        /** Counts the request with the body that it really has. That may exceed the limit, and then others wait longer. */
        void hold(int bodyBytes) {
            synchronized (PushQueue.this) {
                count(false);
                bytes = bytesFor(bodyBytes);
                count(!isOver);
            }
        }

        /** Frees the place for good. It may be called more than once. */
        void leave() {
            synchronized (PushQueue.this) {
                isOver = true;
                count(false);
            }
            startNext();
        }

        private void count(boolean counts) {
            if (counts != isCounted) {
                isCounted = counts;
                underWay += counts ? 1 : -1;
                usedBytes += counts ? bytes : -bytes;
            }
        }
    }

    private void startNext() {
        Place next;
        synchronized (this) {
            next = ready.peek();
            if (next == null
                    || isStarting
                    || underWay >= UNDER_WAY_MAX
                    || (underWay > 0 && usedBytes + next.bytes > bytesMax)) {
                return;
            }
            ready.remove();
            waiting--;
            isStarting = true;
            next.count(true);
        }
        next.executor.execute(next::start);
    }

    /** Returns the number of requests that wait for their turn. */
    public synchronized int waiting() {
        return waiting;
    }

    /** Returns the estimated memory of the requests that have their turn. */
    public synchronized long usedBytes() {
        return usedBytes;
    }
}
