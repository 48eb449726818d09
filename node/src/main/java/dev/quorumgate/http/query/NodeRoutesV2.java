package dev.quorumgate.http.query;

import dev.quorumgate.cluster.log.GroupsReader;
import dev.quorumgate.cluster.model.Configuration;
import dev.quorumgate.cluster.model.RaftStatus;
import dev.quorumgate.gateway.telemetry.NodeInfo;
import dev.quorumgate.gateway.telemetry.Readiness;
import dev.quorumgate.http.json.NodeV2;
import dev.quorumgate.http.server.Exchange;
import dev.quorumgate.http.server.JsonAnswer;
import dev.quorumgate.http.server.QueryParameters;
import dev.quorumgate.http.server.RequestPath;
import dev.quorumgate.http.server.Route;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Shows what the node knows by itself, with or without a majority. */
public final class NodeRoutesV2 {
    private final String nodeName;
    private final NodeInfo info;
    private final Configuration initialMembers;
    private final Supplier<Optional<RaftStatus>> status;
    private final Readiness readiness;
    private final GroupsReader reader;

    public NodeRoutesV2(
            String nodeName,
            NodeInfo info,
            Configuration initialMembers,
            Supplier<Optional<RaftStatus>> status,
            Readiness readiness,
            GroupsReader reader) {
        this.nodeName = nodeName;
        this.info = info;
        this.initialMembers = initialMembers;
        this.status = status;
        this.readiness = readiness;
        this.reader = reader;
    }

    CompletableFuture<Void> cluster(Exchange exchange, RequestPath path) throws IOException {
        QueryParameters.of(exchange);
        Optional<RaftStatus> known = status.get();
        // Unlike /-/ready, this does not ask other nodes, so that it always answers.
        Optional<String> unready = readiness
                .unreadyBecause()
                .or(() -> known.filter(it -> it.leader().isEmpty()).map(it -> "this node knows no leader"));
        JsonAnswer.send(
                exchange, NodeV2.cluster(nodeName, initialMembers, known, unready, readiness.unhealthyBecause()));
        return Route.DONE;
    }

    CompletableFuture<Void> status(Exchange exchange, RequestPath path) throws IOException {
        QueryParameters.of(exchange);
        JsonAnswer.send(
                exchange, NodeV2.status(info.build(), info.flags(), info.startedAt(), Instant.now(), reader.latest()));
        return Route.DONE;
    }
}
