package dev.quorumgate.cluster.raft.workaround;

import dev.quorumgate.cluster.model.LogPosition;
import java.io.IOException;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.IOUtils;

/**
 * Makes Ratis discard a log that contradicts a snapshot from the leader. Ratis compares only indexes, and keeps a log
 * that extends beyond the snapshot. A former leader would thus keep its uncommitted entries below the snapshot, and
 * replicate them in place of acknowledged entries if it leads again.
 */
public final class ConflictingLogTail {
    private ConflictingLogTail() {}

    /**
     * Ends the log just before the snapshot if their terms differ there, so that the installation deletes the whole
     * log. Earlier entries must stay until then: they may be committed, even beyond the commit index that this node
     * knows, and the node may crash first.
     *
     * <p>Waits for the disk, because the installation drops the log writer's pending tasks.
     */
    public static void truncate(RaftLog log, LogPosition snapshot) throws IOException {
        TermIndex entry = log.getTermIndex(snapshot.index());
        if (entry != null && entry.getTerm() != snapshot.term()) {
            IOUtils.getFromFuture(log.truncate(snapshot.index()), () -> "truncating the log at " + entry);
        }
    }
}
