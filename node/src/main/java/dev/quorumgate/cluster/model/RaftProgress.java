package dev.quorumgate.cluster.model;

import java.nio.file.Path;

/**
 * How far this node has got with its log.
 *
 * @param folder has the log
 */
public record RaftProgress(Path folder, Stage written, Stage applied) {
    /** The last log index that a stage has finished, and whether further entries wait for it. */
    public record Stage(long index, boolean hasWork) {}
}
