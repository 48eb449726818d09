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
 */
public final class BodyMemoryBudget {
    /** The placeholder length for a body without a declared length. */
    static final long UNKNOWN = -1;

    /** The memory of a request, its streams and its buffers, excluding the body. */
    private static final long EACH_BYTES = 16 << 10;

    private static final Executor SOON = CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS, Runnable::run);

    private final Limits limits;
    private final RequestBodies.Pace pace;

    /** Reservations for tiny bodies, which are too short to be worth pausing. */
    private final Pool brief = new Pool();

    /** Reservations that cover only the bytes received so far. */
    private final Pool growing = new Pool();

    /** Reservations that cover the full length of a body, so that the body can be read to its end. */
    private final Pool whole = new Pool();

    private final NavigableSet<Reservation> paused =
            new TreeSet<>(Comparator.comparingLong(reservation -> reservation.rank));

    /** The bodies that are waiting for data from their clients. Only these bodies can stall. */
    private final Set<Reservation> awaited = new HashSet<>();

    private long ranks;
    private boolean isWatching;

    BodyMemoryBudget(long bytesMax, RequestBodies.Pace pace) {
        this.limits = Limits.of(bytesMax);
        this.pace = pace;
    }

    /**
     * The memory thresholds, in bytes. They are staggered so that large bodies pause first and leave memory for small
     * bodies.
     *
     * @param smallLength the maximum declared length of a body that counts as small
     * @param assumedLength the length reserved for a body without a declared length
     * @param growingForLarge the limit on all incremental reservations beyond which a large body must reserve its full
     *     length
     * @param growingForUnknown the corresponding limit for the first bytes of a body of unknown length, which only
     *     appears small
     * @param growingForSmall the corresponding limit for a small body
     * @param totalForWhole the total usage up to which a body may reserve its full length
     * @param totalForUnknown the total usage up to which a body of unknown length may grow
     * @param total the total usage up to which a body of known length may grow
     * @param totalForBrief the total usage up to which tiny bodies, which are never paused, may overdraw the budget
     * @param briefGuarantee the memory always available to tiny bodies, even if one huge body has overdrawn the budget
     */
    private record Limits(
            long smallLength,
            long assumedLength,
            long growingForLarge,
            long growingForUnknown,
            long growingForSmall,
            long totalForWhole,
            long totalForUnknown,
            long total,
            long totalForBrief,
            long briefGuarantee) {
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
        private Pool pool = growing;
        private long own;
        private long wanted;
        private long length;

        /** The sort key in the queue of paused bodies; negative if this body was moved to the front. */
        private long rank;

        private CompletableFuture<Void> room = CompletableFuture.completedFuture(null);
        private Consumer<RequestException> refuse = refusal -> {};
        private long since;
        private long behindNanos;
        private long pausedNanos;
        private boolean isClosed;

        /**
         * Requests enough memory for a total of {@code bytes} body bytes.
         *
         * @param announced the declared length of the body, or {@link #UNKNOWN}
         * @return a future that completes when the memory is granted or the reservation is closed
         */
        public CompletableFuture<Void> growTo(long bytes, long announced) {
            CompletableFuture<Void> result;
            synchronized (BodyMemoryBudget.this) {
                wanted = EACH_BYTES + bytes;
                length = announced;
                rank = rank == 0 ? ++ranks : rank;
                if (isClosed || wanted <= own || tryToGrow()) {
                    return CompletableFuture.completedFuture(null);
                }
                result = new CompletableFuture<>();
                room = result;
                since = System.nanoTime();
                paused.add(this);
            }
            resume(false);
            return result;
        }

        /**
         * Reserves memory without waiting, for a body so short that pausing it would save no memory.
         *
         * @throws RequestException if the budget is exhausted
         */
        void takeNow(long bytes) {
            List<Runnable> calls = new ArrayList<>();
            try {
                synchronized (BodyMemoryBudget.this) {
                    long more = EACH_BYTES + bytes - own;
                    if (isClosed || more <= 0) {
                        return;
                    }
                    while (brief.bytes + more > limits.briefGuarantee()
                            && usedBytes() + more > limits.totalForBrief()) {
                        if (!refuseStalled(calls)) {
                            throw shortage();
                        }
                    }
                    hold(brief, own + more);
                }
            } finally {
                calls.forEach(Runnable::run);
            }
        }

        /** Returns whether the body is small enough to use the headroom that large bodies must leave free. */
        private boolean isSmall() {
            return length == UNKNOWN ? wanted <= 2 * EACH_BYTES : length <= limits.smallLength();
        }

        private boolean tryToGrow() {
            long smallMax = length == UNKNOWN ? limits.growingForUnknown() : limits.growingForSmall();
            long usedMax = length == UNKNOWN ? limits.totalForUnknown() : limits.total();
            boolean fits = pool == growing
                    && growing.bytes - own + wanted <= (isSmall() ? smallMax : limits.growingForLarge())
                    && usedBytes() - own + wanted <= usedMax;
            if (fits) {
                hold(growing, wanted);
            }
            return fits;
        }

        private boolean tryToReserveWhole() {
            long bytes = Math.max(wanted, length == UNKNOWN ? limits.assumedLength() : EACH_BYTES + length);
            boolean fits = whole.reservations.isEmpty()
                    || whole.reservations.iterator().next() == this
                    || usedBytes() - own + bytes <= limits.totalForWhole();
            if (fits) {
                hold(whole, bytes);
            }
            return fits;
        }

        private void hold(Pool target, long bytes) {
            if (target != pool) {
                pool.reservations.remove(this);
            }
            pool.bytes -= own;
            pool = target;
            own = bytes;
            pool.bytes += own;
            pool.reservations.add(this);
        }

        /**
         * Starts timing a wait for data from the client, to detect a stall. {@link #received} ends the wait.
         *
         * @param onStall called if the body is rejected for stalling; must not block
         */
        public void awaitClient(Consumer<RequestException> onStall) {
            synchronized (BodyMemoryBudget.this) {
                if (own > 0 && awaited.add(this)) {
                    refuse = onStall;
                    since = System.nanoTime();
                }
            }
        }

        /**
         * Records received bytes, which reduce the client's lag behind the minimum data rate. The lag never falls below
         * zero, so a client cannot build up credit.
         */
        public void received(long bytes) {
            synchronized (BodyMemoryBudget.this) {
                long behind = awaited.remove(this) ? behindAt(System.nanoTime()) : behindNanos;
                behindNanos = Math.max(0, behind - pace.nanosFor(bytes));
            }
        }

        private long behindAt(long now) {
            return behindNanos + now - since;
        }

        /** Returns the total time for which the body has been paused for lack of memory. */
        long pausedNanos() {
            synchronized (BodyMemoryBudget.this) {
                return pausedNanos + (paused.contains(this) ? System.nanoTime() - since : 0);
            }
        }

        /** Releases the reserved memory permanently. Idempotent. */
        public void close() {
            List<Runnable> calls = new ArrayList<>();
            synchronized (BodyMemoryBudget.this) {
                free();
                endPause(calls);
            }
            calls.forEach(Runnable::run);
            resume(false);
        }

        private void free() {
            isClosed = true;
            awaited.remove(this);
            pool.reservations.remove(this);
            pool.bytes -= own;
            own = 0;
        }

        private void endPause(List<Runnable> calls) {
            if (paused.remove(this)) {
                pausedNanos += System.nanoTime() - since;
                CompletableFuture<Void> granted = room;
                calls.add(() -> granted.complete(null));
            }
        }
    }

    public Reservation newReservation() {
        return new Reservation();
    }

    /**
     * Resumes the paused bodies for which memory is available.
     *
     * @param isWatch true if called by the timer, which also rejects stalled bodies
     */
    private void resume(boolean isWatch) {
        List<Runnable> calls = new ArrayList<>(); // run outside the lock
        synchronized (this) {
            while (!paused.isEmpty()) {
                Reservation next = whole.reservations.stream()
                        .findFirst()
                        .filter(paused::contains)
                        .orElseGet(paused::first);
                if (next.tryToGrow() || next.tryToReserveWhole()) {
                    next.endPause(calls);
                } else if (isWatch && refuseStalled(calls)) {
                    preferNewest();
                } else {
                    break;
                }
            }
            if (isWatch) {
                // A small body that was paused must not wait for all large bodies ahead of it.
                for (Reservation each : List.copyOf(paused)) {
                    if (each.isSmall() && each.tryToGrow()) {
                        each.endPause(calls);
                    }
                }
            }
            if (isWatch || !isWatching) {
                isWatching = !paused.isEmpty();
                if (isWatching) {
                    SOON.execute(() -> resume(true));
                }
            }
        }
        calls.forEach(Runnable::run);
    }

    /**
     * Moves the newest paused body to the front of the queue. Clients often stall together, and a stall cannot be
     * detected while the body is paused, so a new client would otherwise wait for each older one to time out.
     */
    private void preferNewest() {
        if (paused.first().rank > 0) {
            Reservation newest = paused.last();
            paused.remove(newest);
            newest.rank = -newest.rank;
            paused.add(newest);
        }
    }

    private boolean refuseStalled(List<Runnable> calls) {
        long now = System.nanoTime();
        Reservation slowest = awaited.stream()
                .max(Comparator.comparingLong(reservation -> reservation.behindAt(now)))
                .orElse(null);
        if (slowest == null || slowest.behindAt(now) <= pace.slowAfter().toNanos()) {
            return false;
        }
        slowest.free();
        calls.add(() -> slowest.refuse.accept(shortage()));
        return true;
    }

    private static RequestException shortage() {
        return new RequestException(
                RefusalReason.UNAVAILABLE,
                "other requests are using all the memory reserved for slow request bodies; nothing was stored, send it again");
    }

    public synchronized long usedBytes() {
        return brief.bytes + growing.bytes + whole.bytes;
    }

    /** Returns the number of request bodies that are waiting for data from their clients. */
    public synchronized int awaited() {
        return awaited.size();
    }

    /** Returns the number of request bodies that are waiting for memory. */
    public synchronized int paused() {
        return paused.size();
    }
}
