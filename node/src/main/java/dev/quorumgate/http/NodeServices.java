package dev.quorumgate.http;

import dev.quorumgate.cluster.health.Readiness;
import dev.quorumgate.cluster.log.StateReader;
import dev.quorumgate.gateway.delete.DeletionService;
import dev.quorumgate.gateway.jobs.JobEvaluators;
import dev.quorumgate.gateway.push.PushService;
import dev.quorumgate.gateway.telemetry.ClusterInfo;
import dev.quorumgate.gateway.telemetry.NodeInfo;
import dev.quorumgate.gateway.telemetry.NodeMetrics;
import dev.quorumgate.http.server.ReadMemoryBudget;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The node components that the HTTP routes depend on.
 *
 * @param nodeName this node's name, as shown in responses
 * @param leadershipCheck asks a quorum to confirm that this node is the leader
 * @param maxStaleness how long scrapes may serve the last state that a quorum confirmed
 * @param quit requests an asynchronous shutdown; may be called more than once
 */
public record NodeServices(
        String nodeName,
        PushService pushes,
        DeletionService deletions,
        JobEvaluators evaluators,
        StateReader reader,
        Supplier<CompletableFuture<Boolean>> leadershipCheck,
        Readiness readiness,
        NodeMetrics metrics,
        NodeInfo info,
        ClusterInfo cluster,
        Duration maxStaleness,
        ReadMemoryBudget readMemory,
        Runnable quit) {
    /** Returns a copy with a different push service, state reader and metrics registry. */
    public NodeServices withPushService(PushService pushService, StateReader stateReader, NodeMetrics nodeMetrics) {
        return new NodeServices(
                nodeName,
                pushService,
                deletions,
                evaluators,
                stateReader,
                leadershipCheck,
                readiness,
                nodeMetrics,
                info,
                cluster,
                maxStaleness,
                readMemory,
                quit);
    }
}
