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
 * Backpressure for request bodies that are arriving, over HTTP and gRPC. Each body holds a {@link Reservation}. If that cannot grow, the body is
 * paused: it is not read, so flow control holds its client back. A burst thus costs latency instead of rejected pushes.
 *
 * <p>While memory is plentiful, a reservation covers only what has arrived, so a mere announcement delays no other client. Beyond that it must cover
 * the whole length, or half-read bodies would fill the memory and wait for each other. The oldest such reservation may always grow, because a length
 * can be unknown. A body that stalls while others need its memory is rejected. Thread-safe.
 */
public final class BodyMemoryBudget {
    /** The length of a body that does not announce it. */
    static final long UNKNOWN = -1;

    /** A request, its streams and buffers, before any of its body has arrived. */
    private static final long EACH_BYTES = 16 << 10;

    private static final Executor SOON = CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS, Runnable::run);

    private final Limits limits;
    private final RequestBodies.Pace pace;

    /** Bodies that are too short to be paused. */
    private final Pool brief = new Pool();

    /** Bodies that hold memory for what has arrived. */
    private final Pool growing = new Pool();

    /** Bodies that hold memory for their whole length, so they can finish. */
    private final Pool whole = new Pool();

    private final NavigableSet<Reservation> paused =
            new TreeSet<>(Comparator.comparingLong(reservation -> reservation.rank));

    /** The bodies for whose clients the node is waiting. Only these can stall. */
    private final Set<Reservation> awaited = new HashSet<>();

    private long ranks;
    private boolean isWatching;

    BodyMemoryBudget(long bytesMax, RequestBodies.Pace pace) {
        this.limits = Limits.of(bytesMax);
        this.pace = pace;
    }

    /**
     * The thresholds, in bytes. They are staggered so that large bodies pause first, and leave memory for small ones.
     *
     * @param smallLength a body that announces at most this length is small
     * @param assumedLength the whole length of a body that announces none
     * @param growingForLarge a large body may fill the growing pool up to this, and must then reserve its whole length
     * @param growingForUnknown the same for the start of a body of unknown length, which only looks small
     * @param growingForSmall the same for a small body
     * @param totalForWhole a body may reserve its whole length while all pools stay within this
     * @param totalForUnknown a body of unknown length may grow while all pools stay within this
     * @param total a body of known length may grow while all pools stay within this
     * @param totalForBrief brief bodies cannot be paused, so they may overdraw the total up to this
     * @param briefGuarantee brief bodies always get this much, even if one huge body has overdrawn the total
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
                    /* growingForLarge= */ bytesMax / 4,
                    /* growingForUnknown= */ bytesMax / 8 * 3,
                    /* growingForSmall= */ bytesMax / 2,
                    /* totalForWhole= */ bytesMax / 8 * 7,
                    /* totalForUnknown= */ bytesMax / 16 * 15,
                    /* total= */ bytesMax,
                    /* totalForBrief= */ bytesMax / 8 * 9,
                    /* briefGuarantee= */ bytesMax / 8);
        }
    }

    /** The bodies that got their memory in the same way, with the oldest first. */
    private static final class Pool {
        private final Set<Reservation> reservations = new LinkedHashSet<>();
        private long bytes;
    }

    /** The memory that one body holds. It starts empty, and grows until it is closed. */
    public final class Reservation {
        private Pool pool = growing;
        private long own;
        private long wanted;
        private long length;

        /** Its position among the paused bodies; negative if it was moved to the front. */
        private long rank;

        private CompletableFuture<Void> room = CompletableFuture.completedFuture(null);
        private Consumer<RequestException> refuse = refusal -> {};
        private long since;
        private long behindNanos;
        private long pausedNanos;
        private boolean isClosed;

        /**
         * Asks for the memory to hold so many bytes in all. The future also completes if the reservation is closed.
         *
         * @param announced the length of the whole body, or {@link #UNKNOWN}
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

        /** Takes memory for a body that is so short that a pause would save none, or throws {@link RequestException}. */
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

        /** Small bodies find room here that large ones must leave. */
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
         * Counts the time against the client, until {@link #received}.
         *
         * @param onStall must not block
         */
        public void awaitClient(Consumer<RequestException> onStall) {
            synchronized (BodyMemoryBudget.this) {
                if (own > 0 && awaited.add(this)) {
                    refuse = onStall;
                    since = System.nanoTime();
                }
            }
        }

        /** Bytes make up for lost time, but earn none in advance. */
        public void received(long bytes) {
            synchronized (BodyMemoryBudget.this) {
                long behind = awaited.remove(this) ? behindAt(System.nanoTime()) : behindNanos;
                behindNanos = Math.max(0, behind - pace.nanosFor(bytes));
            }
        }

        private long behindAt(long now) {
            return behindNanos + now - since;
        }

        /** Returns how long the node has not read the body. */
        long pausedNanos() {
            synchronized (BodyMemoryBudget.this) {
                return pausedNanos + (paused.contains(this) ? System.nanoTime() - since : 0);
            }
        }

        /** Frees the memory for good. It may be called more than once. */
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

    /** @param isWatch whether the timer calls, which also looks for stalled bodies */
    private void resume(boolean isWatch) {
        List<Runnable> calls = new ArrayList<>(); // made without the lock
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
                // A small body that has met a full memory must not wait for all large ones before it.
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

    /** Clients often stall together, and a paused one does not show it. A new client must not wait until each of them has been tried. */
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

    /** Returns the number of bodies that wait for their clients. */
    public synchronized int awaited() {
        return awaited.size();
    }

    /** Returns the number of bodies that wait for memory. */
    public synchronized int paused() {
        return paused.size();
    }
}
