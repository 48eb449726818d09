package dev.quorumgate.cluster.model;

import dev.quorumgate.storage.directory.NodeId;
import java.io.IOException;
import java.time.Duration;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * What operators can ask this node to do, here or on other nodes. Thread-safe. Each future completes within the given time,
 * on any thread. It fails with a {@link NodeException}; the methods name the kinds.
 */
public interface ClusterAdmin {
    /** The id of the cluster; empty while a joining node does not know it. */
    String clusterId();

    /** This node. */
    Member self();

    /** The leader according to this node, which may be the node itself. */
    Optional<Member> leader();

    /** The members that this node knows. */
    ClusterConfiguration configuration();

    NodeReport report();

    /**
     * The report of a member, which may be this node, once it has applied a log index, or shortly before the timeout.
     *
     * @param appliedIndex 0 for immediately
     * @return or {@link MemberUnreachableException}
     */
    CompletableFuture<NodeReport> reportOf(Member member, long appliedIndex, Duration timeout);

    /** The reports of all members with their refused pushes, within a second. Does not fail. */
    CompletableFuture<ClusterView> survey();

    /** The leader, after a majority has confirmed it. Fails with {@link NoQuorumException}. */
    CompletableFuture<Member> confirmedLeader(Duration timeout);

    /**
     * Makes the leader commit an entry that changes nothing. Each node keeps its view as of the last one.
     *
     * @return its log index; fails with {@link NoQuorumException}
     */
    CompletableFuture<Long> mark(Duration timeout);

    /**
     * The hashes of all groups in the view of a member at a mark, in the order of their keys. Each step waits for the
     * member; {@link Iterator#next} fails with {@link java.io.UncheckedIOException}.
     *
     * @throws IOException if the member does not answer, or has a later mark meanwhile
     */
    Iterator<GroupDigest> digestsOf(Member member, long index, Duration timeout) throws IOException;

    /**
     * Transfers leadership from this node to another voter.
     *
     * @return the new leader; fails with {@link NotLeaderException} or {@link NoQuorumException}
     */
    CompletableFuture<Member> transferLeadership(NodeId to, Duration timeout);

    /**
     * Makes this leader step down, so that the voters elect a leader, which may be this node again.
     *
     * @return the new leader; fails like {@link #transferLeadership}
     */
    CompletableFuture<Member> stepDown(Duration timeout);

    /**
     * Drains this node until its next start, or ends that: a drained node is not ready and does not lead.
     *
     * @return whether it was drained before
     */
    boolean setDrained(boolean drained);

    /** The permission to stop this node. */
    StopPermission stopPermission();

    /**
     * Sends a member, which may be this node, the result of a comparison: whether it has the same data as the majority. Failures are
     * only logged.
     */
    void sendComparison(Member member, boolean isSame, long index);

    /** Checks an alarm of this node again, and clears it if its cause is gone. Returns whether the cause is gone. */
    boolean recheck(Alarm alarm, boolean dryRun);

    /**
     * Takes a snapshot on this node.
     *
     * @return its log index
     */
    CompletableFuture<Long> snapshot(Duration timeout);
}
