package dev.quorumgate.storage.rocks;

import java.io.Closeable;
import java.io.IOException;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/** Iterates once over all records of an open database. */
final class StoreScan implements RecordCursor, Closeable {
    private final String storeName;
    private final ReadOptions readOptions = new ReadOptions().setFillCache(false);
    private final RocksIterator records;
    private boolean isStarted;

    /**
     * Creates a cursor that is positioned before the first record.
     *
     * @param storeName the store's name in error messages, such as {@code the store in '…'}
     */
    StoreScan(String storeName, RocksDB database) {
        this.storeName = storeName;
        this.records = database.newIterator(readOptions);
    }

    @Override
    public boolean next() throws IOException {
        if (isStarted) {
            records.next();
        } else {
            records.seekToFirst();
            isStarted = true;
        }
        if (records.isValid()) {
            return true;
        }
        try {
            records.status();
            return false;
        } catch (RocksDBException e) {
            throw CorruptStoreException.fromReadError(storeName, e);
        }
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
        readOptions.close();
    }
}
