package dev.quorumgate.storage.rocks;

import dev.quorumgate.state.view.StateView;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The database of a running node, from which snapshots are made. It follows the view at a distance of some seconds: until the next
 * snapshot, the Raft log has everything that is missing here. So a push costs nothing here, and of many pushes to a group only the
 * last one is written. For one thread at a time, except {@link #bytes}.
 */
public final class LiveStore {
    private final Path directory;
    private final String clusterId;

    private @Nullable GroupStore store;

    /** Whether a write has failed. RocksDB then accepts no further ones, and an empty database takes its place. */
    private boolean isBroken;

    private boolean isClosed = true;

    private long writtenIndex;
    private volatile long bytes;

    public LiveStore(Path directory, String clusterId) {
        this.directory = directory;
        this.clusterId = clusterId;
    }

    /** Replaces the database by a copy of the snapshot, or by an empty one, and reads it. */
    public GroupStore.Content open(Optional<Path> snapshot) throws IOException {
        close();
        isClosed = false;
        isBroken = true;
        WorkingCopy.make(snapshot, directory);
        GroupStore opened = GroupStore.open(directory, clusterId);
        store = opened;
        GroupStore.Content content = opened.load();
        writtenIndex = content.groups().position().appliedIndex();
        bytes = Math.max(bytes, opened.bytes());
        isBroken = false;
        return content;
    }

    /** Whether the view is newer than the one that was written last. */
    public boolean isBehind(StateView view) {
        return writtenIndex < view.position().appliedIndex();
    }

    /** Writes what has changed since the last call. Does nothing if the database is closed. */
    public void follow(StateView view) throws IOException {
        if (!isClosed && isBehind(view)) {
            write(view, opened -> opened.write(view));
        }
    }

    public boolean isClosed() {
        return isClosed;
    }

    /** Writes the view as a snapshot to {@code target}, which must not exist. */
    public void checkpoint(StateView view, long term, Path target) throws IOException {
        write(view, opened -> opened.checkpoint(view, term, target));
    }

    private interface Write {
        void to(GroupStore opened) throws IOException;
    }

    private void write(StateView view, Write write) throws IOException {
        if (isClosed) {
            throw new IOException("the store is closed");
        }
        if (isBroken) {
            open(Optional.empty());
        }
        GroupStore opened = Objects.requireNonNull(store);
        isBroken = true;
        write.to(opened);
        isBroken = false;
        writtenIndex = view.position().appliedIndex();
        bytes = opened.bytes();
    }

    /** The number of bytes that a snapshot writes to disk: those in memory, or all if the database must be rebuilt. */
    public long unwrittenBytes() {
        return store == null || isBroken ? bytes : store.unwrittenBytes();
    }

    /** The size after the last write. */
    public long bytes() {
        return bytes;
    }

    public void close() {
        isClosed = true;
        if (store != null) {
            store.close();
            store = null;
        }
    }
}
