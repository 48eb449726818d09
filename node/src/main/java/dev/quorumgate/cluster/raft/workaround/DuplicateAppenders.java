package dev.quorumgate.cluster.raft.workaround;

import dev.quorumgate.cluster.raft.ratis.PrivateField;
import java.util.List;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;

/**
 * Lets a member lead while its log ends with an uncommitted promotion. The promoted member is then both a voter and a
 * listener, so Ratis creates two log appenders for it, and fails an assertion. It ignores the failure, and the winner
 * of the election keeps a leader's role forever without leading.
 */
final class DuplicateAppenders {
    private DuplicateAppenders() {}

    /** Drops a follower's earlier appender, which a new leader has not started yet, before Ratis adds another. */
    static void dropEarlier(LeaderState leader, RaftPeerId follower) {
        List<?> appenders = (List<?>) PrivateField.get(PrivateField.get(leader, "senders"), "senders");
        appenders.removeIf(appender -> ((LogAppender) appender).getFollowerId().equals(follower));
    }
}
