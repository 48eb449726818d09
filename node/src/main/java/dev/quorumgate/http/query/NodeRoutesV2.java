package dev.quorumgate.http.query;

import dev.quorumgate.cluster.health.Readiness;
import dev.quorumgate.cluster.log.StateReader;
import dev.quorumgate.cluster.model.ClusterConfiguration;
import dev.quorumgate.cluster.model.RaftStatus;
import dev.quorumgate.gateway.telemetry.NodeInfo;
import dev.quorumgate.http.json.NodeV2;
import dev.quorumgate.http.server.JsonResponse;
import dev.quorumgate.http.server.QueryParameters;
import dev.quorumgate.state.select.InvalidParameterException;
import io.javalin.http.Context;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Handles {@code /api/v2/cluster} and {@code /api/v2/status}. Both use only local data, so they work without a quorum.
 */
public final class NodeRoutesV2 {
    private final String nodeName;
    private final NodeInfo info;
    private final ClusterConfiguration initialMembers;
    private final Supplier<Optional<RaftStatus>> status;
    private final Readiness readiness;
    private final StateReader reader;

    public NodeRoutesV2(
            String nodeName,
            NodeInfo info,
            ClusterConfiguration initialMembers,
            Supplier<Optional<RaftStatus>> status,
            Readiness readiness,
            StateReader reader) {
        this.nodeName = nodeName;
        this.info = info;
        this.initialMembers = initialMembers;
        this.status = status;
        this.readiness = readiness;
        this.reader = reader;
    }

    public void serveClusterStatus(Context ctx) throws InvalidParameterException {
        QueryParameters.of(ctx);
        Optional<RaftStatus> raftStatus = status.get();
        // Unlike /-/ready, this route contacts no other node, so it always responds.
        Optional<String> unreadyReason = readiness
                .notReadyReason()
                .or(() -> raftStatus
                        .filter(current -> current.leader().isEmpty())
                        .map(current -> "this node has no known leader"));
        JsonResponse.send(
                ctx,
                NodeV2.buildClusterStatus(
                        nodeName, initialMembers, raftStatus, unreadyReason, readiness.unhealthyReason()));
    }

    public void serveNodeStatus(Context ctx) throws InvalidParameterException {
        QueryParameters.of(ctx);
        JsonResponse.send(
                ctx,
                NodeV2.buildNodeStatus(
                        info.pushgatewayBuildInfo(),
                        info.flags(),
                        info.startedAt(),
                        Instant.now(),
                        reader.latestView()));
    }
}
