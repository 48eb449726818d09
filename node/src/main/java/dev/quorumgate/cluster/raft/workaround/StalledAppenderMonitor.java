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
 * Checks on the leader that Ratis still replicates to every member. Replication stops permanently in two cases:
 *
 * <ul>
 *   <li>When a member being added does not respond, Ratis stops its log appender. Ratis also wrongly stops the
 *       appenders of non-voters added under the same leader, and appenders that it has restarted.
 *   <li>When an entry is purged while being read for a member being added, the appender terminates. Ratis restarts
 *       appenders only for existing members, so the membership change would never complete.
 * </ul>
 *
 * <p>The remedy is a new leader, which replicates to all members. The caller then retries the membership change on the
 * new leader. Not thread-safe.
 *
 * <p>Remove this class when Ratis restarts stalled appenders; see {@code LeaderStateImpl.restart}.
 */
public final class StalledAppenderMonitor {
    private static final Logger logger = LoggerFactory.getLogger(StalledAppenderMonitor.class);

    private static final int FAILED_CHECKS_MAX = 5;

    private final RatisDivision division;
    private int failedChecks;

    public StalledAppenderMonitor(RatisDivision division) {
        this.division = division;
    }

    /**
     * Returns whether replication to a member has stalled, so that a new leader is needed. Call about once a second.
     *
     * @param isMembershipChanging true if a membership change is in progress
     * @param newMember the member that the change adds, if any
     */
    public boolean needsNewLeader(boolean isMembershipChanging, Optional<NodeId> newMember) {
        if (!division.isReadyLeader()) {
            failedChecks = 0;
            return false;
        }
        List<NodeId> activeFollowers = division.followers().stream()
                .map(follower -> NodeId.of(follower.getPeerId()))
                .toList();
        Stream<NodeId> expectedFollowers = isMembershipChanging
                ? newMember.stream()
                : division.members().allMembers().stream().map(Member::id);
        List<NodeId> stalledMembers = expectedFollowers
                .filter(id -> !id.equals(division.self()) && !activeFollowers.contains(id))
                .toList();
        failedChecks = stalledMembers.isEmpty() ? 0 : failedChecks + 1;
        if (failedChecks < FAILED_CHECKS_MAX) {
            return false;
        }
        failedChecks = 0;
        logger.warn("replication to {} has stalled; transferring leadership", stalledMembers);
        return true;
    }
}
