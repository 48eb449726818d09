package dev.quorumgate.storage.rocks;

import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.CompressionType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;

/** Options of the database, including important defaults. One thread at a time writes the database, and it is read only at a start. */
final class RocksSettings {
    private static final long MEMTABLE_BYTES_MIN = 1L << 20;
    private static final long MEMTABLE_BYTES_MAX = 16L << 20;
    private static final long MEMTABLE_BYTES_PER_SERIES = 32;
    private static final int MEMTABLES = 2;
    private static final long BLOCK_CACHE_BYTES = 1L << 20;

    /** Eight times the default: the database is only read in order, and larger blocks compress better. */
    private static final long BLOCK_BYTES = 32L << 10;

    /** Twice the default. Pushes go to all groups, so each compaction rewrites the whole database. */
    private static final int FILES_PER_COMPACTION = 8;

    /** Each flush appends to the MANIFEST, and each snapshot copies it. RocksDB raises this limit if the list of live files needs more. */
    static final long MANIFEST_BYTES = 64L << 10;

    private RocksSettings() {}

    /** Each compaction rewrites the whole database, so only a large one gains from a large memtable. */
    static long memtableBytes(long series) {
        return Long.highestOneBit(
                Math.max(MEMTABLE_BYTES_MIN, Math.min(MEMTABLE_BYTES_MAX, MEMTABLE_BYTES_PER_SERIES * series)));
    }

    static Options options() {
        // The options keep the cache itself. This closes only the handle.
        try (LRUCache cache = new LRUCache(BLOCK_CACHE_BYTES)) {
            return options(cache);
        }
    }

    private static Options options(LRUCache cache) {
        return new Options()
                .setCreateIfMissing(true)
                .setWriteBufferSize(MEMTABLE_BYTES_MAX)
                .setMaxWriteBufferNumber(MEMTABLES)
                .setMaxBackgroundJobs(2)
                .setAllowConcurrentMemtableWrite(false)
                .setEnableWriteThreadAdaptiveYield(false)
                .setCompressionType(CompressionType.LZ4_COMPRESSION)
                .setTableFormatConfig(
                        new BlockBasedTableConfig().setBlockCache(cache).setBlockSize(BLOCK_BYTES))
                .setLevel0FileNumCompactionTrigger(FILES_PER_COMPACTION)
                .setMaxOpenFiles(256)
                .setMaxManifestFileSize(MANIFEST_BYTES)
                // The next start discards the open database, so it need not be saved when the node stops.
                .setAvoidFlushDuringShutdown(true)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setKeepLogFileNum(2)
                .setStatsDumpPeriodSec(0);
    }
}
