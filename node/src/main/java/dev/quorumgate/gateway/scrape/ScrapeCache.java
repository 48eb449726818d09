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
 */
public final class ScrapeCache {
    /** The estimated heap size of a cache entry without chunks. */
    private static final int ENTRY_BYTES = 192;

    /** The number of scrapes after which an unused combination of encoding and compression is evicted. */
    static final int UNUSED_SCRAPES_MAX = 100;

    private final long budget;
    private final Map<Form, Long> lastScrapeOfForm = new HashMap<>();
    private Map<Leaf<?, ?>, Entry> entries = new HashMap<>();
    private long limit;
    private long bytes;
    private long scrapes;

    /** A combination of exposition encoding and compression. Each combination is cached separately. */
    record Form(ExpositionFormat.Encoding encoding, Compression compression) {}

    /** Creates a cache that uses at most {@code budget} bytes. */
    public ScrapeCache(long budget) {
        this.budget = budget;
        this.limit = budget;
    }

    /** Returns the estimated heap size of the cache. */
    public synchronized long bytes() {
        return bytes;
    }

    /** Limits further growth of the cache to the given number of bytes, within the overall budget. */
    public synchronized void limitGrowth(long room) {
        limit = Math.min(budget, bytes + room);
    }

    /** Evicts all entries, and suspends caching until {@link #limitGrowth} is called. */
    public synchronized void giveWay() {
        entries.values().forEach(Entry::drop);
        entries = new HashMap<>();
        limit = 0;
    }

    /** Records the start of a scrape, and returns its sequence number. */
    synchronized long begin(Form form) {
        lastScrapeOfForm.put(form, ++scrapes);
        return scrapes;
    }

    /**
     * Evicts unused cache entries after a scrape has completed.
     *
     * @param isOfAllGroups true if the scrape was unfiltered, and so has visited every existing block
     */
    synchronized void sweep(long scrape, boolean isOfAllGroups) {
        long recent = scrapes - UNUSED_SCRAPES_MAX;
        long oldestKept = isOfAllGroups ? scrape : recent;
        entries.values().removeIf(entry -> {
            if (entry.lastScrape < oldestKept) {
                entry.drop();
            }
            return !entry.isKept;
        });
        if (lastScrapeOfForm.values().removeIf(last -> last < recent)) {
            entries.values().forEach(Entry::dropUnusedForms);
        }
    }

    /** Returns a placeholder entry that is not in the cache and stores no chunks. */
    Entry none() {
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
            Entry known = entries.get(leaf);
            if (known == null && bytes + ENTRY_BYTES > limit) {
                return none();
            }
            if (known != null && known.version == version) {
                known.lastScrape = scrapes;
                return known;
            }
        }
        return compared(leaf, version, fingerprint.getAsLong());
    }

    private synchronized Entry compared(Leaf<?, ?> leaf, long version, long fingerprint) {
        Entry entry = entries.get(leaf);
        if (entry == null || entry.fingerprint != fingerprint) {
            Entry outdated = entry;
            entry = new Entry(fingerprint);
            if (outdated != null) {
                entry.hasForeignLabels = outdated.hasForeignLabels; // a label change would have replaced the leaf
                outdated.drop();
                entries.remove(leaf);
            }
            if (bytes + ENTRY_BYTES <= limit) {
                bytes += ENTRY_BYTES;
                entry.isKept = true;
                entries.put(leaf, entry);
            }
        }
        entry.version = version;
        entry.lastScrape = scrapes;
        return entry;
    }

    /** The cached chunks of a block, for one encoding and compression. May hold only a prefix of the block. */
    private static final class Pieces {
        private final Form form;
        private final List<EncodedChunk> list = new ArrayList<>(1);
        private boolean isComplete;

        Pieces(Form form) {
            this.form = form;
        }

        long bytes() {
            return list.stream().mapToLong(EncodedChunk::heapBytes).sum();
        }
    }

    /**
     * The cached chunks and properties of one version of a {@link ScrapeBlock}. The cache's lock guards the
     * non-volatile fields.
     */
    final class Entry {
        volatile @Nullable Boolean hasForeignLabels;
        volatile @Nullable Boolean isAllowedInOpenMetrics;
        volatile @Nullable Boolean hasExemplars;
        volatile long protobufLength = -1;

        private final long fingerprint;
        private final List<Pieces> forms = new ArrayList<>(1);
        private long version;
        private long lastScrape;
        private boolean isKept;

        private Entry(long fingerprint) {
            this.fingerprint = fingerprint;
        }

        /** Returns the chunk at the given position in the block, or null if it is not cached. */
        @Nullable
        EncodedChunk piece(Form form, int position) {
            synchronized (ScrapeCache.this) {
                Pieces pieces = find(form);
                return pieces != null && position < pieces.list.size() ? pieces.list.get(position) : null;
            }
        }

        /** Returns whether the block is known to consist of exactly {@code count} chunks. */
        boolean endsAfter(Form form, int count) {
            synchronized (ScrapeCache.this) {
                Pieces pieces = find(form);
                return pieces != null && pieces.isComplete && pieces.list.size() == count;
            }
        }

        /** Caches a chunk if it fits within the memory limit and all preceding chunks of the block are cached. */
        void keep(Form form, int position, EncodedChunk piece) {
            synchronized (ScrapeCache.this) {
                Pieces known = find(form);
                Pieces pieces = known == null ? new Pieces(form) : known;
                int count = pieces.list.size();
                long more = piece.heapBytes()
                        - (position < count ? pieces.list.get(position).heapBytes() : 0);
                // Uncompressed text is ten times as large, and must leave space for the compressed chunks that
                // Prometheus requests.
                long most = form.compression == Compression.IDENTITY ? Math.min(limit, budget / 2) : limit;
                if (!isKept || position > count || bytes + more > most) {
                    return;
                }
                bytes += more;
                if (position < count) {
                    pieces.list.set(position, piece);
                } else {
                    pieces.list.add(piece);
                }
                if (known == null) {
                    forms.add(pieces);
                }
            }
        }

        /** Marks the block as completely cached, if all of its {@code count} chunks are in the cache. */
        void end(Form form, int count) {
            synchronized (ScrapeCache.this) {
                Pieces pieces = find(form);
                if (pieces != null && pieces.list.size() == count) {
                    pieces.isComplete = true;
                }
            }
        }

        private @Nullable Pieces find(Form form) {
            for (Pieces pieces : forms) {
                if (pieces.form.equals(form)) {
                    return pieces;
                }
            }
            return null;
        }

        private void dropUnusedForms() {
            forms.removeIf(pieces -> {
                boolean isUnused = !lastScrapeOfForm.containsKey(pieces.form);
                bytes -= isUnused ? pieces.bytes() : 0;
                return isUnused;
            });
        }

        private void drop() {
            bytes -= ENTRY_BYTES + forms.stream().mapToLong(Pieces::bytes).sum();
            forms.clear();
            isKept = false;
        }
    }
}
