package dev.quorumgate.storage.rocks;

import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.CompressionType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;

/**
 * The RocksDB options, including defaults that matter. They are tuned for a database that has one writer at a time, and
 * is read only at startup.
 */
final class RocksSettings {
    private static final long MEMTABLE_BYTES_MIN = 1L << 20;
    private static final long MEMTABLE_BYTES_MAX = 16L << 20;
    private static final long MEMTABLE_BYTES_PER_SERIES = 32;
    private static final int MEMTABLES = 2;
    private static final long BLOCK_CACHE_BYTES = 1L << 20;

    /**
     * The block size, eight times RocksDB's default. The database is only read sequentially, and larger blocks compress
     * better.
     */
    private static final long BLOCK_BYTES = 32L << 10;

    /**
     * The number of level-0 files that triggers a compaction, twice RocksDB's default. Pushes are spread over all
     * groups, so each compaction rewrites the whole database.
     */
    private static final int FILES_PER_COMPACTION = 8;

    /**
     * The MANIFEST size limit, which is low because each flush appends to the file and each snapshot copies it. RocksDB
     * raises the limit if the list of live files needs more space.
     */
    static final long MANIFEST_BYTES = 64L << 10;

    private RocksSettings() {}

    /**
     * Returns the memtable size for the given number of series. Each compaction rewrites the whole database, so only a
     * large database benefits from a large memtable.
     */
    static long memtableBytes(long seriesCount) {
        return Long.highestOneBit(
                Math.max(MEMTABLE_BYTES_MIN, Math.min(MEMTABLE_BYTES_MAX, MEMTABLE_BYTES_PER_SERIES * seriesCount)));
    }

    static Options createOptions() {
        // The options retain the native cache. Only the Java handle is closed.
        try (LRUCache cache = new LRUCache(BLOCK_CACHE_BYTES)) {
            return createOptions(cache);
        }
    }

    private static Options createOptions(LRUCache cache) {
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
                // The next startup discards the open database, so it need not be flushed at shutdown.
                .setAvoidFlushDuringShutdown(true)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setKeepLogFileNum(2)
                .setStatsDumpPeriodSec(0);
    }
}
