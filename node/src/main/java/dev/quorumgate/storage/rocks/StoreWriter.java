package dev.quorumgate.storage.rocks;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.quorumgate.proto.store.MetaRecord;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.rocksdb.Checkpoint;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteOptions;

/**
 * Copies the records of an existing store into a new store with a different cluster ID. Single-use, and not
 * thread-safe.
 */
public final class StoreWriter implements Closeable {
    private final String clusterId;
    private final Options options;
    private final RocksDB database;
    private final WriteOptions noWalOptions = new WriteOptions().setDisableWAL(true);

    private StoreWriter(String clusterId, Options options, RocksDB database) {
        this.clusterId = clusterId;
        this.options = options;
        this.database = database;
    }

    /**
     * Opens a writer on a temporary database.
     *
     * @param workDirectory an empty working directory, which can be deleted afterwards
     * @param clusterId the cluster ID to write to the meta record
     */
    public static StoreWriter open(Path workDirectory, String clusterId) throws IOException {
        Files.createDirectories(workDirectory);
        NativeLibrary.load(workDirectory);
        Options options = RocksSettings.createOptions();
        try {
            return new StoreWriter(clusterId, options, RocksDB.open(options, workDirectory.toString()));
        } catch (RocksDBException e) {
            options.close();
            throw new IOException("cannot write a store in '" + workDirectory + "': " + e.getMessage(), e);
        }
    }

    public void put(byte[] key, byte[] value) throws IOException {
        try {
            database.put(noWalOptions, key, StoreKeys.isMetaKey(key) ? replaceClusterId(value) : value);
        } catch (RocksDBException e) {
            throw new IOException("cannot write a store: " + e.getMessage(), e);
        }
    }

    private byte[] replaceClusterId(byte[] value) throws InvalidProtocolBufferException {
        MetaRecord meta = StoreRecords.decodeMeta(value);
        return StoreRecords.encodeMeta(
                meta.getFormatVersion(),
                meta.getLogFormat(),
                clusterId,
                meta.getAppliedTerm(),
                StoreRecords.decodePosition(meta));
    }

    /** Flushes all records, and creates the finished store in {@code target}, which must not exist. */
    public void finish(Path target) throws IOException {
        try (Checkpoint checkpoint = Checkpoint.create(database)) {
            checkpoint.createCheckpoint(target.toString());
        } catch (RocksDBException e) {
            throw new IOException("cannot write a store to '" + target + "': " + e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        noWalOptions.close();
        database.close();
        options.close();
    }
}
