package dev.quorumgate.cluster.raft.snapshot;

import dev.quorumgate.storage.rocks.WorkingCopy;
import java.io.IOException;
import java.nio.file.Path;
import java.util.UUID;

/**
 * Copies of snapshots for readers that need one for longer than it may exist. The node keeps two, and an installed one replaces
 * them all. A copy shares the tables, so it only costs the space of tables that would otherwise be deleted.
 */
public final class SnapshotPins {
    private final Path directory;
    private final Checkpoints checkpoints;

    public SnapshotPins(Path directory, Checkpoints checkpoints) {
        this.directory = directory;
        this.checkpoints = checkpoints;
    }

    /** Deletes the copies of a killed process. */
    public void clear() throws IOException {
        WorkingCopy.delete(directory);
    }

    /** A copy of the newest snapshot. */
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
