package dev.quorumgate.http.server;

import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.gateway.request.Client;
import dev.quorumgate.gateway.request.Reason;
import dev.quorumgate.gateway.request.RequestException;
import java.time.Duration;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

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

    /** What waiting requests still expect from their clients, with the oldest first. */
    private final Map<Place, CompletableFuture<?>> silent = new LinkedHashMap<>();

    private long arrivals;
    private int waiting;
    private long bufferedBytes;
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

    /** Creates the place of a request, which frees the memory of its body at the end. */
    public Place place(BodyMemory.Reservation body, Executor executor) {
        return new Place(body, executor);
    }

    /** The place of one request. */
    public final class Place {
        private final Executor executor;
        private final BodyMemory.Reservation body;
        private boolean isCompressed;
        private long buffered;
        private long number;
        private long readyNanos;
        private Duration waited = Duration.ZERO;
        private Runnable handle = () -> {};
        private long bytes;
        private boolean isRefused;
        private boolean isCounted;
        private boolean isOver;

        private Place(BodyMemory.Reservation body, Executor executor) {
            this.body = body;
            this.executor = executor;
        }

        BodyMemory.Reservation body() {
            return body;
        }

        /**
         * Describes the body, before the turn.
         *
         * @param announcedBytes its length; negative if that is unknown
         */
        public void announce(long announcedBytes, boolean isCompressed) {
            this.isCompressed = isCompressed;
            this.bytes = bytesFor(announcedBytes > ANNOUNCED_MAX ? 0 : Math.max(0, announcedBytes));
        }

        /**
         * Counts bytes that the client may send before its turn, as with HTTP/2. They use the memory of empty places in the queue.
         *
         * @throws RequestException if there are too few of these
         */
        public void buffer(long earlyBytes) {
            if (earlyBytes > ServerLimits.Connections.PLAIN_BYTES
                    && !displaceSilentUntil(() -> tryToBuffer(earlyBytes))) {
                isRefused = true;
                throw full(waiting() - 1);
            }
        }

        private boolean tryToBuffer(long earlyBytes) {
            boolean fits = waiting + (bufferedBytes + earlyBytes) / ServerLimits.Connections.PLAIN_BYTES <= waitingMax;
            if (fits) {
                buffered = earlyBytes;
                bufferedBytes += buffered;
            }
            return fits;
        }

        private boolean tryToEnter() {
            isRefused = waiting >= waitingMax;
            waiting += isRefused ? 0 : 1;
            number = arrivals++;
            return !isRefused;
        }

        /** Offers this place to others until the client is heard. If one needs it, the future fails with {@link RequestException}. */
        public void offerUntil(CompletableFuture<?> heard) {
            synchronized (PushQueue.this) {
                silent.put(this, heard);
            }
            Futures.whenDone(heard, (done, failure) -> {
                synchronized (PushQueue.this) {
                    silent.remove(this, heard);
                }
            });
        }

        private long bytesFor(long bodyBytes) {
            long estimate = BYTES_PER_BODY_BYTE * bodyBytes * (isCompressed ? USUAL_COMPRESSION : 1);
            return REQUEST_BYTES + Math.min(estimate, bytesMax / LARGE_AT_ONCE);
        }

        /**
         * Handles the request when it is its turn. A request that will only be refused is handled at once.
         *
         * @param isAdmitted completes when its password has been checked
         * @param makeRoom called after that. Its result completes when the body may be read, or with false if it will not be
         */
        public void enter(
                CompletableFuture<Boolean> isAdmitted, Supplier<CompletableFuture<Boolean>> makeRoom, Runnable handle) {
            if (!displaceSilentUntil(this::tryToEnter)) {
                handle.run();
                return;
            }
            CompletableFuture<Boolean> needsTurn =
                    isAdmitted.thenCompose(admitted -> admitted ? makeRoom.get() : isAdmitted);
            Futures.whenDone(needsTurn, (needed, failure) -> {
                if (Boolean.TRUE.equals(needed)) {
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
                stopWaiting();
            }
            executor.execute(action);
        }

        private void stopWaiting() {
            waiting--;
            bufferedBytes -= buffered;
            buffered = 0;
        }

        private void start() {
            synchronized (PushQueue.this) {
                isStarting = false;
                waited = waited.plusNanos(System.nanoTime() - readyNanos);
            }
            startNext();
            handle.run();
        }

        public Client.Waited waited() {
            return new Client.Waited(waited, Duration.ofNanos(body.pausedNanos()));
        }

        /** Fails with {@link RequestException} if the queue was full. */
        public void requireTurn() {
            if (isRefused) {
                throw full(waitingMax);
            }
        }

        /** Lets others go on while the request waits for its client. */
        public void stepAside() {
            synchronized (PushQueue.this) {
                count(false);
            }
            startNext();
        }

        /**
         * Counts the request with the body that it really has. If it has stepped aside, it waits for another turn, ahead of later requests. It
         * keeps the memory of its body until then, so bodies are read no faster than they are stored.
         */
        public CompletableFuture<Void> comeBack(int bodyBytes) {
            boolean goesOn;
            synchronized (PushQueue.this) {
                // A short body cannot be paused, so its memory must be free for the next one.
                goesOn = isCounted || bodyBytes <= RequestBodies.BRIEF_MAX;
                count(false);
                bytes = bytesFor(bodyBytes);
                count(goesOn && !isOver);
                waiting += goesOn ? 0 : 1;
            }
            CompletableFuture<Void> turn = new CompletableFuture<>();
            Runnable goOn = () -> {
                body.close();
                turn.complete(null);
            };
            if (goesOn) {
                goOn.run();
            } else {
                line(goOn);
            }
            return turn;
        }

        /** Frees the place for good. It may be called more than once. */
        public void leave() {
            synchronized (PushQueue.this) {
                isOver = true;
                count(false);
            }
            body.close();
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

    /** Refuses silent requests until an attempt succeeds, and returns whether one did. Attempts hold the lock, and refusals do not. */
    private boolean displaceSilentUntil(BooleanSupplier attempt) {
        while (true) {
            CompletableFuture<?> oldest;
            synchronized (this) {
                boolean fits = attempt.getAsBoolean();
                if (fits || silent.isEmpty()) {
                    return fits;
                }
                Iterator<CompletableFuture<?>> all = silent.values().iterator();
                oldest = all.next();
                all.remove();
            }
            oldest.completeExceptionally(full(waiting()));
        }
    }

    private static RequestException full(int others) {
        return new RequestException(
                Reason.UNAVAILABLE,
                others + " other pushes are waiting on this node; nothing was stored, try again soon");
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
            next.stopWaiting();
            isStarting = true;
            next.count(!next.isOver);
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
