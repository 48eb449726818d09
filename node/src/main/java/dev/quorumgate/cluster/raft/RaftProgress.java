package dev.quorumgate.cluster.raft;

import java.nio.file.Path;
import java.util.Optional;

/**
 * This node's progress in writing and applying its Raft log.
 *
 * @param directory the directory that contains the Raft log
 * @param blockingStoreDirectory the store's directory if the apply thread is waiting for the store, or empty otherwise
 */
public record RaftProgress(Path directory, Stage written, Stage applied, Optional<Path> blockingStoreDirectory) {
    /** The last log index that has been written or applied, and whether more entries are pending. */
    public record Stage(long index, boolean hasPendingEntries) {}
}
