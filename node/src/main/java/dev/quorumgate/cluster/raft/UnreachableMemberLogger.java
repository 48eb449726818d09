package dev.quorumgate.cluster.raft;

import dev.quorumgate.proto.admin.NodeReport.Follower;
import dev.quorumgate.storage.directory.NodeId;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs, on the leader, when a member stops responding and when it recovers. Not thread-safe.
 *
 * <p>These messages replace the Ratis warnings, all of which {@code --log.level=debug} still shows.
 */
final class UnreachableMemberLogger {
    private static final Logger logger = LoggerFactory.getLogger(UnreachableMemberLogger.class);

    /**
     * The number of election timeouts without a response before a warning is logged, so that short pauses are ignored.
     */
    private static final int ELECTION_TIMEOUTS = 5;

    private final Duration timeout;
    private final Set<String> unreachable = new HashSet<>();

    UnreachableMemberLogger(Duration electionTimeout) {
        this.timeout = electionTimeout.multipliedBy(ELECTION_TIMEOUTS);
    }

    /**
     * Logs each follower that has become unreachable or has recovered since the last call.
     *
     * @param followers the status of each follower, or empty if this node is not the leader
     */
    void logChanges(List<Follower> followers) {
        unreachable.retainAll(followers.stream().map(Follower::getPeerId).toList());
        for (Follower follower : followers) {
            String name = NodeId.of(follower.getPeerId()).name();
            if (follower.getSilenceMillis() < timeout.toMillis()) {
                if (unreachable.remove(follower.getPeerId())) {
                    logger.atInfo().addKeyValue("member", name).log("a member is responding again");
                }
            } else if (unreachable.add(follower.getPeerId())) {
                logger.atWarn()
                        .addKeyValue("member", name)
                        .log(
                                "a member does not respond; start it, or check its disk and the network. If its data is lost, run 'quorumgate member replace'");
            }
        }
    }
}
