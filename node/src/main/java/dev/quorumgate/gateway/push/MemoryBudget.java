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
 * Limits the memory that all requests use together. Some is reserved for small requests, and a request that is alone may exceed the limit, or
 * it could never succeed. Requests can wait for memory, in the order of their arrival. Thread-safe.
 */
public final class MemoryBudget {
    /** What small requests may use in addition, as a part of the limit. */
    private static final int RESERVED_PART = 8;

    /** A request is small if it uses at most this part of the limit. */
    private static final int SMALL_PART = 64;

    private final long limit;
    private final long aloneMax;
    private final Pool shared;
    private final Pool reserved;
    private final Deque<Waiting> waiting = new ArrayDeque<>();
    private long waitingBodyBytes;

    private record Waiting(Share share, long bytes, int bodyBytes, Executor executor, CompletableFuture<Void> turn) {}

    /** Creates the budget for bodies that are parsed. */
    public static MemoryBudget forParsing(HeapBudgets plan) {
        return new MemoryBudget(plan.bytesOf(HeapBudgets.Part.PARSING), plan.parsedAloneBytes());
    }

    /** @param aloneMax what a single request may use */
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

    /** The memory of one request; free again when it is closed. Used by one thread at a time. */
    public final class Share implements AutoCloseable {
        private Pool pool = reserved;
        private long own;
        private long needed;
        private boolean wasShort;

        /**
         * Uses more memory, without waiting.
         *
         * @throws RequestException if there is too little now (503), or never enough (413); nothing more is used then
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
         * Sets memory aside for later calls of {@link #take}, as soon as it is free. This share must be unused.
         *
         * @param bodyBytes what the request holds while it waits. If those that wait hold too much, the result is a {@link RequestException}
         * @param executor completes the result after a wait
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

        /** Returns whether {@link #take} has failed since {@link #reserve}, because others used the memory. */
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
