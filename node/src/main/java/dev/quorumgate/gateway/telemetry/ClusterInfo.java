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
 * Provides a node's current information about its cluster.
 *
 * @param id the cluster ID, or an empty string while a joining node does not know it
 * @param isSingleNode true if this is a standalone node that no other machine can join
 * @param initialMembers the members to show until the configuration in the Raft log is known
 * @param status the local Raft status, or empty during startup
 * @param statistics the replication statistics, or empty during startup
 * @param localReport this node's status report
 * @param pushesRefused true if, as far as this node knows, pushes are rejected because a disk is full
 * @param pollMembers collects the status reports and refused pushes of all members within a second; never fails
 * @param pollOutdatedLogins the same with the outdated logins
 */
public record ClusterInfo(
        Supplier<String> id,
        BooleanSupplier isSingleNode,
        ClusterConfiguration initialMembers,
        Supplier<Optional<RaftStatus>> status,
        Supplier<Optional<ReplicationStatistics>> statistics,
        Supplier<NodeReport> localReport,
        BooleanSupplier pushesRefused,
        Supplier<CompletableFuture<ClusterView>> pollMembers,
        Supplier<CompletableFuture<ClusterView>> pollOutdatedLogins) {}
