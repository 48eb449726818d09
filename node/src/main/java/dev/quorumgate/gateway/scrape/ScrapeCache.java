package dev.quorumgate.gateway.scrape;

import dev.quorumgate.common.tree.Leaf;
import dev.quorumgate.metrics.write.ExpositionFormat;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Caches rendered {@link ScrapeBlock}s for later scrapes, within a memory budget. Scrapes fetch one chunk at a time, so
 * the whole cache can be freed at any moment, however slow the clients are. Thread-safe.
 *
 * <p>A full cache rejects new entries instead of evicting valid ones. Every scrape reads all blocks in the same order,
 * so the least recently used block is the next one needed.
 *
 * <p>Uncompressed text is cached only while the cache is less than half full. A complete scrape evicts the blocks that
 * it did not visit.
 */
public final class ScrapeCache {
    /** The estimated heap size of a cache entry without chunks. */
    private static final int ENTRY_BYTES = 192;

    /** The number of scrapes after which an unused combination of encoding and compression is evicted. */
    static final int UNUSED_SCRAPES_MAX = 100;

    private final long budget;
    private final Map<Variant, Long> lastScrapeByVariant = new HashMap<>();
    private Map<Leaf<?, ?>, Entry> entries = new HashMap<>();
    private long limit;
    private long bytes;
    private long scrapeCount;

    /** A combination of exposition encoding and compression. Each combination is cached separately. */
    record Variant(ExpositionFormat.Encoding encoding, Compression compression) {}

    /** Creates a cache that uses at most {@code budget} bytes. */
    public ScrapeCache(long budget) {
        this.budget = budget;
        this.limit = budget;
    }

    /** Returns the estimated heap size of the cache. */
    public synchronized long heapBytes() {
        return bytes;
    }

    /** Limits further growth of the cache to the given number of bytes, within the overall budget. */
    public synchronized void limitGrowth(long headroomBytes) {
        limit = Math.min(budget, bytes + headroomBytes);
    }

    /** Evicts all entries, and suspends caching until {@link #limitGrowth} is called. */
    public synchronized void clearAndSuspend() {
        entries.values().forEach(Entry::evict);
        entries = new HashMap<>();
        limit = 0;
    }

    /** Records the start of a scrape, and returns its sequence number. */
    synchronized long recordScrapeStart(Variant variant) {
        lastScrapeByVariant.put(variant, ++scrapeCount);
        return scrapeCount;
    }

    /**
     * Evicts unused cache entries after a scrape has completed.
     *
     * @param coversAllGroups true if the scrape was unfiltered, and so has visited every existing block
     */
    synchronized void evictUnused(long scrapeNumber, boolean coversAllGroups) {
        long unusedCutoff = scrapeCount - UNUSED_SCRAPES_MAX;
        long oldestKept = coversAllGroups ? scrapeNumber : unusedCutoff;
        entries.values().removeIf(entry -> {
            if (entry.lastScrape < oldestKept) {
                entry.evict();
            }
            return !entry.isCached;
        });
        if (lastScrapeByVariant.values().removeIf(last -> last < unusedCutoff)) {
            entries.values().forEach(Entry::evictUnusedVariants);
        }
    }

    /** Returns a placeholder entry that is not in the cache and stores no chunks. */
    Entry newUncachedEntry() {
        return new Entry(0);
    }

    /**
     * Returns the cache entry for a leaf of the metric name index. A leaf stays the same when only its groups' values
     * change, so an entry with outdated values is replaced.
     *
     * @param version the state version; equal versions imply equal values
     * @param fingerprint computes a hash of the values; called only for a new version
     */
    Entry entryFor(Leaf<?, ?> leaf, long version, LongSupplier fingerprint) {
        synchronized (this) {
            Entry existing = entries.get(leaf);
            if (existing == null && bytes + ENTRY_BYTES > limit) {
                return newUncachedEntry();
            }
            if (existing != null && existing.version == version) {
                existing.lastScrape = scrapeCount;
                return existing;
            }
        }
        return revalidateEntry(leaf, version, fingerprint.getAsLong());
    }

    private synchronized Entry revalidateEntry(Leaf<?, ?> leaf, long version, long fingerprint) {
        Entry entry = entries.get(leaf);
        if (entry == null || entry.fingerprint != fingerprint) {
            Entry outdated = entry;
            entry = new Entry(fingerprint);
            if (outdated != null) {
                entry.hasNonLegacyLabels = outdated.hasNonLegacyLabels; // a label change would have replaced the leaf
                outdated.evict();
                entries.remove(leaf);
            }
            if (bytes + ENTRY_BYTES <= limit) {
                bytes += ENTRY_BYTES;
                entry.isCached = true;
                entries.put(leaf, entry);
            }
        }
        entry.version = version;
        entry.lastScrape = scrapeCount;
        return entry;
    }

    /** The cached chunks of a block, for one encoding and compression. May hold only a prefix of the block. */
    private static final class CachedChunks {
        private final Variant variant;
        private final List<EncodedChunk> list = new ArrayList<>(1);
        private boolean isComplete;

        CachedChunks(Variant variant) {
            this.variant = variant;
        }

        long heapBytes() {
            return list.stream().mapToLong(EncodedChunk::heapBytes).sum();
        }
    }

    /**
     * The cached chunks and properties of one version of a {@link ScrapeBlock}. The cache's lock guards the
     * non-volatile fields.
     */
    final class Entry {
        volatile @Nullable Boolean hasNonLegacyLabels;
        volatile @Nullable Boolean isAllowedInOpenMetrics;
        volatile @Nullable Boolean hasExemplars;
        volatile @Nullable ProtobufLength protobufLength;

        private final long fingerprint;
        private final List<CachedChunks> variants = new ArrayList<>(1);
        private long version;
        private long lastScrape;
        private boolean isCached;

        private Entry(long fingerprint) {
            this.fingerprint = fingerprint;
        }

        /** Returns the chunk at the given position in the block, or null if it is not cached. */
        @Nullable
        EncodedChunk findChunk(Variant variant, int position) {
            synchronized (ScrapeCache.this) {
                CachedChunks chunks = findChunks(variant);
                return chunks != null && position < chunks.list.size() ? chunks.list.get(position) : null;
            }
        }

        /** Returns whether the block is known to consist of exactly {@code count} chunks. */
        boolean hasTotalChunkCount(Variant variant, int count) {
            synchronized (ScrapeCache.this) {
                CachedChunks chunks = findChunks(variant);
                return chunks != null && chunks.isComplete && chunks.list.size() == count;
            }
        }

        /** Caches a chunk if it fits within the memory limit and all preceding chunks of the block are cached. */
        void cacheChunk(Variant variant, int position, EncodedChunk chunk) {
            synchronized (ScrapeCache.this) {
                CachedChunks existing = findChunks(variant);
                CachedChunks chunks = existing == null ? new CachedChunks(variant) : existing;
                int count = chunks.list.size();
                long addedBytes = chunk.heapBytes()
                        - (position < count ? chunks.list.get(position).heapBytes() : 0);
                // Uncompressed text is ten times as large, and must leave space for the compressed chunks that
                // Prometheus requests.
                long bytesMax = variant.compression == Compression.IDENTITY ? Math.min(limit, budget / 2) : limit;
                if (!isCached || position > count || bytes + addedBytes > bytesMax) {
                    return;
                }
                bytes += addedBytes;
                if (position < count) {
                    chunks.list.set(position, chunk);
                } else {
                    chunks.list.add(chunk);
                }
                if (existing == null) {
                    variants.add(chunks);
                }
            }
        }

        /** Marks the block as completely cached, if all of its {@code count} chunks are in the cache. */
        void markComplete(Variant variant, int count) {
            synchronized (ScrapeCache.this) {
                CachedChunks chunks = findChunks(variant);
                if (chunks != null && chunks.list.size() == count) {
                    chunks.isComplete = true;
                }
            }
        }

        private @Nullable CachedChunks findChunks(Variant variant) {
            for (CachedChunks chunks : variants) {
                if (chunks.variant.equals(variant)) {
                    return chunks;
                }
            }
            return null;
        }

        private void evictUnusedVariants() {
            variants.removeIf(chunks -> {
                boolean isUnused = !lastScrapeByVariant.containsKey(chunks.variant);
                bytes -= isUnused ? chunks.heapBytes() : 0;
                return isUnused;
            });
        }

        private void evict() {
            bytes -= ENTRY_BYTES
                    + variants.stream().mapToLong(CachedChunks::heapBytes).sum();
            variants.clear();
            isCached = false;
        }
    }
}
