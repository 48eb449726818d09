package dev.quorumgate.storage.rocks;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.quorumgate.proto.store.MetaRecord;
import dev.quorumgate.state.view.StateView;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Reads the records of a store that is not in use. For one thread at a time. */
public final class ReadOnlyStore implements RecordCursor, Closeable {
    private final String name;
    private final Options options;
    private final RocksDB database;
    private final StoreScan records;

    private ReadOnlyStore(String name, Options options, RocksDB database) {
        this.name = name;
        this.options = options;
        this.database = database;
        this.records = new StoreScan(name, database);
    }

    /**
     * The meta record of a store.
     *
     * @param appliedTerm term of the entry at {@code position}
     */
    public record About(String clusterId, int formatVersion, long appliedTerm, StateView.Position position) {}

    /**
     * Opens the store in {@code directory}. RocksDB writes a log there, so this must be a copy of a snapshot, not the snapshot
     * itself.
     *
     * @param origin the snapshot, for messages
     * @throws CorruptStoreException if the store is damaged
     */
    public static ReadOnlyStore open(Path directory, Path origin) throws IOException {
        NativeLibrary.load(directory);
        String name = "the store in '" + origin + "'";
        Options options = RocksSettings.options().setCreateIfMissing(false);
        try {
            return new ReadOnlyStore(name, options, RocksDB.openReadOnly(options, directory.toString()));
        } catch (RocksDBException e) {
            options.close();
            throw CorruptStoreException.of(name + " cannot be opened: " + e.getMessage(), e);
        }
    }

    /**
     * Returns the meta record.
     *
     * @throws CorruptStoreException if it is missing or damaged
     */
    public About about() throws IOException {
        try {
            byte @Nullable [] value = database.get(StoreKeys.meta());
            if (value == null) {
                throw new CorruptStoreException(name + " has no meta record");
            }
            MetaRecord meta = StoreRecords.meta(value);
            return new About(
                    meta.getClusterId(), meta.getFormatVersion(), meta.getAppliedTerm(), StoreRecords.position(meta));
        } catch (RocksDBException e) {
            throw CorruptStoreException.ofReading(name, e);
        } catch (InvalidProtocolBufferException | IllegalStateException e) {
            throw new CorruptStoreException(name + " is damaged: " + e.getMessage(), e);
        }
    }

    /**
     * Reads all tables and compares their checksums.
     *
     * @param index the log index that the store should hold; with a damaged MANIFEST, it may open at an earlier one
     * @throws CorruptStoreException if the store is damaged
     */
    public void verify(long index) throws IOException {
        try {
            database.verifyChecksum();
        } catch (RocksDBException e) {
            throw CorruptStoreException.ofReading(name, e);
        }
        long found = about().position().appliedIndex();
        if (found != index) {
            throw new CorruptStoreException(name + " is damaged: it holds log index " + found + ", not " + index);
        }
    }

    @Override
    public boolean next() throws IOException {
        return records.next();
    }

    @Override
    public byte[] key() {
        return records.key();
    }

    @Override
    public byte[] value() {
        return records.value();
    }

    @Override
    public void close() {
        records.close();
        database.close();
        options.close();
    }
}
