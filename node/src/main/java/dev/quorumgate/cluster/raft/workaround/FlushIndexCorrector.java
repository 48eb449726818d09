package dev.quorumgate.cluster.raft.workaround;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Corrects the Ratis flush index (the last entry on disk) during a log truncation. When a new leader replaces
 * uncommitted entries, the new entries enter the Ratis cache immediately, but the flush index is lowered only after the
 * log writer has removed the old entries. Until then, the new entries would appear to be on disk. Thread-safe.
 *
 * <p>Remove this class when Ratis lowers the index together with the cache, or with {@link AppendReplyInterceptor}.
 */
public final class FlushIndexCorrector {
    private static final long NONE = Long.MAX_VALUE;

    @GuardedBy("this")
    private long firstTruncatedIndex = NONE;

    @GuardedBy("this")
    private int pendingTruncations;

    /**
     * Records that Ratis has truncated its log cache, starting at {@code index}.
     *
     * @return a future whose {@code get} the Ratis log writer calls after truncating the files, right before it lowers
     *     the flush index
     */
    public synchronized CompletableFuture<Void> onCacheTruncated(long index) {
        firstTruncatedIndex = Math.min(firstTruncatedIndex, index);
        pendingTruncations++;
        return new CompletableFuture<>() {
            @Override
            public @Nullable Void get() {
                onDiskTruncated();
                return null;
            }
        };
    }

    private synchronized void onDiskTruncated() {
        pendingTruncations = Math.max(0, pendingTruncations - 1);
    }

    /**
     * Records that the Ratis log writer has moved on to later entries, which ends the correction unless a truncation is
     * pending.
     */
    public synchronized void onFlush() {
        if (pendingTruncations == 0) {
            firstTruncatedIndex = NONE;
        }
    }

    /**
     * Clears all pending truncations after a snapshot has replaced the log, which leaves the log writer without pending
     * work.
     */
    public synchronized void reset() {
        pendingTruncations = 0;
        firstTruncatedIndex = NONE;
    }

    /** Returns the index of the last log entry that is guaranteed to be on disk. */
    public synchronized long durableIndex(long flushIndex) {
        return Math.min(flushIndex, firstTruncatedIndex - 1);
    }
}
