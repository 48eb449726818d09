package dev.quorumgate.http;

import dev.quorumgate.cluster.log.GroupsReader;
import dev.quorumgate.gateway.delete.DeletionService;
import dev.quorumgate.gateway.push.PushService;
import dev.quorumgate.gateway.telemetry.ClusterInfo;
import dev.quorumgate.gateway.telemetry.NodeInfo;
import dev.quorumgate.gateway.telemetry.NodeMetrics;
import dev.quorumgate.gateway.telemetry.Readiness;
import dev.quorumgate.http.server.ReadMemory;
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
        GroupsReader reader,
        Supplier<CompletableFuture<Boolean>> confirmsLeadership,
        Readiness readiness,
        NodeMetrics metrics,
        NodeInfo info,
        ClusterInfo cluster,
        Duration maxStaleness,
        ReadMemory readMemory,
        Runnable quit) {
    /** The same node, with another destination for pushes and their metrics. */
    public NodeServices withPushes(PushService service, GroupsReader views, NodeMetrics counts) {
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
