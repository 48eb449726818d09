package dev.quorumgate.cluster.raft.workaround;

import dev.quorumgate.cluster.model.RejoinInstructions;
import dev.quorumgate.cluster.raft.base.RaftSettings;
import dev.quorumgate.cluster.raft.ratis.RatisPeers;
import dev.quorumgate.storage.directory.DataLayout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repairs a {@code raft-meta} file that Ratis 3.3.0 emptied on a full disk, under a Quorumgate version without
 * {@link VoteFile}. All members may be affected at once, so replacing them is no remedy.
 *
 * <p>A node needs its term and vote only to avoid voting twice, and to reject leaders of earlier terms. Jumping beyond
 * the lost term achieves both, and Raft allows a node to raise its term at any time.
 *
 * <p>This class is needed as long as data directories of versions without {@link VoteFile} must open.
 */
public final class VoteFileRepair {
    /**
     * The number of terms to skip, which exceeds the number of elections that can have followed this node's last entry:
     * one per second for eleven days.
     */
    static final long SKIPPED_TERMS = 1_000_000;

    private static final Logger logger = LoggerFactory.getLogger(VoteFileRepair.class);

    private VoteFileRepair() {}

    /** Returns whether the {@code raft-meta} file in a Raft group directory exists but is empty. */
    public static boolean isNeeded(Path groupDirectory) throws IOException {
        return Files.exists(voteFilePath(groupDirectory)) && Files.size(voteFilePath(groupDirectory)) == 0;
    }

    /**
     * Writes a much later term to an empty {@code raft-meta} file.
     *
     * @param lastTerm the term of the last entry in the log or in a snapshot
     * @throws IOException if the node is not a member yet; the leader ignores a non-member's term, and could never add
     *     the node
     */
    public static void repair(RaftSettings settings, Path groupDirectory, long lastTerm) throws IOException {
        if (settings.joinState() != RaftSettings.JoinState.MEMBER) {
            throw new IOException("file '" + voteFilePath(groupDirectory) + "' with the term and the vote is empty; "
                    + RejoinInstructions.format(settings.self().name())
                    + ", or 'member add' if it has never been a member");
        }
        long term = lastTerm + SKIPPED_TERMS;
        VoteFile.write(
                voteFilePath(groupDirectory),
                RaftStorageMetadata.valueOf(
                        term, RatisPeers.toPeerId(settings.self().id())));
        logger.warn(
                "file '{}' with the term and the vote was empty, possibly because the disk was full; this node continues in term {}, so that it cannot vote twice, and the cluster elects a leader again",
                voteFilePath(groupDirectory),
                term);
    }

    private static Path voteFilePath(Path groupDirectory) {
        return DataLayout.logDirectory(groupDirectory).resolve(VoteFile.FILE_NAME);
    }
}
