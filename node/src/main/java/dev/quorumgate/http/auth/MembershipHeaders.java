package dev.quorumgate.http.auth;

import dev.quorumgate.gateway.request.RefusalReason;
import dev.quorumgate.gateway.request.RequestException;
import dev.quorumgate.gateway.telemetry.ClusterInfo;
import io.javalin.http.Context;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Handles the HTTP headers that keep clients away from a node outside their cluster. A new machine can easily end up
 * running a standalone node at a lost member's address, and pushes to that node would be acknowledged and then lost.
 */
public final class MembershipHeaders {
    public static final String NODE = "Quorumgate-Node";
    public static final String CLUSTER_ID = "Quorumgate-Cluster-Id";

    /**
     * The request header with which a client requires a cluster member. The bundled load balancer configurations set it
     * to {@code member}, in health checks too.
     */
    public static final String EXPECT = "Quorumgate-Expect";

    private final String nodeName;
    private final ClusterInfo cluster;

    public MembershipHeaders(String nodeName, ClusterInfo cluster) {
        this.nodeName = nodeName;
        this.cluster = cluster;
    }

    public void enforceExpectedMembership(Context ctx) {
        Optional<String> refusal = findRefusalReason(ctx.header(EXPECT));
        if (refusal.isPresent()) {
            throw new RequestException(RefusalReason.UNAVAILABLE, refusal.get());
        }
    }

    /**
     * Returns why a request with the given {@link #EXPECT} header value must be rejected, or empty if it may proceed.
     */
    public Optional<String> findRefusalReason(@Nullable String expectHeader) {
        return "member".equalsIgnoreCase(expectHeader) && cluster.isSingleNode().getAsBoolean()
                ? Optional.of(
                        "not stored: this is a single node, but the load balancer expects a member of a cluster; join the node to the cluster, or configure the load balancer for a single node")
                : Optional.empty();
    }

    /** Adds the node name and cluster ID headers to the response, for {@code doctor --http} and {@code import}. */
    public void addIdentityHeaders(Context ctx) {
        ctx.header(NODE, nodeName).header(CLUSTER_ID, cluster.id().get());
    }
}
