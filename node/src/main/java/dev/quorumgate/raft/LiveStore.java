package dev.quorumgate.raft;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quorumgate.groups.Groups;
import dev.quorumgate.store.GroupStore;
import dev.quorumgate.store.WorkingCopy;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The database of a running node, from which snapshots are made. It follows the view at a distance of some seconds: until the next
 * snapshot, the Raft log has everything that is missing here. So a push costs nothing here, and of many pushes to a group only the
 * last one is written. Calls may overlap.
 */
final class LiveStore {
    private final Path folder;
    private final String clusterId;

    @GuardedBy("this")
    private @Nullable GroupStore store;

    /** Whether a write has failed. RocksDB then accepts no further ones, and an empty database takes its place. */
    @GuardedBy("this")
    private boolean isBroken;

    @GuardedBy("this")
    private boolean isClosed = true;

    private volatile boolean isBusy;
    private volatile long writtenIndex;
    private volatile long bytes;

    LiveStore(Path folder, String clusterId) {
        this.folder = folder;
        this.clusterId = clusterId;
    }

    /** Replaces the database by a copy of the snapshot, or by an empty one, and reads it. */
    synchronized GroupStore.Content open(Optional<Path> snapshot) throws IOException {
        close();
        isClosed = false;
        isBroken = true;
        WorkingCopy.make(snapshot, folder);
        GroupStore opened = GroupStore.open(folder, clusterId);
        store = opened;
        GroupStore.Content content = opened.load();
        writtenIndex = content.groups().position().appliedIndex();
        bytes = Math.max(bytes, opened.bytes());
        isBroken = false;
        return content;
    }

    /** Whether the view is newer than the one that was written last. */
    boolean isBehind(Groups view) {
        return writtenIndex < view.position().appliedIndex();
    }

    /** Writes what has changed since the last call. Does nothing if the database is closed. */
    synchronized void follow(Groups view) throws IOException {
        if (!isClosed && isBehind(view)) {
            write(view, opened -> opened.write(view));
        }
    }

    /** Writes the memory of the database to disk. Does nothing if the database is closed or broken. */
    synchronized void flush() throws IOException {
        if (store != null && !isBroken) {
            use(store, GroupStore::flush);
        }
    }

    /** Whether a write would now wait for another one. */
    boolean isBusy() {
        return isBusy;
    }

    /** Writes the view as a snapshot to {@code target}, which must not exist. */
    synchronized void checkpoint(Groups view, long term, Path target) throws IOException {
        write(view, opened -> opened.checkpoint(view, term, target));
    }

    private interface Write {
        void to(GroupStore opened) throws IOException;
    }

    private synchronized void write(Groups view, Write write) throws IOException {
        if (isClosed) {
            throw new IOException("the store is closed");
        }
        if (isBroken) {
            open(Optional.empty());
        }
        GroupStore opened = Objects.requireNonNull(store);
        use(opened, write);
        writtenIndex = view.position().appliedIndex();
        bytes = opened.bytes();
    }

    private synchronized void use(GroupStore opened, Write write) throws IOException {
        isBroken = true;
        isBusy = true;
        try {
            write.to(opened);
        } finally {
            isBusy = false;
        }
        isBroken = false;
    }

    /** The number of bytes that a snapshot writes to disk: those in memory, or all if the database must be rebuilt. */
    synchronized long unwrittenBytes() {
        return store == null || isBroken ? bytes : store.unwrittenBytes();
    }

    /** The size after the last write. */
    long bytes() {
        return bytes;
    }

    synchronized void close() {
        isClosed = true;
        if (store != null) {
            store.close();
            store = null;
        }
    }
}
