package dev.quorumgate.cluster.reports;

import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.storage.directory.NodeId;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Provides access to the local Raft state and to the other cluster members. Thread-safe. */
public interface ClusterPeers {
    LocalState localState();

    /**
     * Requests a member's status report. The future fails if the member does not respond in time.
     *
     * @param term the term in which this node is the leader, or 0 to make the member ignore {@code pushesRefused}
     */
    CompletableFuture<NodeReport> requestReport(Member member, boolean pushesRefused, long term, Duration timeout);

    /** Appends an empty entry if all members support a higher log format than the log has recorded. */
    void recordLogFormat();

    CompletableFuture<?> transferLeadership(NodeId newLeader, Duration timeout);
}
