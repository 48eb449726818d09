package dev.quorumgate.cluster.raft.snapshot;

import dev.quorumgate.storage.rocks.ReadOnlyStore;
import dev.quorumgate.storage.rocks.RecordCursor;
import dev.quorumgate.storage.rocks.WorkingCopy;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;

/** A read-only copy of a Raft snapshot that remains available and unchanged until it is closed. Not thread-safe. */
public final class PinnedSnapshot implements Closeable {
    private final Path directory;
    private final ReadOnlyStore store;
    private final ReadOnlyStore.About about;
    private final Checkpoints.Copied copied;

    private PinnedSnapshot(Path directory, ReadOnlyStore store, Checkpoints.Copied copied) throws IOException {
        this.directory = directory;
        this.store = store;
        this.copied = copied;
        this.about = store.about();
    }

    /** Opens the snapshot copy in {@code directory}. Closing the result deletes the directory. */
    static PinnedSnapshot open(Path directory, Checkpoints.Copied copied) throws IOException {
        ReadOnlyStore store = ReadOnlyStore.open(directory, copied.origin());
        try {
            return new PinnedSnapshot(directory, store, copied);
        } catch (IOException | RuntimeException e) {
            store.close();
            throw e;
        }
    }

    public ReadOnlyStore.About about() {
        return about;
    }

    public long groups() {
        return copied.size().groups();
    }

    public long series() {
        return copied.size().series();
    }

    /** Checks the snapshot for corruption, using {@link ReadOnlyStore#verify}. */
    void verify() throws IOException {
        store.verify(copied.index());
    }

    /** Returns a single-use cursor over all records in the snapshot. */
    public RecordCursor records() {
        return store;
    }

    @Override
    public void close() throws IOException {
        store.close();
        WorkingCopy.delete(directory);
    }
}
