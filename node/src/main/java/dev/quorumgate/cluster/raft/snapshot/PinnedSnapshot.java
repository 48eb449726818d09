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
    private final ReadOnlyStore.Metadata metadata;
    private final SnapshotStorage.CopyInfo copyInfo;

    private PinnedSnapshot(Path directory, ReadOnlyStore store, SnapshotStorage.CopyInfo copyInfo) throws IOException {
        this.directory = directory;
        this.store = store;
        this.copyInfo = copyInfo;
        this.metadata = store.readMetadata();
    }

    /** Opens the snapshot copy in {@code directory}. Closing the result deletes the directory. */
    static PinnedSnapshot open(Path directory, SnapshotStorage.CopyInfo copyInfo) throws IOException {
        ReadOnlyStore store = ReadOnlyStore.open(directory, copyInfo.origin());
        try {
            return new PinnedSnapshot(directory, store, copyInfo);
        } catch (IOException | RuntimeException e) {
            store.close();
            throw e;
        }
    }

    public ReadOnlyStore.Metadata metadata() {
        return metadata;
    }

    public long groupCount() {
        return copyInfo.size().groups();
    }

    public long seriesCount() {
        return copyInfo.size().series();
    }

    /** Returns a single-use cursor over all records in the snapshot. */
    public RecordCursor records() {
        return store.records();
    }

    @Override
    public void close() throws IOException {
        store.close();
        WorkingCopy.deleteRecursively(directory);
    }
}
