package dev.quorumgate.http.server;

import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.gateway.request.RefusalReason;
import dev.quorumgate.gateway.request.RequestException;
import dev.quorumgate.http.server.QueuedRequest.State;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/**
 * Admission control for write requests. Each request holds a {@link QueuedRequest}, and waits in arrival order for a
 * permit to use the memory needed for parsing and storing. A waiting request has no thread, and only its headers have
 * been parsed, so a burst increases latency but uses little heap. Other requests, such as health checks and scrapes,
 * bypass the queue.
 *
 * <p>Jetty's QoSHandler is unsuitable: it counts requests rather than memory, and clients with slow bodies or wrong
 * passwords would take all its slots.
 *
 * <p>Thread-safe. The queue's lock also guards its tickets. Handlers run, and futures complete, outside the lock.
 */
public final class PushQueue {
    /**
     * The maximum number of requests that hold a permit. More concurrency would only make each Raft log entry take
     * longer.
     */
    private static final int IN_FLIGHT_MAX = 512;

    /** The fixed memory overhead of a request in Jetty, Javalin and this queue. */
    private static final long REQUEST_BYTES = 12 << 10;

    /**
     * The estimated heap usage per body byte. A body is held both as metric families and as a command, which repeats
     * the grouping labels on each metric.
     */
    private static final int BYTES_PER_BODY_BYTE = 4;

    private static final int TYPICAL_COMPRESSION_RATIO = 10;

    /**
     * The number of large requests needed to exhaust the budget and delay small requests. The parser and command limits
     * bound their actual memory.
     */
    private static final int CONCURRENT_LARGE_REQUESTS = 4;

    private final long bytesMax;
    private final int waitingMax;
    private final Queue<QueuedRequest> ready =
            new PriorityQueue<>(Comparator.comparingLong(QueuedRequest::sequenceNumber));

    /**
     * The tickets that may be evicted because their clients have not yet sent expected data, oldest first. Each future
     * completes when the data arrives.
     */
    private final Map<QueuedRequest, CompletableFuture<?>> evictable = new LinkedHashMap<>();

    private long nextSequenceNumber;
    private int waiting;
    private long bufferedBytes;
    private int inFlight;
    private long usedBytes;

    /**
     * True while a request is in the executor's queue. Requests are submitted one at a time, so that reads do not wait
     * behind many writes.
     */
    private boolean isStarting;

    /**
     * Creates an empty queue.
     *
     * @param bytesMax the memory budget for requests that hold a permit
     * @param waitingMax the maximum number of waiting requests; further requests are rejected
     */
    public PushQueue(long bytesMax, int waitingMax) {
        this.bytesMax = bytesMax;
        this.waitingMax = waitingMax;
    }

    /** Creates the ticket of a request. The ticket closes {@code body}, and runs the request on {@code executor}. */
    public QueuedRequest newTicket(BodyMemoryBudget.Reservation body, Executor executor) {
        return new QueuedRequest(this, body, executor);
    }

    /** Returns the estimated memory that a request uses while it is parsed and stored. */
    long estimateMemory(long bodyBytes, boolean isCompressed) {
        long estimate = BYTES_PER_BODY_BYTE * bodyBytes * (isCompressed ? TYPICAL_COMPRESSION_RATIO : 1);
        return REQUEST_BYTES + Math.min(estimate, bytesMax / CONCURRENT_LARGE_REQUESTS);
    }

    /**
     * Changes a ticket's state and estimated memory. Only this method counts tickets, so the counters always match the
     * ticket states.
     */
    synchronized void transition(QueuedRequest ticket, State state, long bytes) {
        if (ticket.state().isWaiting()) {
            waiting--;
        } else if (ticket.state() == State.RUNNING) {
            inFlight--;
            usedBytes -= ticket.estimatedBytes();
        }
        ticket.setState(state, bytes);
        if (state.isWaiting()) {
            waiting++;
        } else if (state == State.RUNNING) {
            inFlight++;
            usedBytes += bytes;
        }
        if (state == State.QUEUED) {
            ready.add(ticket);
        } else if (!state.isWaiting()) {
            bufferedBytes -= ticket.releaseBuffer();
        }
    }

    synchronized long nextSequenceNumber() {
        return nextSequenceNumber++;
    }

    synchronized boolean isFull() {
        return waiting >= waitingMax;
    }

    int waitingMax() {
        return waitingMax;
    }

    /**
     * Charges body bytes that arrive before a request's permit to the queue's free slots, and returns whether enough
     * slots were free.
     */
    synchronized boolean tryToBuffer(long earlyBytes) {
        boolean fits = waiting + (bufferedBytes + earlyBytes) / ServerLimits.Connections.PLAIN_BYTES <= waitingMax;
        if (fits) {
            bufferedBytes += earlyBytes;
        }
        return fits;
    }

    void markEvictableUntil(QueuedRequest ticket, CompletableFuture<?> dataReceived) {
        synchronized (this) {
            evictable.put(ticket, dataReceived);
        }
        Futures.whenDone(dataReceived, (done, failure) -> {
            synchronized (this) {
                evictable.remove(ticket, dataReceived);
            }
        });
    }

    /**
     * Evicts requests whose clients are inactive until {@code attempt} succeeds, and returns whether it succeeded.
     * Attempts run under the lock, and evicted requests are rejected outside it.
     */
    boolean evictInactiveUntil(BooleanSupplier attempt) {
        while (true) {
            CompletableFuture<?> oldest;
            synchronized (this) {
                boolean fits = attempt.getAsBoolean();
                if (fits || evictable.isEmpty()) {
                    return fits;
                }
                Iterator<CompletableFuture<?>> iterator = evictable.values().iterator();
                oldest = iterator.next();
                iterator.remove();
            }
            oldest.completeExceptionally(queueFullError(waitingCount()));
        }
    }

    static RequestException queueFullError(int waitingCount) {
        return new RequestException(
                RefusalReason.UNAVAILABLE,
                waitingCount + " other pushes are waiting on this node; nothing was stored, try again soon");
    }

    /** Grants a permit to the oldest queued ticket, if the limits allow. The caller must not hold the lock. */
    void startNext() {
        QueuedRequest next;
        synchronized (this) {
            next = ready.peek();
            if (next == null
                    || isStarting
                    || inFlight >= IN_FLIGHT_MAX
                    || (inFlight > 0 && usedBytes + next.estimatedBytes() > bytesMax)) {
                return;
            }
            ready.remove();
            isStarting = true;
            transition(next, next.stateAfterDispatch(), next.estimatedBytes());
        }
        next.executor().execute(() -> start(next));
    }

    private void start(QueuedRequest ticket) {
        Runnable action;
        synchronized (this) {
            isStarting = false;
            action = ticket.admit();
        }
        startNext();
        action.run();
    }

    /**
     * Returns whether the queue holds no tickets and no memory, which must be true once all requests have completed.
     */
    synchronized boolean isIdle() {
        return waiting == 0
                && inFlight == 0
                && usedBytes == 0
                && bufferedBytes == 0
                && ready.isEmpty()
                && evictable.isEmpty();
    }

    /** Returns the number of requests that are waiting for a permit. */
    public synchronized int waitingCount() {
        return waiting;
    }

    /** Returns the estimated memory of the requests that hold a permit. */
    public synchronized long usedBytes() {
        return usedBytes;
    }
}
