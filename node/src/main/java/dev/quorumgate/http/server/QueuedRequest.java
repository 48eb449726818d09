package dev.quorumgate.http.server;

import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.gateway.request.Client;
import dev.quorumgate.gateway.request.RequestException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Tracks one request in the {@link PushQueue}, where it waits for a permit to run. A request yields its permit while it
 * waits for its client, so that slow clients do not delay others. It must then queue again, but keeps its original
 * position.
 *
 * <p>The handler of an enqueued ticket always runs, even if the ticket was rejected or closed, because the handler
 * sends the response. Rejection and closure are therefore flags, separate from the {@link State}.
 *
 * <p>Calls for one request must be sequential, but may come from any thread; only {@link #close} may be called
 * concurrently. The queue's lock guards the state.
 */
public final class QueuedRequest {
    /**
     * The largest declared body length that is charged in advance. A larger body is charged after it arrives, so that a
     * client cannot delay others merely by declaring a length.
     */
    private static final long PRECHARGED_BYTES_MAX = 64 << 10;

    /**
     * The lifecycle state of a ticket, which determines how the queue counts it. Only {@link PushQueue#transition}
     * changes the state.
     */
    enum State {
        /** Not yet enqueued. Moves to {@link #ADMITTING}, or to {@link #UNCOUNTED} if the queue is full. */
        NEW,
        /**
         * Waiting for authentication or the initial body memory. Moves to {@link #QUEUED}, or to {@link #UNCOUNTED} if
         * the request will be rejected.
         */
        ADMITTING,
        /** Waiting for a permit. Moves to {@link #RUNNING}, or to {@link #UNCOUNTED} if the ticket has been closed. */
        QUEUED,
        /**
         * Holding a permit, and charged to the memory budget. Moves to {@link #UNCOUNTED}, or re-enters this state with
         * the actual body size.
         */
        RUNNING,
        /**
         * Waiting for the client, rejected or completed. Resumes as {@link #QUEUED}, or as {@link #RUNNING} if the body
         * is too short to pause.
         */
        UNCOUNTED;

        boolean isWaiting() {
            return this == ADMITTING || this == QUEUED;
        }
    }

    private final PushQueue queue;
    private final BodyMemoryBudget.Reservation bodyReservation;
    private final Executor executor;

    private State state = State.NEW;
    private boolean isRejected;
    private boolean isClosed;

    /** The estimated memory of the request while it holds a permit. */
    private long estimatedBytes;

    private long bufferedBytes;
    private boolean isCompressed;

    /** The request's position in arrival order. */
    private long sequenceNumber;

    private Runnable onPermit = () -> {};
    private long queuedAtNanos;
    private Duration queueTime = Duration.ZERO;

    QueuedRequest(PushQueue queue, BodyMemoryBudget.Reservation bodyReservation, Executor executor) {
        this.queue = queue;
        this.bodyReservation = bodyReservation;
        this.executor = executor;
    }

    /**
     * Estimates the request's memory from its declared body. Must be called before the ticket is {@link State#QUEUED}.
     *
     * @param declaredLength the declared body length, or a negative value if unknown
     */
    public void declareBody(long declaredLength, boolean isCompressed) {
        this.isCompressed = isCompressed;
        this.estimatedBytes = queue.estimateMemory(
                declaredLength > PRECHARGED_BYTES_MAX ? 0 : Math.max(0, declaredLength), isCompressed);
    }

    /**
     * Queues the request, and runs {@code handler} once the request has a permit. If the request will be rejected, the
     * handler runs without a permit.
     *
     * @param isAuthenticated completes with whether the client was authenticated
     * @param reserveMemory reserves body memory after authentication; its future completes with true when the body may
     *     be read, or with false if the body will not be read
     */
    public void enqueue(
            CompletableFuture<Boolean> isAuthenticated,
            Supplier<CompletableFuture<Boolean>> reserveMemory,
            Runnable handler) {
        if (!queue.evictInactiveUntil(this::tryToTakeSlot)) {
            isRejected = true;
            moveTo(State.UNCOUNTED);
            handler.run();
            return;
        }
        CompletableFuture<Boolean> needsPermit =
                isAuthenticated.thenCompose(authenticated -> authenticated ? reserveMemory.get() : isAuthenticated);
        Futures.whenDone(needsPermit, (needed, failure) -> {
            if (Boolean.TRUE.equals(needed)) {
                queueForPermit(estimatedBytes, handler);
            } else {
                moveTo(State.UNCOUNTED);
                executor.execute(handler);
            }
        });
    }

    private boolean tryToTakeSlot() {
        sequenceNumber = queue.nextSequenceNumber();
        if (queue.isFull()) {
            return false;
        }
        moveTo(State.ADMITTING);
        return true;
    }

    /**
     * Allows other requests to take this ticket's queue slot until the given future reports data from the client. If
     * the ticket is evicted, the future fails with {@link RequestException}.
     */
    public void markEvictableUntil(CompletableFuture<?> dataReceived) {
        queue.markEvictableUntil(this, dataReceived);
    }

    /**
     * Reserves memory for body bytes that the client may send before the request has a permit, as with HTTP/2. The
     * bytes are charged to the queue's free slots. Call this at most once, while the ticket is {@link State#ADMITTING}.
     *
     * @throws RequestException if too few slots are free
     */
    public void reserveBuffer(long earlyBytes) {
        if (earlyBytes <= ServerLimits.Connections.PLAIN_BYTES) {
            return; // covered by the ticket's own slot
        }
        if (!queue.evictInactiveUntil(() -> queue.tryToBuffer(earlyBytes))) {
            isRejected = true;
            throw PushQueue.queueFullError(queue.waitingCount() - 1);
        }
        bufferedBytes = earlyBytes;
    }

    /** Throws {@link RequestException} if the request was rejected because the queue was full. */
    public void throwIfRejected() {
        if (isRejected) {
            throw PushQueue.queueFullError(queue.waitingMax());
        }
    }

    /** Releases the permit, so that other requests can run while this request waits for its client. */
    public void yieldPermit() {
        synchronized (queue) {
            releasePermit();
        }
        queue.startNext();
    }

    /**
     * Charges the request for its actual body size, and returns a future that completes when the request may continue.
     * A request that yielded its permit queues again, ahead of later requests. It keeps its body reservation meanwhile,
     * so that bodies are read no faster than they are stored.
     */
    public CompletableFuture<Void> resume(int bodyBytes) {
        long actualBytes = queue.estimateMemory(bodyBytes, isCompressed);
        boolean runsNow;
        synchronized (queue) {
            // Tiny bodies are never paused, so this body's memory must be released for the next one.
            runsNow = state == State.RUNNING || bodyBytes <= RequestBodies.TINY_BODY_BYTES_MAX;
            if (runsNow) {
                queue.transition(this, stateAfterDispatch(), actualBytes);
            }
        }
        CompletableFuture<Void> permit = new CompletableFuture<>();
        Runnable proceed = () -> {
            bodyReservation.close();
            permit.complete(null);
        };
        if (runsNow) {
            proceed.run();
        } else {
            queueForPermit(actualBytes, proceed);
        }
        return permit;
    }

    /**
     * Releases the permit and the body reservation permanently. A waiting ticket keeps its queue slot until its handler
     * is dispatched. Idempotent.
     */
    public void close() {
        synchronized (queue) {
            isClosed = true;
            releasePermit();
        }
        bodyReservation.close();
        queue.startNext();
    }

    public Client.WaitTimes waitTimes() {
        return new Client.WaitTimes(queueTime, Duration.ofNanos(bodyReservation.pausedNanos()));
    }

    BodyMemoryBudget.Reservation bodyReservation() {
        return bodyReservation;
    }

    Executor executor() {
        return executor;
    }

    private void queueForPermit(long permitBytes, Runnable action) {
        synchronized (queue) {
            onPermit = action;
            queuedAtNanos = System.nanoTime();
            queue.transition(this, State.QUEUED, permitBytes);
        }
        queue.startNext();
    }

    private void releasePermit() {
        if (state == State.RUNNING) {
            moveTo(State.UNCOUNTED);
        }
    }

    private void moveTo(State next) {
        queue.transition(this, next, estimatedBytes);
    }

    // The queue calls the following methods while it holds its lock.

    State state() {
        return state;
    }

    long estimatedBytes() {
        return estimatedBytes;
    }

    long sequenceNumber() {
        return sequenceNumber;
    }

    void setState(State state, long estimatedBytes) {
        this.state = state;
        this.estimatedBytes = estimatedBytes;
    }

    /**
     * Returns the state that the ticket enters when it is dispatched. A closed ticket runs without a permit, because
     * nothing would release the permit.
     */
    State stateAfterDispatch() {
        return isClosed ? State.UNCOUNTED : State.RUNNING;
    }

    /** Resets the number of bytes reserved by {@link #reserveBuffer}, and returns the previous value. */
    long releaseBuffer() {
        long released = bufferedBytes;
        bufferedBytes = 0;
        return released;
    }

    /** Records the time spent in the queue, and returns the action to run now that the request has a permit. */
    Runnable admit() {
        queueTime = queueTime.plusNanos(System.nanoTime() - queuedAtNanos);
        return onPermit;
    }
}
