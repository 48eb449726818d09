package dev.quorumgate.cluster.raft.workaround;

import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.raft.ratis.RatisDivision;
import dev.quorumgate.storage.directory.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks, on the leader, that Ratis still sends the log to each member. In two cases it stops and never begins again:
 *
 * <ul>
 *   <li>When a member that is being added does not answer, Ratis stops sending to it. By mistake it also stops sending to members
 *       without a vote that were added under the same leader, and to those whose sender it had to restart.
 *   <li>When an entry is deleted while it is being read for a member that is being added, the sender ends. Ratis only restarts the senders
 *       of existing members, so the change would never end.
 * </ul>
 *
 * The solution is a new leader, which sends to all members. The caller of the change repeats it there. Used by one thread.
 */
public final class StalledAppenderMonitor {
    private static final Logger logger = LoggerFactory.getLogger(StalledAppenderMonitor.class);

    private static final int CHECKS = 5;

    private final RatisDivision division;
    private int missed;

    public StalledAppenderMonitor(RatisDivision division) {
        this.division = division;
    }

    /**
     * Returns whether another leader is needed. Called about once a second.
     *
     * @param isChanging whether a membership change is in progress
     * @param beingAdded the new member of that change
     */
    public boolean needsNewLeader(boolean isChanging, Optional<NodeId> beingAdded) {
        if (!division.isReadyLeader()) {
            missed = 0;
            return false;
        }
        List<NodeId> sentTo = division.followers().stream()
                .map(follower -> NodeId.of(follower.getPeerId()))
                .toList();
        Stream<NodeId> expected = isChanging
                ? beingAdded.stream()
                : division.members().all().stream().map(Member::id);
        List<NodeId> neglected = expected.filter(id -> !id.equals(division.self()) && !sentTo.contains(id))
                .toList();
        missed = neglected.isEmpty() ? 0 : missed + 1;
        if (missed < CHECKS) {
            return false;
        }
        missed = 0;
        logger.warn("replication to {} has stalled; transferring leadership", neglected);
        return true;
    }
}
