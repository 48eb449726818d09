package dev.quorumgate.storage.rocks;

import java.io.IOException;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** The data on disk is not what this program has written. The message names the directory and the problem. */
public final class CorruptStoreException extends IOException {
    private static final long serialVersionUID = 1L;

    public CorruptStoreException(String message) {
        super(message);
    }

    public CorruptStoreException(String message, Throwable cause) {
        super(message, cause);
    }

    /** Like {@link #of}, for records that should have been read from {@code name}. */
    static IOException ofReading(String name, RocksDBException failure) {
        IOException described = of(name + " is damaged: " + failure.getMessage(), failure);
        return described instanceof CorruptStoreException
                ? described
                : new IOException(name + " cannot be read: " + failure.getMessage(), failure);
    }

    /**
     * Returns the exception for an error of RocksDB. It is damage only if RocksDB reports damage, because the disk can fail for
     * other reasons.
     */
    static IOException of(String message, RocksDBException failure) {
        Status status = failure.getStatus();
        return status != null && status.getCode() == Status.Code.Corruption
                ? new CorruptStoreException(message, failure)
                : new IOException(message, failure);
    }
}
