package dev.quorumgate.cluster.raft.workaround;

import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.raft.members.LeadershipTransfer;
import dev.quorumgate.cluster.raft.members.RatisMembership;
import dev.quorumgate.cluster.raft.ratis.Division;
import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.storage.folder.NodeId;
import java.time.Duration;
import java.util.List;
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
public final class StalledAppenderWatch {
    private static final Logger logger = LoggerFactory.getLogger(StalledAppenderWatch.class);

    private static final int LOOKS = 5;
    private static final Duration PATIENCE = Duration.ofSeconds(5);

    private final Division division;
    private final RatisMembership membership;
    private final LeadershipTransfer leadership;
    private int missed;

    public StalledAppenderWatch(Division division, RatisMembership membership, LeadershipTransfer leadership) {
        this.division = division;
        this.membership = membership;
        this.leadership = leadership;
    }

    /** Called about once a second. */
    public void look() {
        if (!division.isReadyLeader()) {
            missed = 0;
            return;
        }
        boolean isChanging = membership.isUnderWay();
        List<NodeId> sentTo = division.followers().stream()
                .map(follower -> NodeId.of(follower.getPeerId()))
                .toList();
        Stream<NodeId> expected = isChanging
                ? membership.beingAdded().stream()
                : division.members().all().stream().map(Member::id);
        List<NodeId> neglected = expected.filter(id -> !id.equals(division.self()) && !sentTo.contains(id))
                .toList();
        missed = neglected.isEmpty() ? 0 : missed + 1;
        if (missed >= LOOKS) {
            missed = 0;
            logger.warn("replication to {} has stalled; transferring leadership", neglected);
            // During a membership change, Ratis refuses to transfer leadership to a given member.
            boolean mustStepDown = isChanging || division.voters().size() == 1;
            Futures.whenDone(
                    mustStepDown ? leadership.stepDown(PATIENCE) : leadership.transferToNext(PATIENCE),
                    (leader, failure) -> {
                        if (failure != null) {
                            logger.warn("cannot transfer leadership: {}", failure.getMessage());
                        }
                    });
        }
    }
}
