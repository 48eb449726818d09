package dev.quorumgate.cluster.model;

import dev.quorumgate.cluster.model.HeapBudgets.RulesBudget;
import dev.quorumgate.storage.directory.NodeId;
import java.io.IOException;
import java.time.Duration;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The administrative operations that this node performs locally or on other members. Thread-safe. Each future completes
 * within the given timeout, on any thread, or fails with a {@link NodeException} of the subtype that the method
 * documents.
 */
public interface ClusterAdmin {
    /** Returns the cluster ID, or an empty string if this node is joining and does not know the ID yet. */
    String clusterId();

    /** Returns this node's ID and addresses. */
    Member self();

    /** Returns the leader known to this node, which may be the node itself. */
    Optional<Member> leader();

    /** Returns the cluster membership known to this node. */
    ClusterConfiguration configuration();

    NodeReport localReport();

    /** Returns the budget for new rules on the member with the smallest heap, even if that member is down. */
    RulesBudget rulesBudget();

    /**
     * Fetches the status report of a member, which may be this node. The member responds once it has applied the given
     * log index, or shortly before the timeout.
     *
     * @param appliedIndex the log index to wait for, or 0 for an immediate response
     * @return the report; fails with {@link MemberUnreachableException}
     */
    CompletableFuture<NodeReport> fetchReport(Member member, long appliedIndex, Duration timeout);

    /**
     * Collects the status reports of all members, including their refused pushes, within one second. The future never
     * fails.
     */
    CompletableFuture<ClusterView> collectReports();

    /** Like {@link #collectReports}, but with the {@linkplain OutdatedLogin outdated logins} instead. */
    CompletableFuture<ClusterView> collectOutdatedLogins();

    /** Returns the leader once a quorum has confirmed its leadership. Fails with {@link NoQuorumException}. */
    CompletableFuture<Member> findConfirmedLeader(Duration timeout);

    /**
     * Makes the leader commit a barrier entry, which changes no data. Each node retains its state view as of the latest
     * barrier entry.
     *
     * @return the entry's log index; fails with {@link NoQuorumException}
     */
    CompletableFuture<Long> appendBarrier(Duration timeout);

    /**
     * Streams the hashes of a member's groups as of a barrier entry, in key order. The iterator blocks while it waits
     * for the member, and throws {@link java.io.UncheckedIOException} on failure.
     *
     * @throws IOException if the member does not respond, or has since applied a later barrier entry
     */
    Iterator<GroupDigest> fetchGroupDigests(Member member, long index, Duration timeout) throws IOException;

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
     * Drains this node until its next startup, or cancels the drain. A drained node is not ready and gives up
     * leadership.
     *
     * @return true if the node was drained before this call
     */
    boolean setDrained(boolean drained);

    /** Returns the tracker of whether an operator may safely stop this node. */
    StopPermission stopPermission();

    /**
     * Rechecks a local alarm, and returns whether its cause is resolved. Clears a resolved alarm unless this is a dry
     * run.
     */
    boolean recheckAlarm(Alarm alarm, boolean dryRun);

    /** Takes a snapshot on this node, and returns the snapshot's log index. */
    CompletableFuture<Long> takeSnapshot(Duration timeout);
}
