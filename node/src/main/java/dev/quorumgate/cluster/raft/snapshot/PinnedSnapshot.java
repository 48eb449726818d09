package dev.quorumgate.cluster.raft.snapshot;

import dev.quorumgate.storage.rocks.ReadOnlyStore;
import dev.quorumgate.storage.rocks.RecordCursor;
import dev.quorumgate.storage.rocks.WorkingCopy;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;

/** A snapshot that does not change until it is closed. Used by one thread. */
public final class PinnedSnapshot implements Closeable {
    private final Path folder;
    private final ReadOnlyStore store;
    private final ReadOnlyStore.About about;
    private final Checkpoints.Copied copied;

    private PinnedSnapshot(Path folder, ReadOnlyStore store, Checkpoints.Copied copied) throws IOException {
        this.folder = folder;
        this.store = store;
        this.copied = copied;
        this.about = store.about();
    }

    /** Opens the copy in {@code folder}, which is deleted when this is closed. */
    static PinnedSnapshot open(Path folder, Checkpoints.Copied copied) throws IOException {
        ReadOnlyStore store = ReadOnlyStore.open(folder, copied.origin());
        try {
            return new PinnedSnapshot(folder, store, copied);
        } catch (IOException | RuntimeException e) {
            store.close();
            throw e;
        }
    }

    /** Its metadata. */
    public ReadOnlyStore.About about() {
        return about;
    }

    public long groups() {
        return copied.size().groups();
    }

    public long series() {
        return copied.size().series();
    }

    /** See {@link ReadOnlyStore#verify}. */
    void verify() throws IOException {
        store.verify(copied.index());
    }

    /** All records, once. */
    public RecordCursor records() {
        return store;
    }

    @Override
    public void close() throws IOException {
        store.close();
        WorkingCopy.delete(folder);
    }
}
