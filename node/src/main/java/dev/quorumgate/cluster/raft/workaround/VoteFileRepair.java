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
 * Repairs a {@code raft-meta} that Ratis 3.3.0 has emptied on a full disk, under a version without {@link VoteFile}. That may
 * have happened to all members at once, so replacing them is no remedy.
 *
 * <p>A node needs its term and its vote only to refuse a second vote, and to refuse leaders of earlier terms. In a term beyond
 * the lost one, it refuses both anyway, and Raft allows a node to raise its term at any time.
 */
public final class VoteFileRepair {
    /** More elections than can have followed the last entry of this node: one in each second for eleven days. */
    static final long SKIPPED_TERMS = 1_000_000;

    private static final Logger logger = LoggerFactory.getLogger(VoteFileRepair.class);

    private VoteFileRepair() {}

    /** Whether the file in Ratis's directory of a cluster was emptied. */
    public static boolean isIn(Path group) throws IOException {
        return Files.exists(file(group)) && Files.size(file(group)) == 0;
    }

    /**
     * Writes a later term to a file that was emptied.
     *
     * @param lastTerm the term of the last entry in the log or in a snapshot
     * @throws IOException if the node is not a member yet; a leader ignores the term of such a node, and could never add it
     */
    public static void repair(RaftSettings settings, Path group, long lastTerm) throws IOException {
        if (settings.joinState() != RaftSettings.JoinState.MEMBER) {
            throw new IOException("file '" + file(group) + "' with the term and the vote is empty; "
                    + RejoinInstructions.steps(settings.self().name())
                    + ", or 'member add' if it has never been a member");
        }
        long term = lastTerm + SKIPPED_TERMS;
        VoteFile.write(
                file(group),
                RaftStorageMetadata.valueOf(
                        term, RatisPeers.ratis(settings.self().id())));
        logger.warn(
                "file '{}' with the term and the vote was empty, possibly because the disk was full; this node continues in term {}, so that it cannot vote twice, and the cluster elects a leader again",
                file(group),
                term);
    }

    private static Path file(Path group) {
        return DataLayout.current(group).resolve(VoteFile.NAME);
    }
}
