package dev.quorumgate.cluster.raft.snapshot;

import dev.quorumgate.storage.rocks.WorkingCopy;
import java.io.IOException;
import java.nio.file.Path;
import java.util.UUID;

/**
 * Pins snapshots by copying them, for readers that may outlive the original. A node retains only two snapshots, and a
 * snapshot from the leader replaces both. A copy shares the SST files, so it costs only the space of files that would
 * otherwise be deleted.
 */
public final class PinnedSnapshots {
    private final Path directory;
    private final SnapshotStorage snapshotStorage;

    public PinnedSnapshots(Path directory, SnapshotStorage snapshotStorage) {
        this.directory = directory;
        this.snapshotStorage = snapshotStorage;
    }

    /** Deletes the snapshot copies that a killed process left behind. */
    public void clear() throws IOException {
        WorkingCopy.deleteRecursively(directory);
    }

    /** Creates and opens a copy of the newest snapshot. */
    public PinnedSnapshot pinNewest() throws IOException {
        Path copy = directory.resolve(UUID.randomUUID().toString());
        try {
            return PinnedSnapshot.open(copy, snapshotStorage.copyNewest(copy));
        } catch (IOException | RuntimeException e) {
            WorkingCopy.deleteRecursively(copy);
            throw e;
        }
    }
}
