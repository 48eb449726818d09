package dev.quorumgate.storage.rocks;

import dev.quorumgate.state.view.StateView;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A running node's write-behind database, from which snapshots are created. The database lags the state view by a few
 * seconds, which is safe because the Raft log contains everything since the last snapshot. A push therefore causes no
 * immediate database write, and repeated pushes to a group are coalesced. Not thread-safe, except for {@link #bytes}.
 */
public final class LiveStore {
    private final Path directory;
    private final String clusterId;

    private @Nullable GroupStore store;

    /**
     * True after a failed write. RocksDB then rejects further writes, so the next write rebuilds the database from
     * scratch.
     */
    private boolean isBroken;

    private boolean isClosed = true;

    private long writtenIndex;
    private volatile long bytes;

    public LiveStore(Path directory, String clusterId) {
        this.directory = directory;
        this.clusterId = clusterId;
    }

    /** Recreates the database from the snapshot, or empty if there is no snapshot, and loads its state. */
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

    /** Returns whether the given state view is newer than the last written view. */
    public boolean isBehind(StateView view) {
        return writtenIndex < view.position().appliedIndex();
    }

    /** Writes the state changes since the last write. Does nothing if the database is closed. */
    public void follow(StateView view) throws IOException {
        if (!isClosed && isBehind(view)) {
            write(view, opened -> opened.write(view));
        }
    }

    public boolean isClosed() {
        return isClosed;
    }

    /** Writes the state view as a snapshot to {@code target}, which must not exist. */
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

    /**
     * Returns the number of bytes that a snapshot would write to disk: the memtables, or the whole database if it must
     * be rebuilt.
     */
    public long unwrittenBytes() {
        return store == null || isBroken ? bytes : store.unwrittenBytes();
    }

    /** Returns the approximate database size as of the last write. */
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
