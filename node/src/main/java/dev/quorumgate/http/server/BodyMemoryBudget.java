package dev.quorumgate.http.server;

import dev.quorumgate.gateway.request.RefusalReason;
import dev.quorumgate.gateway.request.RequestException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Limits the total memory of incoming HTTP and gRPC request bodies. Each body holds a {@link Reservation}. If the
 * reservation cannot grow, the body is paused: the node stops reading it, and flow control applies backpressure to the
 * client. A burst therefore increases latency instead of causing rejections.
 *
 * <p>While memory is plentiful, a reservation covers only the bytes received, so merely declaring a large body delays
 * no other client. Under memory pressure, a reservation must cover the full length, or partially read bodies would fill
 * the memory and deadlock. The oldest full-length reservation may always grow, because its length may be unknown. A
 * body that stalls while others need its memory is rejected. Thread-safe.
 *
 * <p>A body is small if its declared length is at most 1/64 of the budget. Reservations that cover only the bytes
 * received may fill a quarter of the budget, or half for small bodies. A body of unknown length counts as small for its
 * first 16 KiB, but only within 3/8 of the budget, and must leave the last 1/16 free, so that chunked bodies do not
 * crowd out small ones. Tiny bodies may exceed the budget by 1/8 while they arrive, and get 503 beyond that.
 */
public final class BodyMemoryBudget {
    /** The placeholder length for a body without a declared length. */
    static final long UNKNOWN_LENGTH = -1;

    /** The memory of a request, its streams and its buffers, excluding the body. */
    private static final long OVERHEAD_BYTES = 16 << 10;

    private static final Executor TIMER = CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS, Runnable::run);

    private final Limits limits;
    private final RequestBodies.MinDataRate minDataRate;

    /** Reservations for tiny bodies, which are too short to be worth pausing. */
    private final Pool tiny = new Pool();

    /** Reservations that cover only the bytes received so far. */
    private final Pool incremental = new Pool();

    /** Reservations that cover the full length of a body, so that the body can be read to its end. */
    private final Pool fullLength = new Pool();

    private final NavigableSet<Reservation> paused =
            new TreeSet<>(Comparator.comparingLong(reservation -> reservation.rank));

    /** The bodies that are waiting for data from their clients. Only these bodies can stall. */
    private final Set<Reservation> awaitingClient = new HashSet<>();

    private long lastRank;
    private boolean isTimerScheduled;

    BodyMemoryBudget(long bytesMax, RequestBodies.MinDataRate minDataRate) {
        this.limits = Limits.of(bytesMax);
        this.minDataRate = minDataRate;
    }

    /**
     * The memory thresholds, in bytes. They are staggered so that large bodies pause first and leave memory for small
     * bodies.
     *
     * @param smallLength the maximum declared length of a body that counts as small
     * @param assumedLength the length reserved for a body without a declared length
     * @param incrementalForLarge the limit on all incremental reservations beyond which a large body must reserve its
     *     full length
     * @param incrementalForUnknown the corresponding limit for the first bytes of a body of unknown length, which only
     *     appears small
     * @param incrementalForSmall the corresponding limit for a small body
     * @param totalForFullLength the total usage up to which a body may reserve its full length
     * @param totalForUnknown the total usage up to which a body of unknown length may grow
     * @param total the total usage up to which a body of known length may grow
     * @param totalForTiny the total usage up to which tiny bodies, which are never paused, may overdraw the budget
     * @param tinyGuarantee the memory always available to tiny bodies, even if one huge body has overdrawn the budget
     */
    private record Limits(
            long smallLength,
            long assumedLength,
            long incrementalForLarge,
            long incrementalForUnknown,
            long incrementalForSmall,
            long totalForFullLength,
            long totalForUnknown,
            long total,
            long totalForTiny,
            long tinyGuarantee) {
        static Limits of(long bytesMax) {
            return new Limits(
                    /* smallLength= */ bytesMax / 64,
                    /* assumedLength= */ bytesMax / 16,
                    /* incrementalForLarge= */ bytesMax / 4,
                    /* incrementalForUnknown= */ bytesMax / 8 * 3,
                    /* incrementalForSmall= */ bytesMax / 2,
                    /* totalForFullLength= */ bytesMax / 8 * 7,
                    /* totalForUnknown= */ bytesMax / 16 * 15,
                    /* total= */ bytesMax,
                    /* totalForTiny= */ bytesMax / 8 * 9,
                    /* tinyGuarantee= */ bytesMax / 8);
        }
    }

    /** The reservations of one kind, oldest first, and their total size. */
    private static final class Pool {
        private final Set<Reservation> reservations = new LinkedHashSet<>();
        private long bytes;
    }

    /** The memory reserved for one request body. A reservation starts empty, and grows until it is closed. */
    public final class Reservation {
        private Pool pool = incremental;
        private long reservedBytes;
        private long requestedBytes;
        private long length;

        /** The sort key in the queue of paused bodies; negative if this body was moved to the front. */
        private long rank;

        private CompletableFuture<Void> pendingGrant = CompletableFuture.completedFuture(null);
        private Consumer<RequestException> stallHandler = refusal -> {};
        private long waitStartNanos;
        private long lagNanos;
        private long pausedNanos;
        private boolean isClosed;

        /**
         * Requests enough memory for a total of {@code bytes} body bytes.
         *
         * @param declaredLength the declared length of the body, or {@link #UNKNOWN_LENGTH}
         * @return a future that completes when the memory is granted or the reservation is closed
         */
        public CompletableFuture<Void> growTo(long bytes, long declaredLength) {
            CompletableFuture<Void> result;
            synchronized (BodyMemoryBudget.this) {
                requestedBytes = OVERHEAD_BYTES + bytes;
                length = declaredLength;
                rank = rank == 0 ? ++lastRank : rank;
                if (isClosed || requestedBytes <= reservedBytes || tryToGrow()) {
                    return CompletableFuture.completedFuture(null);
                }
                result = new CompletableFuture<>();
                pendingGrant = result;
                waitStartNanos = System.nanoTime();
                paused.add(this);
            }
            resumePausedBodies(false);
            return result;
        }

        /**
         * Reserves memory without waiting, for a body so short that pausing it would save no memory.
         *
         * @throws RequestException if the budget is exhausted
         */
        void reserveNow(long bytes) {
            List<Runnable> callbacks = new ArrayList<>();
            try {
                synchronized (BodyMemoryBudget.this) {
                    long extraBytes = OVERHEAD_BYTES + bytes - reservedBytes;
                    if (isClosed || extraBytes <= 0) {
                        return;
                    }
                    while (tiny.bytes + extraBytes > limits.tinyGuarantee()
                            && usedBytes() + extraBytes > limits.totalForTiny()) {
                        if (!tryToRejectStalled(callbacks)) {
                            throw budgetExhaustedError();
                        }
                    }
                    chargeToPool(tiny, reservedBytes + extraBytes);
                }
            } finally {
                callbacks.forEach(Runnable::run);
            }
        }

        /** Returns whether the body is small enough to use the headroom that large bodies must leave free. */
        private boolean isSmall() {
            return length == UNKNOWN_LENGTH ? requestedBytes <= 2 * OVERHEAD_BYTES : length <= limits.smallLength();
        }

        private boolean tryToGrow() {
            long smallMax = length == UNKNOWN_LENGTH ? limits.incrementalForUnknown() : limits.incrementalForSmall();
            long usedMax = length == UNKNOWN_LENGTH ? limits.totalForUnknown() : limits.total();
            boolean fits = pool == incremental
                    && incremental.bytes - reservedBytes + requestedBytes
                            <= (isSmall() ? smallMax : limits.incrementalForLarge())
                    && usedBytes() - reservedBytes + requestedBytes <= usedMax;
            if (fits) {
                chargeToPool(incremental, requestedBytes);
            }
            return fits;
        }

        private boolean tryToReserveFullLength() {
            long bytes = Math.max(
                    requestedBytes, length == UNKNOWN_LENGTH ? limits.assumedLength() : OVERHEAD_BYTES + length);
            boolean fits = fullLength.reservations.isEmpty()
                    || fullLength.reservations.iterator().next() == this
                    || usedBytes() - reservedBytes + bytes <= limits.totalForFullLength();
            if (fits) {
                chargeToPool(fullLength, bytes);
            }
            return fits;
        }

        private void chargeToPool(Pool target, long bytes) {
            if (target != pool) {
                pool.reservations.remove(this);
            }
            pool.bytes -= reservedBytes;
            pool = target;
            reservedBytes = bytes;
            pool.bytes += reservedBytes;
            pool.reservations.add(this);
        }

        /**
         * Starts timing a wait for data from the client, to detect a stall. {@link #recordReceived} ends the wait.
         *
         * @param onStall called if the body is rejected for stalling; must not block
         */
        public void startStallTimer(Consumer<RequestException> onStall) {
            synchronized (BodyMemoryBudget.this) {
                if (reservedBytes > 0 && awaitingClient.add(this)) {
                    stallHandler = onStall;
                    waitStartNanos = System.nanoTime();
                }
            }
        }

        /**
         * Records received bytes, which reduce the client's lag behind the minimum data rate. The lag never falls below
         * zero, so a client cannot build up credit.
         */
        public void recordReceived(long bytes) {
            synchronized (BodyMemoryBudget.this) {
                long lag = awaitingClient.remove(this) ? lagNanosAt(System.nanoTime()) : lagNanos;
                lagNanos = Math.max(0, lag - minDataRate.transferNanos(bytes));
            }
        }

        private long lagNanosAt(long now) {
            return lagNanos + now - waitStartNanos;
        }

        /** Returns the total time for which the body has been paused for lack of memory. */
        long pausedNanos() {
            synchronized (BodyMemoryBudget.this) {
                return pausedNanos + (paused.contains(this) ? System.nanoTime() - waitStartNanos : 0);
            }
        }

        /** Releases the reserved memory permanently. Idempotent. */
        public void close() {
            List<Runnable> callbacks = new ArrayList<>();
            synchronized (BodyMemoryBudget.this) {
                free();
                endPause(callbacks);
            }
            callbacks.forEach(Runnable::run);
            resumePausedBodies(false);
        }

        private void free() {
            isClosed = true;
            awaitingClient.remove(this);
            pool.reservations.remove(this);
            pool.bytes -= reservedBytes;
            reservedBytes = 0;
        }

        private void endPause(List<Runnable> callbacks) {
            if (paused.remove(this)) {
                pausedNanos += System.nanoTime() - waitStartNanos;
                CompletableFuture<Void> granted = pendingGrant;
                callbacks.add(() -> granted.complete(null));
            }
        }
    }

    public Reservation newReservation() {
        return new Reservation();
    }

    /**
     * Resumes the paused bodies for which memory is available.
     *
     * @param isTimerTick true if called by the timer, which also rejects stalled bodies
     */
    private void resumePausedBodies(boolean isTimerTick) {
        List<Runnable> callbacks = new ArrayList<>(); // run outside the lock
        synchronized (this) {
            while (!paused.isEmpty()) {
                Reservation next = fullLength.reservations.stream()
                        .findFirst()
                        .filter(paused::contains)
                        .orElseGet(paused::first);
                if (next.tryToGrow() || next.tryToReserveFullLength()) {
                    next.endPause(callbacks);
                } else if (isTimerTick && tryToRejectStalled(callbacks)) {
                    prioritizeNewestPaused();
                } else {
                    break;
                }
            }
            if (isTimerTick) {
                // A small body that was paused must not wait for all large bodies ahead of it.
                for (Reservation reservation : List.copyOf(paused)) {
                    if (reservation.isSmall() && reservation.tryToGrow()) {
                        reservation.endPause(callbacks);
                    }
                }
            }
            if (isTimerTick || !isTimerScheduled) {
                isTimerScheduled = !paused.isEmpty();
                if (isTimerScheduled) {
                    TIMER.execute(() -> resumePausedBodies(true));
                }
            }
        }
        callbacks.forEach(Runnable::run);
    }

    /**
     * Moves the newest paused body to the front of the queue. Clients often stall together, and a stall cannot be
     * detected while the body is paused, so a new client would otherwise wait for each older one to time out.
     */
    private void prioritizeNewestPaused() {
        if (paused.first().rank > 0) {
            Reservation newest = paused.last();
            paused.remove(newest);
            newest.rank = -newest.rank;
            paused.add(newest);
        }
    }

    private boolean tryToRejectStalled(List<Runnable> callbacks) {
        long now = System.nanoTime();
        Reservation slowest = awaitingClient.stream()
                .max(Comparator.comparingLong(reservation -> reservation.lagNanosAt(now)))
                .orElse(null);
        if (slowest == null || slowest.lagNanosAt(now) <= minDataRate.lagMax().toNanos()) {
            return false;
        }
        slowest.free();
        callbacks.add(() -> slowest.stallHandler.accept(budgetExhaustedError()));
        return true;
    }

    private static RequestException budgetExhaustedError() {
        return new RequestException(
                RefusalReason.UNAVAILABLE,
                "other requests are using all the memory reserved for slow request bodies; nothing was stored, send it again");
    }

    public synchronized long usedBytes() {
        return tiny.bytes + incremental.bytes + fullLength.bytes;
    }

    /** Returns the number of request bodies that are waiting for data from their clients. */
    public synchronized int awaitingClientCount() {
        return awaitingClient.size();
    }

    /** Returns the number of request bodies that are waiting for memory. */
    public synchronized int pausedCount() {
        return paused.size();
    }
}
