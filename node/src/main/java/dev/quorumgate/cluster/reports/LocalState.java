package dev.quorumgate.cluster.reports;

import dev.quorumgate.cluster.model.ClusterConfiguration;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.proto.admin.NodeReport.Follower;
import dev.quorumgate.state.command.TableQuota;
import dev.quorumgate.storage.directory.NodeId;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * An immutable snapshot of this node's state, so that the inputs of a decision do not change while it is made.
 *
 * @param leaderTerm the term in which this node is the leader, or 0 if it is not the leader
 * @param followers the other members' replication status, if this node is the leader
 * @param recordedFormat the highest log format of the applied entries
 * @param clusterTime the latest timestamp of the applied entries
 * @param quota the table quota recorded in the latest entry
 */
public record LocalState(
        NodeId self,
        ClusterConfiguration members,
        Optional<NodeId> leader,
        long leaderTerm,
        List<Follower> followers,
        boolean isDrained,
        boolean isDiverged,
        boolean isFenced,
        int recordedFormat,
        Instant clusterTime,
        TableQuota quota,
        NodeReport.Disk disk) {
    public boolean isLeader() {
        return leaderTerm > 0;
    }
}
