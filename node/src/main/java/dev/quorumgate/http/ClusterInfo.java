package dev.quorumgate.http;

import dev.quorumgate.cluster.ClusterView;
import dev.quorumgate.cluster.Configuration;
import dev.quorumgate.cluster.NodeReport;
import dev.quorumgate.cluster.RaftStatus;
import dev.quorumgate.cluster.ReplicationFigures;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * What a node knows of its cluster.
 *
 * @param id of the cluster; empty while a joining node does not know it
 * @param initial members, shown while the configuration in the log is not known
 * @param status of replication, as the node knows it by itself; empty while it starts
 * @param figures of replication; empty while it starts
 * @param report the report of this node about itself
 * @param pushesRefused whether pushes are refused because a disk is full, as far as the node knows
 * @param survey asks all members for their reports and refused pushes, within a second; does not fail
 */
public record ClusterInfo(
        Supplier<String> id,
        Configuration initial,
        Supplier<Optional<RaftStatus>> status,
        Supplier<Optional<ReplicationFigures>> figures,
        Supplier<NodeReport> report,
        BooleanSupplier pushesRefused,
        Supplier<CompletableFuture<ClusterView>> survey) {}
