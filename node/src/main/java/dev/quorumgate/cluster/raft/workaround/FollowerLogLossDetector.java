package dev.quorumgate.cluster.raft.workaround;

import dev.quorumgate.cluster.raft.ratis.PrivateField;
import dev.quorumgate.storage.directory.NodeId;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects a follower that has lost acknowledged entries, for example after its disk was restored from an older image,
 * and resets its match index. Ratis never lowers a match index, and ignores the follower's position until there is a
 * new entry to send. Resetting a match index is always safe. Thread-safe.
 */
final class FollowerLogLossDetector {
    /**
     * The number of rejections that indicates log loss. Fewer rejections may be stale responses that an acknowledgment
     * has overtaken.
     */
    private static final int REJECTION_THRESHOLD = 8;

    private static final Logger logger = LoggerFactory.getLogger(FollowerLogLossDetector.class);

    private final FollowerInfo follower;
    private long suspectMatchIndex = RaftLog.INVALID_LOG_INDEX;
    private int rejections;

    FollowerLogLossDetector(FollowerInfo follower) {
        this.follower = follower;
    }

    /** Records a rejected append in which the follower requests the log starting at {@code nextIndex}. */
    synchronized void recordRejection(long nextIndex) {
        long matchIndex = follower.getMatchIndex();
        if (nextIndex > matchIndex) {
            return;
        }
        rejections = matchIndex == suspectMatchIndex ? rejections + 1 : 1;
        suspectMatchIndex = matchIndex;
        if (rejections >= REJECTION_THRESHOLD) {
            rejections = 0;
            logger.warn(
                    "{} lacks log entries that it has acknowledged; sending them again",
                    NodeId.of(follower.getId().toString()).name());
            ((RaftLogIndex) PrivateField.get(follower, "matchIndex"))
                    .setUnconditionally(RaftLog.INVALID_LOG_INDEX, change -> {});
        }
    }
}
