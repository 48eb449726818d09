package dev.quorumgate.cluster.raft;

import dev.quorumgate.proto.admin.NodeReport.Follower;
import dev.quorumgate.storage.directory.NodeId;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs on the leader when a member stops answering, and when it is back. For one thread. */
final class UnreachableMemberLogger {
    private static final Logger logger = LoggerFactory.getLogger(UnreachableMemberLogger.class);

    /** A short pause of a member is no reason for a warning. */
    private static final int ELECTION_TIMEOUTS = 5;

    private final Duration timeout;
    private final Set<String> silent = new HashSet<>();

    UnreachableMemberLogger(Duration electionTimeout) {
        this.timeout = electionTimeout.multipliedBy(ELECTION_TIMEOUTS);
    }

    /** @param followers empty unless this node leads */
    void check(List<Follower> followers) {
        silent.retainAll(followers.stream().map(Follower::getPeerId).toList());
        for (Follower follower : followers) {
            String name = NodeId.of(follower.getPeerId()).name();
            if (follower.getSilenceMillis() < timeout.toMillis()) {
                if (silent.remove(follower.getPeerId())) {
                    logger.atInfo().addKeyValue("member", name).log("a member is responding again");
                }
            } else if (silent.add(follower.getPeerId())) {
                logger.atWarn()
                        .addKeyValue("member", name)
                        .log(
                                "a member does not respond; start it, or check its disk and the network. If its data is lost, run 'quorumgate member replace'");
            }
        }
    }
}
