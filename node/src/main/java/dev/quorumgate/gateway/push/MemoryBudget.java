package dev.quorumgate.gateway.push;

import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.cluster.model.HeapBudgets;
import dev.quorumgate.common.text.Reason;
import dev.quorumgate.gateway.request.RefusalReason;
import dev.quorumgate.gateway.request.RequestException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * Limits the total memory used by concurrent requests. A separate pool is reserved for small requests. A request that
 * runs alone may exceed the limit, because it could otherwise never succeed. Requests can wait for memory in FIFO
 * order. Thread-safe.
 */
public final class MemoryBudget {
    /** The extra pool for small requests is the limit divided by this value. */
    private static final int RESERVED_POOL_DIVISOR = 8;

    /** A request is small if it uses at most the limit divided by this value. */
    private static final int SMALL_REQUEST_DIVISOR = 64;

    private final long limit;
    private final long requestBytesMax;
    private final Pool shared;
    private final Pool reserved;
    private final Deque<Waiter> waiters = new ArrayDeque<>();
    private long waitingBodyBytes;
    private volatile LongSupplier freeHeapBytes = () -> Long.MAX_VALUE;

    private record Waiter(Lease lease, long bytes, int bodyBytes, Executor executor, CompletableFuture<Void> granted) {}

    /** Creates the budget for parsing request bodies. */
    public static MemoryBudget forParsing(HeapBudgets budgets) {
        return new MemoryBudget(budgets.budgetOf(HeapBudgets.Component.PARSING), budgets.exclusiveParseBytesMax());
    }

    /**
     * Creates a budget of {@code limit} bytes.
     *
     * @param requestBytesMax the maximum number of bytes that a single request may use
     */
    public MemoryBudget(long limit, long requestBytesMax) {
        this.limit = limit;
        this.requestBytesMax = requestBytesMax;
        this.shared = new Pool(limit);
        this.reserved = new Pool(limit / RESERVED_POOL_DIVISOR);
    }

    /** Lets a request exceed the limit only if it fits into the heap that the stored data leaves free. */
    public void limitBorrowing(LongSupplier freeBytes) {
        freeHeapBytes = freeBytes;
    }

    private static final class Pool {
        private final long limit;
        private long used;

        Pool(long limit) {
            this.limit = limit;
        }
    }

    /** The memory held by one request, which is released on close. Used by one thread at a time. */
    public final class Lease implements AutoCloseable {
        private Pool pool = reserved;
        private long heldBytes;
        private long acquiredBytes;
        private boolean hasAcquireFailed;

        /** Measured only once, because that reads all groups. */
        private long freeBytes = -1;

        /**
         * Acquires additional memory without waiting. Acquires nothing on failure.
         *
         * @throws RequestException if too little memory is free (503), if the request exceeds the per-request maximum
         *     (413), or if it does not fit beside the stored data (507)
         */
        public void acquire(long bytes) {
            long targetBytes = acquiredBytes + bytes;
            if (targetBytes > requestBytesMax) {
                throw new RequestException(
                        RefusalReason.TOO_LARGE,
                        Reason.of(
                                "the request may need more than the %s bytes of memory that this node allows per request; push less at a time, or give the node more memory (%s)",
                                requestBytesMax, Reason.ofPublic(Alarm.HEAP_SETTING)));
            }
            if (targetBytes > limit) {
                checkFreeHeap(targetBytes);
            }
            if (targetBytes > heldBytes) {
                synchronized (MemoryBudget.this) {
                    if (!tryGrowTo(targetBytes, true)) {
                        hasAcquireFailed = true;
                        throw newExhaustedException();
                    }
                }
            }
            acquiredBytes = targetBytes;
        }

        private void checkFreeHeap(long targetBytes) {
            if (freeBytes < 0) {
                freeBytes = Math.max(limit, freeHeapBytes.getAsLong());
            }
            if (targetBytes > freeBytes) {
                throw new RequestException(
                        RefusalReason.NO_SPACE,
                        "the request may need more than the " + freeBytes
                                + " bytes of memory that the stored data leaves free; push less at a time, delete groups, or give the node more memory ("
                                + Alarm.HEAP_SETTING + ")");
            }
        }

        /**
         * Reserves memory for later calls to {@link #acquire}, as soon as it is free. This lease must be unused.
         *
         * @param bodyBytes the memory that the request holds while it waits. If waiting requests hold too much, the
         *     future fails with {@link RequestException}
         * @param executor completes the future after a wait
         */
        CompletableFuture<Void> reserve(long bytes, int bodyBytes, Executor executor) {
            long targetBytes = Math.min(bytes, requestBytesMax);
            synchronized (MemoryBudget.this) {
                hasAcquireFailed = false;
                if (tryGrowTo(targetBytes, waiters.isEmpty())) {
                    return CompletableFuture.completedFuture(null);
                }
                if (waitingBodyBytes > 2 * limit) {
                    return CompletableFuture.failedFuture(newExhaustedException());
                }
                Waiter waiter = new Waiter(this, targetBytes, bodyBytes, executor, new CompletableFuture<>());
                waiters.add(waiter);
                waitingBodyBytes += bodyBytes;
                return waiter.granted;
            }
        }

        /**
         * Returns whether {@link #acquire} has failed since the last {@link #reserve} because other requests held the
         * memory.
         */
        boolean hasAcquireFailed() {
            return hasAcquireFailed;
        }

        private boolean tryGrowTo(long targetBytes, boolean mayUseShared) {
            pool.used -= heldBytes;
            if (targetBytes <= limit / SMALL_REQUEST_DIVISOR && reserved.used + targetBytes <= reserved.limit) {
                pool = reserved;
                heldBytes = targetBytes;
            } else if (mayUseShared && (shared.used == 0 || shared.used + targetBytes <= shared.limit)) {
                pool = shared;
                heldBytes = targetBytes;
            }
            pool.used += heldBytes;
            return heldBytes == targetBytes;
        }

        private RequestException newExhaustedException() {
            return new RequestException(
                    RefusalReason.UNAVAILABLE,
                    "other requests are using " + (shared.used - (pool == shared ? heldBytes : 0))
                            + " bytes of memory for their bodies; try again soon");
        }

        @Override
        public void close() {
            List<Waiter> admitted = new ArrayList<>();
            synchronized (MemoryBudget.this) {
                pool.used -= heldBytes;
                heldBytes = 0;
                acquiredBytes = 0;
                while (!waiters.isEmpty() && waiters.element().lease.tryGrowTo(waiters.element().bytes, true)) {
                    waitingBodyBytes -= waiters.element().bodyBytes;
                    admitted.add(waiters.remove());
                }
            }
            admitted.forEach(each -> each.executor.execute(() -> each.granted.complete(null)));
        }
    }

    public Lease newLease() {
        return new Lease();
    }

    long requestBytesMax() {
        return requestBytesMax;
    }

    public synchronized long usedBytes() {
        return shared.used + reserved.used;
    }
}
