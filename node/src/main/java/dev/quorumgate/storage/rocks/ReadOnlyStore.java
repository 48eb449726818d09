package dev.quorumgate.storage.rocks;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.quorumgate.proto.store.MetaRecord;
import dev.quorumgate.state.view.StateView;
import dev.quorumgate.storage.directory.UncachedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Reads the records of a RocksDB store that no node is writing to. Not thread-safe. */
public final class ReadOnlyStore implements Closeable {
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
     * A store's cluster ID, format version and log position, as read from its meta record.
     *
     * @param appliedTerm the term of the last applied log entry
     */
    public record Metadata(String clusterId, int formatVersion, long appliedTerm, StateView.Position position) {}

    /**
     * Opens the store in {@code directory}, without changing its files.
     *
     * @param origin the path of the original snapshot, for error messages
     * @throws CorruptStoreException if the store is corrupt
     */
    public static ReadOnlyStore open(Path directory, Path origin) throws IOException {
        return open(directory, origin, /* readsDirectly= */ false);
    }

    private static ReadOnlyStore open(Path directory, Path origin, boolean readsDirectly) throws IOException {
        NativeLibrary.load(directory);
        String name = "the store in '" + origin + "'";
        Options options =
                RocksSettings.createOptions().setCreateIfMissing(false).setUseDirectReads(readsDirectly);
        try {
            return new ReadOnlyStore(name, options, RocksDB.openReadOnly(options, directory.toString()));
        } catch (RocksDBException e) {
            options.close();
            throw CorruptStoreException.fromRocksDbError(name + " cannot be opened: " + e.getMessage(), e);
        }
    }

    /**
     * Reads the store's meta record.
     *
     * @throws CorruptStoreException if the record is missing or corrupt
     */
    public Metadata readMetadata() throws IOException {
        try {
            byte @Nullable [] value = database.get(StoreKeys.metaKey());
            if (value == null) {
                throw new CorruptStoreException(name + " has no meta record");
            }
            MetaRecord meta = StoreRecords.decodeMeta(value);
            return new Metadata(
                    meta.getClusterId(),
                    meta.getFormatVersion(),
                    meta.getAppliedTerm(),
                    StoreRecords.decodePosition(meta));
        } catch (RocksDBException e) {
            throw CorruptStoreException.fromReadError(name, e);
        } catch (InvalidProtocolBufferException | IllegalStateException e) {
            throw new CorruptStoreException(name + " is damaged: " + e.getMessage(), e);
        }
    }

    /**
     * Verifies the checksums of a snapshot's files, and its applied log index. Reads the disk instead of the page
     * cache, if the file system allows it.
     *
     * @param expectedIndex the expected log index; a store with a corrupt MANIFEST may open at an earlier index
     * @throws CorruptStoreException if the snapshot is corrupt
     */
    public static void verify(Path snapshot, long expectedIndex) throws IOException {
        boolean readsDirectly = UncachedInputStream.isSupported(snapshot.resolve("CURRENT"));
        try (ReadOnlyStore store = open(snapshot, snapshot, readsDirectly)) {
            store.verify(expectedIndex);
        }
        requireCachedFilesOnDisk(snapshot);
    }

    /** RocksDB reads only its tables directly. The other files that it needs were verified in the page cache. */
    private static void requireCachedFilesOnDisk(Path snapshot) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(snapshot, "{CURRENT,MANIFEST-*}")) {
            for (Path file : files) {
                try (InputStream disk = UncachedInputStream.open(file)) {
                    if (!Arrays.equals(disk.readAllBytes(), Files.readAllBytes(file))) {
                        throw new CorruptStoreException("file '" + file + "' is damaged on the disk");
                    }
                }
            }
        }
    }

    private void verify(long expectedIndex) throws IOException {
        try {
            database.verifyChecksum();
        } catch (RocksDBException e) {
            throw CorruptStoreException.fromReadError(name, e);
        }
        long actualIndex = readMetadata().position().appliedIndex();
        if (actualIndex != expectedIndex) {
            throw new CorruptStoreException(
                    name + " is damaged: it holds log index " + actualIndex + ", not " + expectedIndex);
        }
    }

    /** Returns a single-use cursor over all records, which is valid until the store is closed. */
    public RecordCursor records() {
        return records;
    }

    @Override
    public void close() {
        records.close();
        database.close();
        options.close();
    }
}
