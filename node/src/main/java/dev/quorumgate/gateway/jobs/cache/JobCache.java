package dev.quorumgate.gateway.jobs.cache;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import dev.quorumgate.state.select.GroupSelector;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the latest results for each job, within a memory budget. The results reference no groups, which would keep
 * replaced metrics on the heap. Thread-safe.
 *
 * <p>A full cache rejects new entries instead of evicting valid ones. Every scrape reads all jobs in the same order, so
 * the least recently used entry is the next one needed.
 */
public final class JobCache {
    /** Longer than any usable scrape interval, so that only deleted jobs and former users lose their entries. */
    private static final Duration UNUSED_MAX = Duration.ofMinutes(10);

    private static final int ENTRY_BYTES = 200;

    /** A cache that keeps nothing, for results that no other request needs. */
    public static final JobCache NONE = new JobCache(0);

    /** A cached result. It must be immutable, and its reader must verify that it is still valid. */
    public interface Result {
        long heapBytes();
    }

    /**
     * Identifies a result.
     *
     * @param visibleGroups selects the groups that the client may scrape
     */
    public record Key<T extends Result>(Class<T> type, String job, List<GroupSelector> visibleGroups) {}

    private final long budget;
    private final AtomicLong bytes = new AtomicLong();
    private final Cache<Key<?>, Result> results = CacheBuilder.newBuilder()
            .expireAfterAccess(UNUSED_MAX)
            .<Key<?>, Result>removalListener(removed -> bytes.addAndGet(-bytesOf(removed.getKey(), removed.getValue())))
            .build();
    private volatile long limit;

    public JobCache(long budget) {
        this.budget = budget;
        this.limit = budget;
    }

    public <T extends Result> Optional<T> find(Key<T> key) {
        return Optional.ofNullable(results.getIfPresent(key)).map(key.type::cast);
    }

    /** Returns the size of the largest result that {@link #put} would keep. */
    public long availableBytes(Key<?> key) {
        return limit - bytes.get() + bytesOf(key, results.getIfPresent(key)) - overheadOf(key);
    }

    /** Replaces a result. If the new one does not fit, only removes the old one. */
    public <T extends Result> void put(Key<T> key, T result) {
        if (result.heapBytes() <= availableBytes(key)) {
            bytes.addAndGet(bytesOf(key, result));
            results.put(key, result);
        } else {
            results.invalidate(key);
        }
    }

    public long heapBytes() {
        return bytes.get();
    }

    /** Limits further growth of the cache to the given number of bytes, within the overall budget. */
    public void limitGrowth(long headroomBytes) {
        results.cleanUp();
        limit = Math.min(budget, bytes.get() + headroomBytes);
    }

    /** Evicts all entries, and suspends caching until {@link #limitGrowth} is called. */
    public void clearAndSuspend() {
        limit = 0;
        results.invalidateAll();
    }

    private static long bytesOf(@Nullable Key<?> key, @Nullable Result result) {
        return key == null || result == null ? 0 : overheadOf(key) + result.heapBytes();
    }

    private static long overheadOf(Key<?> key) {
        return ENTRY_BYTES + 2L * key.job.length();
    }
}
