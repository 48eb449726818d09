package dev.quorumgate.http;

import dev.quorumgate.cluster.log.StateReader;
import dev.quorumgate.gateway.delete.DeletionService;
import dev.quorumgate.gateway.push.PushService;
import dev.quorumgate.gateway.telemetry.ClusterInfo;
import dev.quorumgate.gateway.telemetry.NodeInfo;
import dev.quorumgate.gateway.telemetry.NodeMetrics;
import dev.quorumgate.gateway.telemetry.Readiness;
import dev.quorumgate.http.server.ReadMemoryBudget;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The parts of a node that its HTTP routes use.
 *
 * @param nodeName of this node, for responses
 * @param confirmsLeadership asks a majority whether this node leads
 * @param maxStaleness how long scrapes may show the last confirmed view
 * @param quit stops the node soon; may be called again
 */
public record NodeServices(
        String nodeName,
        PushService pushes,
        DeletionService deletions,
        StateReader reader,
        Supplier<CompletableFuture<Boolean>> confirmsLeadership,
        Readiness readiness,
        NodeMetrics metrics,
        NodeInfo info,
        ClusterInfo cluster,
        Duration maxStaleness,
        ReadMemoryBudget readMemory,
        Runnable quit) {
    /** The same node, with another destination for pushes and their metrics. */
    public NodeServices withPushes(PushService service, StateReader views, NodeMetrics counts) {
        return new NodeServices(
                nodeName,
                service,
                deletions,
                views,
                confirmsLeadership,
                readiness,
                counts,
                info,
                cluster,
                maxStaleness,
                readMemory,
                quit);
    }
}
