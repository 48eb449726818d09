package dev.quorumgate.cluster.raft.workaround;

import dev.quorumgate.cluster.raft.ratis.PrivateField;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;

/**
 * Keeps treating a voter as a member after its log appender has failed, as it does when an entry is purged while being
 * read. Ratis 3.3.0 restarts the appender as for a node that is still joining, whose term it ignores. A voter with a
 * later term would then reject the leader's entries until the next election, and nothing would start one.
 */
final class RestartedAppenders {
    private RestartedAppenders() {}

    /** Call for each appender that Ratis creates. */
    static void markVoter(RaftServer.Division server, FollowerInfo follower) {
        if (server.getRaftConf().getPeer(follower.getId()) != null) {
            PrivateField.set(follower, "caughtUp", true);
        }
    }
}
