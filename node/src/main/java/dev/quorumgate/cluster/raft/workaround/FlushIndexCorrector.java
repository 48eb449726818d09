package dev.quorumgate.cluster.raft.workaround;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Corrects Ratis's index of the last entry on disk while entries are being dropped. When a new leader replaces uncommitted
 * entries, the new ones are in Ratis's cache immediately. But Ratis lowers the index only when its writer has dropped the
 * old ones, and until then the new entries would seem to be on disk. Thread-safe.
 */
public final class FlushIndexCorrector {
    private static final long NONE = Long.MAX_VALUE;

    @GuardedBy("this")
    private long first = NONE;

    @GuardedBy("this")
    private int pending;

    /**
     * Records that Ratis has dropped the entries from an index on in its cache.
     *
     * @return the future that Ratis's writer completes when it has dropped them on disk, right before it lowers its index
     */
    public synchronized CompletableFuture<Void> dropFrom(long index) {
        first = Math.min(first, index);
        pending++;
        return new CompletableFuture<>() {
            @Override
            public @Nullable Void get() {
                droppedOnDisk();
                return null;
            }
        };
    }

    private synchronized void droppedOnDisk() {
        pending = Math.max(0, pending - 1);
    }

    /** Records that Ratis's writer continues with later entries. */
    public synchronized void flush() {
        if (pending == 0) {
            first = NONE;
        }
    }

    /** Records that a snapshot has replaced the log, so that Ratis's writer has no pending work. */
    public synchronized void forget() {
        pending = 0;
        first = NONE;
    }

    /** The last entry that is certainly on disk. */
    public synchronized long onDisk(long flushIndex) {
        return Math.min(flushIndex, first - 1);
    }
}
