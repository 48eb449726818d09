package dev.quorumgate.cluster.raft.logfile;

import dev.quorumgate.cluster.raft.ratis.SnapshotDirectory;
import dev.quorumgate.cluster.raft.workaround.VoteFileRepair;
import dev.quorumgate.storage.directory.DataLayout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Checks and prepares the Ratis files in a stopped node's data directory. Ratis recreates missing files, so a member
 * that lost its vote could vote twice in one term, and a member that lost its log could let others drop acknowledged
 * entries. The term and vote are therefore written before Ratis first starts, and must exist at every later startup.
 */
public final class RaftDirectory {
    private final Path storage;
    private final String clusterId;
    private final Path groupDirectory;
    private final OfflineRaftStorage raftStorage;
    private final AppliedIndexFile appliedIndexFile;

    private RaftDirectory(Path storage, String clusterId) {
        this.storage = storage;
        this.clusterId = clusterId;
        this.groupDirectory = DataLayout.raftGroupDirectory(storage, clusterId);
        this.raftStorage = OfflineRaftStorage.of(storage, clusterId);
        this.appliedIndexFile = new AppliedIndexFile(groupDirectory);
    }

    /**
     * Returns the Raft directory within the data directory {@code storage}. The directory need not exist yet.
     *
     * @param clusterId the ID of the cluster that owns the data directory
     */
    public static RaftDirectory of(Path storage, String clusterId) {
        return new RaftDirectory(storage, clusterId);
    }

    /**
     * Returns whether the files show that a node has run in this data directory. Needed for directories from earlier
     * versions, which do not record their first use.
     */
    public boolean hasBeenUsed() throws IOException {
        return Files.exists(DataLayout.liveStoreDirectory(storage))
                || raftStorage.hasLog()
                || !raftStorage.snapshots().isEmpty();
    }

    /**
     * Describes what is missing from a previously used directory, as a phrase that follows "lacks", or returns empty if
     * nothing is missing.
     *
     * @param tracksEmptyLog true if the version that used the directory records when the log may be empty
     */
    public Optional<String> describeMissingFiles(boolean tracksEmptyLog) throws IOException {
        String pathPrefix = "'" + storage.relativize(groupDirectory);
        String logPattern = pathPrefix + "/current/log_*'";
        if (!Files.isDirectory(groupDirectory)) {
            return Optional.of(pathPrefix + "', the directory of its cluster");
        }
        if (raftStorage.readTerm().isEmpty() && !VoteFileRepair.isNeeded(groupDirectory)) {
            return Optional.of(pathPrefix + "/current/raft-meta' with the term and the vote");
        }
        if (raftStorage.hasLog()) {
            return Optional.empty(); // a gap after the snapshot is detected once Ratis has read the log
        }
        List<SnapshotDirectory> snapshots = raftStorage.snapshots();
        if (snapshots.isEmpty() && hasConfiguration() && !isReceivingFirstSnapshot()) {
            return Optional.of(logPattern + " and the snapshots");
        }
        boolean mayBeEmpty = appliedIndexFile.isEmptyLogAllowed()
                || (!snapshots.isEmpty() && snapshots.get(0).isFromLeader());
        return tracksEmptyLog && !mayBeEmpty ? Optional.of(logPattern + " with the log") : Optional.empty();
    }

    private boolean hasConfiguration() throws IOException {
        return raftStorage
                .appliedConfiguration()
                .filter(members -> members.index() >= 0)
                .isPresent();
    }

    /**
     * Returns whether the node stopped while receiving its first snapshot. Ratis stores the configuration with the
     * first chunk, long before the transfer completes.
     */
    private boolean isReceivingFirstSnapshot() throws IOException {
        return appliedIndexFile.isEmptyLogAllowed() && Files.isDirectory(SnapshotRoot.find(groupDirectory));
    }

    /** Prepares the directory for this version's first startup. On return, the term and vote are on disk. */
    public void prepareForFirstStartup() throws IOException {
        if (raftStorage.readTerm().isEmpty() && !(VoteFileRepair.isNeeded(groupDirectory) && hasBeenUsed())) {
            RaftStorageInitializer.initializeEmpty(storage, UUID.fromString(clusterId));
        } else if (!raftStorage.hasLog()) {
            appliedIndexFile.allowEmptyLog();
        }
    }
}
