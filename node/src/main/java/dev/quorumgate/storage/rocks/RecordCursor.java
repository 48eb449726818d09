package dev.quorumgate.storage.rocks;

import java.io.IOException;

/** Iterates over a store's records in key order. Not thread-safe. */
public interface RecordCursor {
    /**
     * Advances to the next record. The cursor starts before the first record.
     *
     * @return false if there are no more records
     */
    boolean next() throws IOException;

    /** Returns the key of the current record. */
    byte[] key();

    /** Returns the value of the current record. */
    byte[] value();
}
