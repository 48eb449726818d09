package dev.quorumgate.cluster.model;

import java.nio.file.Path;
import java.util.Optional;

/**
 * How far this node has got with its log.
 *
 * @param directory has the log
 * @param awaitedStore the directory of the store, while the apply thread waits for it
 */
public record RaftProgress(Path directory, Stage written, Stage applied, Optional<Path> awaitedStore) {
    /** The last log index that a stage has finished, and whether further entries wait for it. */
    public record Stage(long index, boolean hasWork) {}
}
