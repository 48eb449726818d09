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
public final class QueueTicket {
    /**
     * The largest declared body length that is charged in advance. A larger body is charged after it arrives, so that a
     * client cannot delay others merely by declaring a length.
     */
    private static final long ANNOUNCED_MAX = 64 << 10;

    /**
     * The lifecycle state of a ticket, which determines how the queue counts it. Only {@link PushQueue#move} changes
     * the state.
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
    private final BodyMemoryBudget.Reservation body;
    private final Executor executor;

    private State state = State.NEW;
    private boolean isRefused;
    private boolean isClosed;

    /** The estimated memory of the request while it holds a permit. */
    private long bytes;

    private long bufferedBytes;
    private boolean isCompressed;

    /** The request's position in arrival order. */
    private long arrival;

    private Runnable onTurn = () -> {};
    private long queuedAtNanos;
    private Duration waited = Duration.ZERO;

    QueueTicket(PushQueue queue, BodyMemoryBudget.Reservation body, Executor executor) {
        this.queue = queue;
        this.body = body;
        this.executor = executor;
    }

    /**
     * Estimates the request's memory from its declared body. Must be called before the ticket is {@link State#QUEUED}.
     *
     * @param announcedBytes the declared body length, or a negative value if unknown
     */
    public void announce(long announcedBytes, boolean isCompressed) {
        this.isCompressed = isCompressed;
        this.bytes = queue.bytesFor(announcedBytes > ANNOUNCED_MAX ? 0 : Math.max(0, announcedBytes), isCompressed);
    }

    /**
     * Queues the request, and runs {@code handler} once the request has a permit. If the request will be rejected, the
     * handler runs without a permit.
     *
     * @param isAdmitted completes with whether the client was authenticated
     * @param makeRoom reserves body memory after authentication; its future completes with true when the body may be
     *     read, or with false if the body will not be read
     */
    public void enqueue(
            CompletableFuture<Boolean> isAdmitted, Supplier<CompletableFuture<Boolean>> makeRoom, Runnable handler) {
        if (!queue.displaceSilentUntil(this::tryToTakeSlot)) {
            isRefused = true;
            moveTo(State.UNCOUNTED);
            handler.run();
            return;
        }
        CompletableFuture<Boolean> needsTurn =
                isAdmitted.thenCompose(admitted -> admitted ? makeRoom.get() : isAdmitted);
        Futures.whenDone(needsTurn, (needed, failure) -> {
            if (Boolean.TRUE.equals(needed)) {
                awaitTurn(bytes, handler);
            } else {
                moveTo(State.UNCOUNTED);
                executor.execute(handler);
            }
        });
    }

    private boolean tryToTakeSlot() {
        arrival = queue.nextArrival();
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
    public void offerUntil(CompletableFuture<?> heard) {
        queue.markSilentUntil(this, heard);
    }

    /**
     * Reserves memory for body bytes that the client may send before the request has a permit, as with HTTP/2. The
     * bytes are charged to the queue's free slots. Call this at most once, while the ticket is {@link State#ADMITTING}.
     *
     * @throws RequestException if too few slots are free
     */
    public void buffer(long earlyBytes) {
        if (earlyBytes <= ServerLimits.Connections.PLAIN_BYTES) {
            return; // covered by the ticket's own slot
        }
        if (!queue.displaceSilentUntil(() -> queue.tryToBuffer(earlyBytes))) {
            isRefused = true;
            throw PushQueue.full(queue.waiting() - 1);
        }
        bufferedBytes = earlyBytes;
    }

    /** Throws {@link RequestException} if the request was rejected because the queue was full. */
    public void requireTurn() {
        if (isRefused) {
            throw PushQueue.full(queue.waitingMax());
        }
    }

    /** Releases the permit, so that other requests can run while this request waits for its client. */
    public void yieldTurn() {
        synchronized (queue) {
            endTurn();
        }
        queue.startNext();
    }

    /**
     * Charges the request for its actual body size, and returns a future that completes when the request may continue.
     * A request that yielded its permit queues again, ahead of later requests. It keeps its body reservation meanwhile,
     * so that bodies are read no faster than they are stored.
     */
    public CompletableFuture<Void> resume(int bodyBytes) {
        long realBytes = queue.bytesFor(bodyBytes, isCompressed);
        boolean runsNow;
        synchronized (queue) {
            // Tiny bodies are never paused, so this body's memory must be released for the next one.
            runsNow = state == State.RUNNING || bodyBytes <= RequestBodies.BRIEF_MAX;
            if (runsNow) {
                queue.move(this, stateInTurn(), realBytes);
            }
        }
        CompletableFuture<Void> turn = new CompletableFuture<>();
        Runnable proceed = () -> {
            body.close();
            turn.complete(null);
        };
        if (runsNow) {
            proceed.run();
        } else {
            awaitTurn(realBytes, proceed);
        }
        return turn;
    }

    /**
     * Releases the permit and the body reservation permanently. A waiting ticket keeps its queue slot until its handler
     * is dispatched. Idempotent.
     */
    public void close() {
        synchronized (queue) {
            isClosed = true;
            endTurn();
        }
        body.close();
        queue.startNext();
    }

    public Client.Waited waited() {
        return new Client.Waited(waited, Duration.ofNanos(body.pausedNanos()));
    }

    BodyMemoryBudget.Reservation body() {
        return body;
    }

    Executor executor() {
        return executor;
    }

    private void awaitTurn(long turnBytes, Runnable action) {
        synchronized (queue) {
            onTurn = action;
            queuedAtNanos = System.nanoTime();
            queue.move(this, State.QUEUED, turnBytes);
        }
        queue.startNext();
    }

    private void endTurn() {
        if (state == State.RUNNING) {
            moveTo(State.UNCOUNTED);
        }
    }

    private void moveTo(State next) {
        queue.move(this, next, bytes);
    }

    // The queue calls the following methods while it holds its lock.

    State state() {
        return state;
    }

    long bytes() {
        return bytes;
    }

    long arrival() {
        return arrival;
    }

    void set(State state, long bytes) {
        this.state = state;
        this.bytes = bytes;
    }

    /**
     * Returns the state that the ticket enters when it is dispatched. A closed ticket runs without a permit, because
     * nothing would release the permit.
     */
    State stateInTurn() {
        return isClosed ? State.UNCOUNTED : State.RUNNING;
    }

    /** Resets the number of bytes reserved by {@link #buffer}, and returns the previous value. */
    long releaseBuffer() {
        long released = bufferedBytes;
        bufferedBytes = 0;
        return released;
    }

    /** Records the time spent in the queue, and returns the action to run now that the request has a permit. */
    Runnable endWait() {
        waited = waited.plusNanos(System.nanoTime() - queuedAtNanos);
        return onTurn;
    }
}
