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
 * Ratis's part of the data directory of a stopped node. Ratis creates missing files again. A member without its vote could then
 * vote a second time in the same term, and one without its log could let others drop acknowledged entries. So the term and
 * the vote are written before Ratis starts for the first time, and must exist at each later start.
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
     * Ratis's part of the data directory {@code storage}; it may not exist yet.
     *
     * @param clusterId of the cluster that the data directory belongs to
     */
    public static RaftDirectory of(Path storage, String clusterId) {
        return new RaftDirectory(storage, clusterId);
    }

    /** Whether a node has run with the data directory. For directories of earlier versions, which do not record that. */
    public boolean showsUse() throws IOException {
        return Files.exists(DataLayout.live(storage))
                || content.hasLog()
                || !content.snapshots().isEmpty();
    }

    /**
     * The missing part of a used directory, worded to follow "lacks".
     *
     * @param isMarked whether the version that used it records when the log may be empty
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
            return Optional.empty(); // whether it continues after the snapshot is checked once Ratis has read it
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
     * Ratis stores the configuration with the first part of a snapshot, long before the last part. The directory of all
     * snapshots is missing only while Ratis replaces it with a received one; then the data is in a directory beside it.
     */
    private boolean isReceivingItsFirstSnapshot() {
        return applied.allowsEmptyLog() && Files.isDirectory(DataLayout.snapshots(group));
    }

    /** Prepares the directory for the first start of this version. When it returns, the term and the vote are on disk. */
    public void prepare() throws IOException {
        if (content.term().isEmpty() && !(VoteFileRepair.isIn(group) && showsUse())) {
            RaftStorageInitializer.writeEmpty(storage, UUID.fromString(clusterId));
        } else if (!content.hasLog()) {
            applied.allowEmptyLog();
        }
    }
}
