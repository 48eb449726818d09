package dev.quorumgate.gateway.push;

import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.cluster.model.HeapBudgets;
import dev.quorumgate.gateway.request.RefusalReason;
import dev.quorumgate.gateway.request.RequestException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Limits the total memory used by concurrent requests. A separate pool is reserved for small requests. A request that
 * runs alone may exceed the limit, because it could otherwise never succeed. Requests can wait for memory in FIFO
 * order. Thread-safe.
 */
public final class MemoryBudget {
    /** The extra pool for small requests is the limit divided by this value. */
    private static final int RESERVED_PART = 8;

    /** A request is small if it uses at most the limit divided by this value. */
    private static final int SMALL_PART = 64;

    private final long limit;
    private final long aloneMax;
    private final Pool shared;
    private final Pool reserved;
    private final Deque<Waiting> waiting = new ArrayDeque<>();
    private long waitingBodyBytes;

    private record Waiting(Share share, long bytes, int bodyBytes, Executor executor, CompletableFuture<Void> turn) {}

    /** Creates the budget for parsing request bodies. */
    public static MemoryBudget forParsing(HeapBudgets plan) {
        return new MemoryBudget(plan.bytesOf(HeapBudgets.Part.PARSING), plan.parsedAloneBytes());
    }

    /**
     * Creates a budget of {@code limit} bytes.
     *
     * @param aloneMax the maximum number of bytes that a single request may use
     */
    public MemoryBudget(long limit, long aloneMax) {
        this.limit = limit;
        this.aloneMax = aloneMax;
        this.shared = new Pool(limit);
        this.reserved = new Pool(limit / RESERVED_PART);
    }

    private static final class Pool {
        private final long limit;
        private long used;

        Pool(long limit) {
            this.limit = limit;
        }
    }

    /** The memory held by one request, which is released on close. Used by one thread at a time. */
    public final class Share implements AutoCloseable {
        private Pool pool = reserved;
        private long own;
        private long needed;
        private boolean wasShort;

        /**
         * Acquires additional memory without waiting. Acquires nothing on failure.
         *
         * @throws RequestException if too little memory is free (503), or the request exceeds the per-request maximum
         *     (413)
         */
        public void take(long bytes) {
            long wanted = needed + bytes;
            if (wanted > aloneMax) {
                throw new RequestException(
                        RefusalReason.TOO_LARGE,
                        "the request may need " + wanted + " bytes of memory, and this node allows " + aloneMax
                                + " per request; push less at a time, or give the node more memory ("
                                + Alarm.HEAP_SETTING + ")");
            }
            if (wanted > own) {
                synchronized (MemoryBudget.this) {
                    if (!grow(wanted, true)) {
                        wasShort = true;
                        throw shortage();
                    }
                }
            }
            needed = wanted;
        }

        /**
         * Reserves memory for later calls to {@link #take}, as soon as it is free. This lease must be unused.
         *
         * @param bodyBytes the memory that the request holds while it waits. If waiting requests hold too much, the
         *     future fails with {@link RequestException}
         * @param executor completes the future after a wait
         */
        CompletableFuture<Void> reserve(long bytes, int bodyBytes, Executor executor) {
            long wanted = Math.min(bytes, aloneMax);
            synchronized (MemoryBudget.this) {
                wasShort = false;
                if (grow(wanted, waiting.isEmpty())) {
                    return CompletableFuture.completedFuture(null);
                }
                if (waitingBodyBytes > 2 * limit) {
                    return CompletableFuture.failedFuture(shortage());
                }
                Waiting last = new Waiting(this, wanted, bodyBytes, executor, new CompletableFuture<>());
                waiting.add(last);
                waitingBodyBytes += bodyBytes;
                return last.turn;
            }
        }

        /**
         * Returns whether {@link #take} has failed since the last {@link #reserve} because other requests held the
         * memory.
         */
        boolean wasShort() {
            return wasShort;
        }

        private boolean grow(long wanted, boolean mayUseShared) {
            pool.used -= own;
            if (wanted <= limit / SMALL_PART && reserved.used + wanted <= reserved.limit) {
                pool = reserved;
                own = wanted;
            } else if (mayUseShared && (shared.used == 0 || shared.used + wanted <= shared.limit)) {
                pool = shared;
                own = wanted;
            }
            pool.used += own;
            return own == wanted;
        }

        private RequestException shortage() {
            return new RequestException(
                    RefusalReason.UNAVAILABLE,
                    "other requests are using " + (shared.used - (pool == shared ? own : 0))
                            + " bytes of memory for their bodies; try again soon");
        }

        @Override
        public void close() {
            List<Waiting> next = new ArrayList<>();
            synchronized (MemoryBudget.this) {
                pool.used -= own;
                own = 0;
                needed = 0;
                while (!waiting.isEmpty() && waiting.element().share.grow(waiting.element().bytes, true)) {
                    waitingBodyBytes -= waiting.element().bodyBytes;
                    next.add(waiting.remove());
                }
            }
            next.forEach(each -> each.executor.execute(() -> each.turn.complete(null)));
        }
    }

    public Share share() {
        return new Share();
    }

    public synchronized long usedBytes() {
        return shared.used + reserved.used;
    }
}
