package dev.quorumgate.cluster.reports;

import dev.quorumgate.cluster.model.ClusterConfiguration;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.state.command.TableQuota;
import dev.quorumgate.storage.directory.NodeId;
import java.time.Duration;
import java.util.Optional;

/**
 * This node's state, which stays the same throughout a decision.
 *
 * @param leaderTerm the term in which this node leads; 0 if it does not
 * @param recordedFormat the highest log format of the applied entries
 * @param timeAhead by how much the time of the latest entry is ahead of this node's clock; usually negative
 * @param quota the quota for the tables in the latest entry
 */
public record LocalState(
        NodeId self,
        ClusterConfiguration members,
        Optional<NodeId> leader,
        long leaderTerm,
        boolean isDrained,
        boolean isAside,
        int recordedFormat,
        Duration timeAhead,
        TableQuota quota,
        NodeReport.Disk disk) {
    public boolean leads() {
        return leaderTerm > 0;
    }
}
