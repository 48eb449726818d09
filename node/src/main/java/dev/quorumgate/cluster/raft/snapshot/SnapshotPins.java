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
public final class SnapshotPins {
    private final Path directory;
    private final Checkpoints checkpoints;

    public SnapshotPins(Path directory, Checkpoints checkpoints) {
        this.directory = directory;
        this.checkpoints = checkpoints;
    }

    /** Deletes the snapshot copies that a killed process left behind. */
    public void clear() throws IOException {
        WorkingCopy.delete(directory);
    }

    /** Creates and opens a copy of the newest snapshot. */
    public PinnedSnapshot pin() throws IOException {
        Path copy = directory.resolve(UUID.randomUUID().toString());
        try {
            return PinnedSnapshot.open(copy, checkpoints.copyNewest(copy));
        } catch (IOException | RuntimeException e) {
            WorkingCopy.delete(copy);
            throw e;
        }
    }
}
