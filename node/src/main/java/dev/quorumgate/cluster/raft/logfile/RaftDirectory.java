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
    private final Path group;
    private final OfflineRaftStorage content;
    private final AppliedIndexFile applied;

    private RaftDirectory(Path storage, String clusterId) {
        this.storage = storage;
        this.clusterId = clusterId;
        this.group = DataLayout.group(storage, clusterId);
        this.content = OfflineRaftStorage.in(storage, clusterId);
        this.applied = new AppliedIndexFile(group);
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
    public boolean showsUse() throws IOException {
        return Files.exists(DataLayout.live(storage))
                || content.hasLog()
                || !content.snapshots().isEmpty();
    }

    /**
     * Describes what is missing from a previously used directory, as a phrase that follows "lacks", or returns empty if
     * nothing is missing.
     *
     * @param isMarked true if the version that used the directory records when the log may be empty
     */
    public Optional<String> missing(boolean isMarked) throws IOException {
        String name = "'" + storage.relativize(group);
        String log = name + "/current/log_*'";
        if (!Files.isDirectory(group)) {
            return Optional.of(name + "', the directory of its cluster");
        }
        if (content.term().isEmpty() && !VoteFileRepair.isIn(group)) {
            return Optional.of(name + "/current/raft-meta' with the term and the vote");
        }
        if (content.hasLog()) {
            return Optional.empty(); // a gap after the snapshot is detected once Ratis has read the log
        }
        List<SnapshotDirectory> snapshots = content.snapshots();
        if (snapshots.isEmpty() && hasConfiguration() && !isReceivingItsFirstSnapshot()) {
            return Optional.of(log + " and the snapshots");
        }
        boolean mayBeEmpty = applied.allowsEmptyLog()
                || (!snapshots.isEmpty() && snapshots.get(0).isReceived());
        return isMarked && !mayBeEmpty ? Optional.of(log + " with the log") : Optional.empty();
    }

    private boolean hasConfiguration() throws IOException {
        return content.appliedConfiguration()
                .filter(members -> members.index() >= 0)
                .isPresent();
    }

    /**
     * Returns whether the node stopped while receiving its first snapshot. Ratis stores the configuration with the
     * first chunk, long before the transfer completes. The snapshot root directory is missing only while Ratis replaces
     * it with the received directory; the data is then in a sibling directory.
     */
    private boolean isReceivingItsFirstSnapshot() {
        return applied.allowsEmptyLog() && Files.isDirectory(DataLayout.snapshots(group));
    }

    /** Prepares the directory for this version's first startup. On return, the term and vote are on disk. */
    public void prepare() throws IOException {
        if (content.term().isEmpty() && !(VoteFileRepair.isIn(group) && showsUse())) {
            RaftStorageInitializer.writeEmpty(storage, UUID.fromString(clusterId));
        } else if (!content.hasLog()) {
            applied.allowEmptyLog();
        }
    }
}
