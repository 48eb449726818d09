package dev.quorumgate.gateway.telemetry;

import dev.quorumgate.cluster.model.ClusterConfiguration;
import dev.quorumgate.cluster.model.ClusterView;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.cluster.model.RaftStatus;
import dev.quorumgate.cluster.model.ReplicationStatistics;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * What a node knows of its cluster.
 *
 * @param id of the cluster; empty while a joining node does not know it
 * @param isSingleNode whether this node is alone, and no other machine could be a member with it
 * @param initial members, shown while the configuration in the log is not known
 * @param status of replication, as the node knows it by itself; empty while it starts
 * @param statistics of replication; empty while it starts
 * @param report the report of this node about itself
 * @param pushesRefused whether pushes are refused because a disk is full, as far as the node knows
 * @param survey asks all members for their reports and refused pushes, within a second; does not fail
 */
public record ClusterInfo(
        Supplier<String> id,
        BooleanSupplier isSingleNode,
        ClusterConfiguration initial,
        Supplier<Optional<RaftStatus>> status,
        Supplier<Optional<ReplicationStatistics>> statistics,
        Supplier<NodeReport> report,
        BooleanSupplier pushesRefused,
        Supplier<CompletableFuture<ClusterView>> survey) {}
