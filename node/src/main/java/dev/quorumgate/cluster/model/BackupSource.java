package dev.quorumgate.cluster.model;

import java.io.IOException;
import java.io.OutputStream;

/** The part of this node that backups use. */
@FunctionalInterface
public interface BackupSource {
    /**
     * Writes a backup file with all groups at one log index. Blocks, also while {@code out} blocks; pushes continue.
     *
     * @param allowStale whether to use the data of this node, which may lack pushes that others have acknowledged; otherwise
     *     the backup has everything that was acknowledged before this call
     * @return the number of groups
     * @throws NoQuorumException if no majority confirms what was acknowledged
     * @throws IOException if {@code out} fails, or this node cannot read its own data; the message says which
     */
    long writeTo(OutputStream out, boolean allowStale) throws NodeException, IOException, InterruptedException;
}
