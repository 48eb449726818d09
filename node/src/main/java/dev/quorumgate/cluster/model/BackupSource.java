package dev.quorumgate.cluster.model;

import java.io.IOException;
import java.io.OutputStream;

/** Produces backups of this node's replicated state. */
@FunctionalInterface
public interface BackupSource {
    /**
     * Writes a backup file with all groups at one log index. Blocks until {@code out} has accepted all data, but does
     * not block pushes.
     *
     * @param allowStale true to use local data, which may lack pushes that other nodes have acknowledged; false to
     *     include every write acknowledged before this call
     * @return the number of groups written
     * @throws NoQuorumException if no quorum confirms that the local data is current
     * @throws IOException if writing to {@code out} or reading the local data fails; the message says which
     */
    long writeTo(OutputStream out, boolean allowStale) throws NodeException, IOException, InterruptedException;
}
