package dev.quorumgate.storage.rocks;

import com.google.common.base.Throwables;
import java.io.IOException;
import java.util.regex.Pattern;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** Thrown if the store's data on disk is corrupt. The message names the directory and the problem. */
public final class CorruptStoreException extends IOException {
    private static final long serialVersionUID = 1L;

    /** RocksDB reports these errors only as text. */
    private static final Pattern UNREADABLE = Pattern.compile("Input/output error|No such file or directory");

    public CorruptStoreException(String message) {
        super(message);
    }

    public CorruptStoreException(String message, Throwable cause) {
        super(message, cause);
    }

    /**
     * Returns whether a failure shows that the store's files are corrupt, missing or unreadable, as opposed to a lack
     * of resources such as disk space or file descriptors.
     */
    public static boolean indicatesDamage(IOException failure) {
        return Throwables.getCausalChain(failure).stream()
                .anyMatch(cause -> cause instanceof CorruptStoreException
                        || (cause instanceof RocksDBException error && isCorruption(error))
                        || UNREADABLE
                                .matcher(String.valueOf(cause.getMessage()))
                                .find());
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
        return isCorruption(failure) ? new CorruptStoreException(message, failure) : new IOException(message, failure);
    }

    private static boolean isCorruption(RocksDBException failure) {
        Status status = failure.getStatus();
        return status != null && status.getCode() == Status.Code.Corruption;
    }
}
