package dev.quorumgate.cluster.recovery;

import dev.quorumgate.cluster.raft.base.NodeFaults;
import dev.quorumgate.cluster.raft.logfile.LogCheck;
import dev.quorumgate.cluster.raft.logfile.OfflineRaftStorage;
import dev.quorumgate.storage.directory.DataDirectory;
import dev.quorumgate.storage.directory.DataLayout;
import java.io.IOException;

/** Reads the snapshot and the log of a data directory as a start would, and changes neither. */
public final class DataIntegrityCheck {
    private DataIntegrityCheck() {}

    /**
     * Reads all data.
     *
     * @param directory that the caller has locked
     * @throws IOException if the data is damaged or has a newer format; the message says what to do
     */
    public static void requireReadable(DataDirectory directory, DataDirectory.Identity identity) throws IOException {
        if (identity.clusterId().isEmpty()) {
            return; // the node waits to join, and has no data
        }
        LogCheck.dryRun(directory.path(), identity.clusterId(), identity.id());
        LogReplay replay =
                LogReplay.of(OfflineRaftStorage.in(directory.path(), identity.clusterId()), identity.clusterId());
        if (!replay.damage().isEmpty()) {
            throw new IOException(replay.damage().get(0) + ". " + DataLayout.SNAPSHOT_REMEDY);
        }
        ApplyFaults faults = replay.faults();
        if (!faults.isEmpty()) {
            throw new IOException(faults.first() + ". " + NodeFaults.remedyForABug(directory.path()));
        }
    }
}
