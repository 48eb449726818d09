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
 * Keeps rendered blocks for later scrapes, within a budget. Scrapes take one piece at a time, so everything can be dropped at any moment,
 * however slow their clients are. Thread-safe.
 *
 * <p>A full cache takes no more, and evicts nothing that is valid. Each scrape reads all blocks in the same order, so the least recently
 * used one is the next one that is needed.
 */
public final class ScrapeCache {
    /** The estimated size of the objects of an entry without pieces. */
    private static final int ENTRY_BYTES = 192;

    /** A form is dropped when this number of scrapes have not asked for it. */
    static final int UNUSED_SCRAPES_MAX = 100;

    private final long budget;
    private final Map<Form, Long> lastScrapeOfForm = new HashMap<>();
    private Map<Leaf<?, ?>, Entry> entries = new HashMap<>();
    private long limit;
    private long bytes;
    private long scrapes;

    /** An encoding with a compression. */
    record Form(ExpositionFormat.Encoding encoding, Compression compression) {}

    /** Creates a cache of at most this number of bytes. */
    public ScrapeCache(long budget) {
        this.budget = budget;
        this.limit = budget;
    }

    /** Returns the estimated size on the heap. */
    public synchronized long bytes() {
        return bytes;
    }

    /** Lets the cache grow by at most this number of bytes from now on. */
    public synchronized void limitGrowth(long room) {
        limit = Math.min(budget, bytes + room);
    }

    /** Drops everything, and keeps nothing until {@link #limitGrowth} allows it. */
    public synchronized void giveWay() {
        entries.values().forEach(Entry::drop);
        entries = new HashMap<>();
        limit = 0;
    }

    /** Records that a scrape begins, and returns its number. */
    synchronized long begin(Form form) {
        lastScrapeOfForm.put(form, ++scrapes);
        return scrapes;
    }

    /**
     * Drops what is no longer needed, after a complete scrape.
     *
     * @param isOfAllGroups whether it has used each block that exists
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

    /** Returns an entry that keeps no pieces. */
    Entry none() {
        return new Entry(0);
    }

    /**
     * Returns the entry for a leaf of the index of names. The leaf stays the same when its groups get new values, so an entry for other values
     * is replaced.
     *
     * @param version equal versions have equal values
     * @param fingerprint of the values; only needed for a new version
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
                entry.hasForeignLabels = outdated.hasForeignLabels; // other labels would have replaced the leaf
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

    /** The first pieces of a block in one form. */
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

    /** What is known about one version of a block. The lock of the cache guards the fields that are not volatile. */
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

        /** Returns a piece by its position in the block; null if it is not kept. */
        @Nullable
        EncodedChunk piece(Form form, int position) {
            synchronized (ScrapeCache.this) {
                Pieces pieces = find(form);
                return pieces != null && position < pieces.list.size() ? pieces.list.get(position) : null;
            }
        }

        /** Returns whether the block is known to consist of this number of pieces. */
        boolean endsAfter(Form form, int count) {
            synchronized (ScrapeCache.this) {
                Pieces pieces = find(form);
                return pieces != null && pieces.isComplete && pieces.list.size() == count;
            }
        }

        /** Keeps a piece, if there is room and all pieces before it are kept. */
        void keep(Form form, int position, EncodedChunk piece) {
            synchronized (ScrapeCache.this) {
                Pieces known = find(form);
                Pieces pieces = known == null ? new Pieces(form) : known;
                int count = pieces.list.size();
                long more = piece.heapBytes()
                        - (position < count ? pieces.list.get(position).heapBytes() : 0);
                // Prometheus asks for compression, and plain text is ten times as large. It must leave room.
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

        /** Records that the block consists of this number of pieces. */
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
