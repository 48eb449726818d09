package dev.quorumgate.storage.rocks;

import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.view.StateView;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Checkpoint;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/** The open database of one node. For one thread at a time. */
public final class GroupStore implements Closeable {
    /** Format of the records. A store with a higher version is not opened. */
    public static final int FORMAT_VERSION = 6;

    private static final int FORMAT_WITHOUT_CHECKS = 5;
    private static final int FORMAT_WITHOUT_LOG_FORMAT = 4;
    private static final int FORMAT_WITHOUT_BACKLOG = 3;
    private static final int FORMAT_WITHOUT_RULES = 2;
    private static final int FORMAT_WITHOUT_HISTORY = 1;

    private final Path directory;
    private final String clusterId;
    private final Options options;
    private final RocksDB database;
    private final WriteBatch batch = new WriteBatch();
    /** The Raft log is the write-ahead log. */
    private final WriteOptions unlogged = new WriteOptions().setDisableWAL(true);

    /** The view that the records correspond to; null until they were read. */
    private @Nullable StateView written;

    private long memtableBytes;

    private GroupStore(Path directory, String clusterId, Options options, RocksDB database) {
        this.directory = directory;
        this.clusterId = clusterId;
        this.options = options;
        this.database = database;
    }

    /** The content of a store: the view, and the term of the last entry in it. */
    public record Content(StateView groups, long appliedTerm) {}

    /**
     * Opens the database in {@code directory}, or creates an empty one.
     *
     * @throws CorruptStoreException if it is damaged
     * @throws IOException if it is in use, or the disk fails
     */
    public static GroupStore open(Path directory, String clusterId) throws IOException {
        Files.createDirectories(directory);
        NativeLibrary.load(directory);
        Options options = RocksSettings.options();
        try {
            return new GroupStore(directory, clusterId, options, RocksDB.open(options, directory.toString()));
        } catch (RocksDBException e) {
            options.close();
            throw CorruptStoreException.of("cannot open the store in '" + directory + "': " + e.getMessage(), e);
        }
    }

    /**
     * Reads everything, and checks that it is the data that was written.
     *
     * @throws CorruptStoreException if it is not, or belongs to another cluster
     * @throws NewerFormatException if a newer version has written it
     */
    public Content load() throws IOException {
        String name = "the store in '" + directory + "'";
        try (StoreScan records = new StoreScan(name, database)) {
            Content content = StoreLoader.load(name, clusterId, records);
            written = content.groups();
            return content;
        }
    }

    /** Returns the approximate size in memory and on disk. */
    public long bytes() {
        return unwrittenBytes() + figure("rocksdb.total-sst-files-size");
    }

    /** Returns the maximum number of bytes that are still to be written to disk. */
    public long unwrittenBytes() {
        return figure("rocksdb.cur-size-all-mem-tables");
    }

    private long figure(String property) {
        try {
            return database.getLongProperty(property);
        } catch (RocksDBException e) {
            throw new IllegalStateException("the store in '" + directory + "' does not know its size", e);
        }
    }

    /**
     * Writes what has changed since the last call, or since the store was loaded.
     *
     * @throws IOException if the disk fails; this store is then useless
     */
    public void write(StateView groups) throws IOException {
        if (written == null) {
            throw new IllegalStateException("the store in '" + directory + "' was not loaded");
        }
        sizeMemtable(RocksSettings.memtableBytes(groups.seriesCount()));
        new ViewWriter(database, unlogged, batch).write(written, groups);
        written = groups;
    }

    private void sizeMemtable(long bytes) throws IOException {
        try {
            if (bytes != memtableBytes) {
                database.setOptions(MutableColumnFamilyOptions.builder()
                        .setWriteBufferSize(bytes)
                        .setArenaBlockSize(bytes / 8)
                        .build());
                memtableBytes = bytes;
            }
        } catch (RocksDBException e) {
            throw new IOException("cannot write to the store in '" + directory + "': " + e.getMessage(), e);
        }
    }

    /**
     * Writes the view to disk, and creates a consistent copy in {@code target}, which must not exist. The copy shares files by hard
     * links.
     *
     * @param term term of the entry at the applied index of the view
     */
    public void checkpoint(StateView groups, long term, Path target) throws IOException {
        write(groups);
        try (Checkpoint checkpoint = Checkpoint.create(database)) {
            database.put(
                    unlogged,
                    StoreKeys.meta(),
                    StoreRecords.meta(formatOf(groups), groups.storedFormat(), clusterId, term, groups.position()));
            checkpoint.createCheckpoint(target.toString());
        } catch (RocksDBException e) {
            throw new IOException("cannot write a checkpoint to '" + target + "': " + e.getMessage(), e);
        }
    }

    /** A store has the lowest possible format, so that members of an earlier version can install its snapshots. */
    private static int formatOf(StateView groups) {
        return switch (groups.format()) {
            case LogFormat.READ_BY_ALL -> FORMAT_WITHOUT_HISTORY;
            case LogFormat.HISTORY -> FORMAT_WITHOUT_RULES;
            case LogFormat.RULES -> FORMAT_WITHOUT_BACKLOG;
            case LogFormat.BOUNDED_WORK -> FORMAT_WITHOUT_LOG_FORMAT;
            case LogFormat.FITTING_KEYS -> FORMAT_WITHOUT_CHECKS;
            default -> FORMAT_VERSION;
        };
    }

    @Override
    public void close() {
        unlogged.close();
        batch.close();
        database.close();
        options.close();
    }
}
