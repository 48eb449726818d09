package dev.quorumgate.cluster.reports;

import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.storage.directory.NodeId;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Access to Raft and to the other members. Thread-safe. */
public interface ClusterPeers {
    LocalState local();

    /**
     * Requests a member's report. Fails if the member does not respond in time.
     *
     * @param term with 0, the member ignores {@code pushesRefused}
     */
    CompletableFuture<NodeReport> ask(Member member, boolean pushesRefused, long term, Duration timeout);

    /** Appends an entry if all members read a higher format than the recorded one. */
    void recordFormat();

    CompletableFuture<?> transferLeadership(NodeId next, Duration timeout);
}
