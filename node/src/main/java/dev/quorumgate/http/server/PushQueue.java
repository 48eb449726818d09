package dev.quorumgate.http.server;

import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.gateway.request.RefusalReason;
import dev.quorumgate.gateway.request.RequestException;
import dev.quorumgate.http.server.QueueTicket.State;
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
 * Admission control for requests that write. Each holds a {@link QueueTicket}, and waits in the order of arrival for its turn: the permission to use
 * the memory that parsing and storing take. A waiting request has no thread, and only its headers have been parsed, so a burst costs latency but
 * little heap. Other requests, such as health checks and scrapes, do not wait here.
 *
 * <p>Jetty's QoSHandler counts requests, not their memory, and clients with slow bodies or wrong passwords would take all its slots.
 *
 * <p>Thread-safe. The lock of the queue also guards its tickets. Handlers run, and futures complete, without it.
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

    private final long bytesMax;
    private final int waitingMax;
    private final Queue<QueueTicket> ready = new PriorityQueue<>(Comparator.comparingLong(QueueTicket::arrival));

    /** What waiting requests still expect from their clients, with the oldest first. */
    private final Map<QueueTicket, CompletableFuture<?>> silent = new LinkedHashMap<>();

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

    /** Creates the ticket of a request. The ticket closes {@code body}, and runs the request on {@code executor}. */
    public QueueTicket newTicket(BodyMemoryBudget.Reservation body, Executor executor) {
        return new QueueTicket(this, body, executor);
    }

    /** Returns the estimated memory of a request during its turn. */
    long bytesFor(long bodyBytes, boolean isCompressed) {
        long estimate = BYTES_PER_BODY_BYTE * bodyBytes * (isCompressed ? USUAL_COMPRESSION : 1);
        return REQUEST_BYTES + Math.min(estimate, bytesMax / LARGE_AT_ONCE);
    }

    /** Changes the state and the estimated memory of a ticket. Nothing else counts tickets, so the counters always agree with their states. */
    synchronized void move(QueueTicket ticket, State state, long bytes) {
        if (ticket.state().isWaiting()) {
            waiting--;
        } else if (ticket.state() == State.RUNNING) {
            underWay--;
            usedBytes -= ticket.bytes();
        }
        ticket.set(state, bytes);
        if (state.isWaiting()) {
            waiting++;
        } else if (state == State.RUNNING) {
            underWay++;
            usedBytes += bytes;
        }
        if (state == State.QUEUED) {
            ready.add(ticket);
        } else if (!state.isWaiting()) {
            bufferedBytes -= ticket.releaseBuffer();
        }
    }

    synchronized long nextArrival() {
        return arrivals++;
    }

    synchronized boolean isFull() {
        return waiting >= waitingMax;
    }

    int waitingMax() {
        return waitingMax;
    }

    /** Charges early bytes to the empty slots of the queue, and returns whether there were enough. */
    synchronized boolean tryToBuffer(long earlyBytes) {
        boolean fits = waiting + (bufferedBytes + earlyBytes) / ServerLimits.Connections.PLAIN_BYTES <= waitingMax;
        if (fits) {
            bufferedBytes += earlyBytes;
        }
        return fits;
    }

    void markSilentUntil(QueueTicket ticket, CompletableFuture<?> heard) {
        synchronized (this) {
            silent.put(ticket, heard);
        }
        Futures.whenDone(heard, (done, failure) -> {
            synchronized (this) {
                silent.remove(ticket, heard);
            }
        });
    }

    /** Refuses silent requests until an attempt succeeds, and returns whether one did. Attempts hold the lock, and refusals do not. */
    boolean displaceSilentUntil(BooleanSupplier attempt) {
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

    static RequestException full(int others) {
        return new RequestException(
                RefusalReason.UNAVAILABLE,
                others + " other pushes are waiting on this node; nothing was stored, try again soon");
    }

    /** Gives the oldest queued ticket its turn, if it fits. The caller must not hold the lock. */
    void startNext() {
        QueueTicket next;
        synchronized (this) {
            next = ready.peek();
            if (next == null
                    || isStarting
                    || underWay >= UNDER_WAY_MAX
                    || (underWay > 0 && usedBytes + next.bytes() > bytesMax)) {
                return;
            }
            ready.remove();
            isStarting = true;
            move(next, next.stateInTurn(), next.bytes());
        }
        next.executor().execute(() -> start(next));
    }

    private void start(QueueTicket ticket) {
        Runnable action;
        synchronized (this) {
            isStarting = false;
            action = ticket.endWait();
        }
        startNext();
        action.run();
    }

    /** Returns whether nothing is counted, as it must be when all requests have ended. */
    synchronized boolean isIdle() {
        return waiting == 0
                && underWay == 0
                && usedBytes == 0
                && bufferedBytes == 0
                && ready.isEmpty()
                && silent.isEmpty();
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
