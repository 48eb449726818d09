package dev.quorumgate.storage.rocks;

import java.io.IOException;

/** Iterates over the records of a store in the order of their keys. For one thread. */
public interface RecordCursor {
    /**
     * Moves to the next record, at the first call to the first one.
     *
     * @return whether there is one
     */
    boolean next() throws IOException;

    /** Returns the key of the current record. */
    byte[] key();

    /** Returns the value of the current record. */
    byte[] value();
}
