package dev.quorumgate.http.server;

import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.gateway.request.Client;
import dev.quorumgate.gateway.request.RequestException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * The claim of one request to a turn in the {@link PushQueue}. A request yields its turn while it waits for its client, so slow clients delay no
 * others. The price is a second wait, in which the ticket keeps its original position.
 *
 * <p>The handler of an enqueued ticket always runs, even if the ticket was rejected or closed, because it sends the response. So those two facts are
 * flags beside the {@link State}.
 *
 * <p>A request calls its ticket one step after another, on any threads; only {@link #close} may come at any time. The state is guarded by the lock
 * of the queue.
 */
public final class QueueTicket {
    /** A larger body counts once it has arrived. Otherwise a client could keep others waiting by announcing one. */
    private static final long ANNOUNCED_MAX = 64 << 10;

    /** How the queue counts a ticket. Only {@link PushQueue#move} changes it. */
    enum State {
        /** Not enqueued yet. Next is {@link #ADMITTING}, or {@link #UNCOUNTED} if the queue is full. */
        NEW,
        /** Waits for authentication or its first memory. Next is {@link #QUEUED}, or {@link #UNCOUNTED} if it will be rejected. */
        ADMITTING,
        /** Waits for its turn. Next is {@link #RUNNING}, or {@link #UNCOUNTED} if it has been closed. */
        QUEUED,
        /** Has its turn, and its bytes count. Next is {@link #UNCOUNTED}, or this state with the real size of its body. */
        RUNNING,
        /** Waits for its client, was rejected, or has ended. It resumes as {@link #QUEUED}, or as {@link #RUNNING} with a brief body. */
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

    /** The estimated memory of the request during its turn. */
    private long bytes;

    private long bufferedBytes;
    private boolean isCompressed;

    /** Its position in the order of arrival. */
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
     * Describes the body, before the ticket is {@link State#QUEUED}.
     *
     * @param announcedBytes its length; negative if that is unknown
     */
    public void announce(long announcedBytes, boolean isCompressed) {
        this.isCompressed = isCompressed;
        this.bytes = queue.bytesFor(announcedBytes > ANNOUNCED_MAX ? 0 : Math.max(0, announcedBytes), isCompressed);
    }

    /**
     * Runs the handler when it is the turn of this request. A request that will only be rejected needs no turn.
     *
     * @param isAdmitted completes when the client has been authenticated, or with false if that has failed
     * @param makeRoom called after that. Its result completes when the body may be read, or with false if it will not be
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

    /** Offers the slot of this ticket to others until the client is heard. If one needs it, the future fails with {@link RequestException}. */
    public void offerUntil(CompletableFuture<?> heard) {
        queue.markSilentUntil(this, heard);
    }

    /**
     * Counts bytes that the client may send before its turn, as with HTTP/2. They use the memory of empty slots in the queue. Call it at most once,
     * while the ticket is {@link State#ADMITTING}.
     *
     * @throws RequestException if too few slots are empty
     */
    public void buffer(long earlyBytes) {
        if (earlyBytes <= ServerLimits.Connections.PLAIN_BYTES) {
            return; // its own slot covers that
        }
        if (!queue.displaceSilentUntil(() -> queue.tryToBuffer(earlyBytes))) {
            isRefused = true;
            throw PushQueue.full(queue.waiting() - 1);
        }
        bufferedBytes = earlyBytes;
    }

    /** Fails with {@link RequestException} if the queue was full. */
    public void requireTurn() {
        if (isRefused) {
            throw PushQueue.full(queue.waitingMax());
        }
    }

    /** Lets others run while the request waits for its client. */
    public void yieldTurn() {
        synchronized (queue) {
            endTurn();
        }
        queue.startNext();
    }

    /**
     * Counts the request with the body that it really has. If it has yielded, it waits for another turn, ahead of later requests. It keeps the
     * memory of its body until then, so bodies are read no faster than they are stored.
     */
    public CompletableFuture<Void> resume(int bodyBytes) {
        long realBytes = queue.bytesFor(bodyBytes, isCompressed);
        boolean runsNow;
        synchronized (queue) {
            // A brief body cannot be paused, so its memory must be free for the next one.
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

    /** Frees the turn and the memory of the body for good. A waiting ticket keeps its slot until its handler is due. Idempotent. */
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

    /** A closed ticket runs uncounted, because nothing would end its turn. */
    State stateInTurn() {
        return isClosed ? State.UNCOUNTED : State.RUNNING;
    }

    /** Returns the bytes that {@link #buffer} has counted, and forgets them. */
    long releaseBuffer() {
        long released = bufferedBytes;
        bufferedBytes = 0;
        return released;
    }

    /** Records the time in the queue, and returns the action that has waited. */
    Runnable endWait() {
        waited = waited.plusNanos(System.nanoTime() - queuedAtNanos);
        return onTurn;
    }
}
