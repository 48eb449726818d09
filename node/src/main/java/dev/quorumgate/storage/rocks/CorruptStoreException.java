package dev.quorumgate.storage.rocks;

import java.io.IOException;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** Thrown if the store's data on disk is corrupt. The message names the directory and the problem. */
public final class CorruptStoreException extends IOException {
    private static final long serialVersionUID = 1L;

    public CorruptStoreException(String message) {
        super(message);
    }

    public CorruptStoreException(String message, Throwable cause) {
        super(message, cause);
    }

    /** Converts a RocksDB read error to an exception that describes the named store as either corrupt or unreadable. */
    static IOException fromReadError(String storeName, RocksDBException failure) {
        IOException wrapped = fromRocksDbError(storeName + " is damaged: " + failure.getMessage(), failure);
        return wrapped instanceof CorruptStoreException
                ? wrapped
                : new IOException(storeName + " cannot be read: " + failure.getMessage(), failure);
    }

    /**
     * Wraps a RocksDB error. The result is a {@code CorruptStoreException} only if RocksDB reports corruption, because
     * a disk can fail for other reasons.
     */
    static IOException fromRocksDbError(String message, RocksDBException failure) {
        Status status = failure.getStatus();
        return status != null && status.getCode() == Status.Code.Corruption
                ? new CorruptStoreException(message, failure)
                : new IOException(message, failure);
    }
}
