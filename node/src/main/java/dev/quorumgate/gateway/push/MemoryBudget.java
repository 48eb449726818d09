package dev.quorumgate.gateway.push;

import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.gateway.request.Reason;
import dev.quorumgate.gateway.request.RequestException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the memory that all requests use together. Some is reserved for small requests, and a request that is alone may use twice the limit, or
 * it could never succeed. Thread-safe.
 */
public final class MemoryBudget {
    private static final int HEAP_PART = 4;

    private static final int ALONE_FACTOR = 2;

    /** A request is small if it uses at most this part of the limit. */
    private static final int SMALL_PART = 64;

    /** What small requests may use in addition, as a part of the limit. */
    private static final int RESERVED_PART = 8;

    private final long limit;
    private final Pool shared;
    private final Pool reserved;

    /** The budget of a node: a quarter of its heap. */
    public static MemoryBudget ofThisProcess() {
        return new MemoryBudget(Runtime.getRuntime().maxMemory() / HEAP_PART);
    }

    public MemoryBudget(long limit) {
        this.limit = limit;
        this.shared = new Pool(limit);
        this.reserved = new Pool(limit / RESERVED_PART);
    }

    private static final class Pool {
        private final long limit;
        private final AtomicLong used = new AtomicLong();

        Pool(long limit) {
            this.limit = limit;
        }

        /** Takes the memory of one request, unless it and others need too much. */
        boolean take(long bytes) {
            long all = used.addAndGet(bytes);
            boolean fits = all <= limit || all == bytes;
            if (!fits) {
                used.addAndGet(-bytes);
            }
            return fits;
        }
    }

    /** The memory of one request; free again when it is closed. Used by one thread. */
    public final class Share implements AutoCloseable {
        private long own;
        private Pool pool = reserved;

        /**
         * Uses more memory.
         *
         * @throws RequestException if there is too little now (503), or never enough (413); nothing more is used then
         */
        public void take(long bytes) {
            long wanted = own + bytes;
            if (wanted > ALONE_FACTOR * limit) {
                throw new RequestException(
                        Reason.TOO_LARGE,
                        "the request may need " + wanted + " bytes of memory, and this node has " + ALONE_FACTOR * limit
                                + " for one; push less at a time, or give the node more memory (" + Alarm.HEAP_SETTING
                                + ")");
            }
            synchronized (MemoryBudget.this) { // no other request may take what this one gives back for a moment
                close();
                if (wanted <= limit / SMALL_PART && reserved.take(wanted)) {
                    pool = reserved;
                } else if (shared.take(wanted)) {
                    pool = shared;
                } else {
                    pool.used.addAndGet(own);
                    throw new RequestException(
                            Reason.UNAVAILABLE,
                            "other requests use " + (shared.used.get() - (pool == shared ? own : 0))
                                    + " bytes of memory for their bodies; try again soon");
                }
                own = wanted;
            }
        }

        @Override
        public void close() {
            pool.used.addAndGet(-own);
        }
    }

    public Share share() {
        return new Share();
    }
}
