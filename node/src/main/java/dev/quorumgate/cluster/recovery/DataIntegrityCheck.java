package dev.quorumgate.cluster.recovery;

import dev.quorumgate.cluster.raft.base.NodeFaults;
import dev.quorumgate.cluster.raft.logfile.LogCheck;
import dev.quorumgate.cluster.raft.logfile.OfflineRaftStorage;
import dev.quorumgate.storage.directory.DataDirectory;
import dev.quorumgate.storage.directory.DataLayout;
import java.io.IOException;

/** Verifies a data directory by reading its snapshot and Raft log as a starting node would, without modifying them. */
public final class DataIntegrityCheck {
    private DataIntegrityCheck() {}

    /**
     * Checks that the snapshot can be loaded and the whole log can be applied.
     *
     * @param directory the data directory, which the caller has locked
     * @throws IOException if the data is corrupt or has a newer format; the message includes the remedy
     */
    public static void requireReadable(DataDirectory directory, DataDirectory.Identity identity) throws IOException {
        if (identity.clusterId().isEmpty()) {
            return; // the node is waiting to join, and has no data
        }
        LogCheck.dryRun(directory.path(), identity.clusterId(), identity.id());
        LogReplay replay =
                LogReplay.of(OfflineRaftStorage.of(directory.path(), identity.clusterId()), identity.clusterId());
        if (!replay.problems().isEmpty()) {
            throw new IOException(replay.problems().get(0) + ". " + DataLayout.SNAPSHOT_REMEDY);
        }
        ApplyFaults faults = replay.collectFaults();
        if (!faults.isEmpty()) {
            throw new IOException(faults.describeFirstFault() + ". " + NodeFaults.recoveryAdvice(directory.path()));
        }
    }
}
