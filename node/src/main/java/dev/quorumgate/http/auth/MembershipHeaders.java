package dev.quorumgate.http.auth;

import dev.quorumgate.gateway.request.RefusalReason;
import dev.quorumgate.gateway.request.RequestException;
import dev.quorumgate.gateway.telemetry.ClusterInfo;
import io.javalin.http.Context;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Keeps clients away from a node that is not in their cluster. A new machine easily runs a single node at the address of a lost
 * member, and pushes to that node would be acknowledged and then lost.
 */
public final class MembershipHeaders {
    public static final String NODE = "Quorumgate-Node";
    public static final String CLUSTER_ID = "Quorumgate-Cluster-Id";

    /** The shipped load balancers send this with the value {@code member}, also in their checks. */
    public static final String EXPECT = "Quorumgate-Expect";

    private final String nodeName;
    private final ClusterInfo cluster;

    public MembershipHeaders(String nodeName, ClusterInfo cluster) {
        this.nodeName = nodeName;
        this.cluster = cluster;
    }

    public void refuseIfSingle(Context ctx) {
        Optional<String> refusal = refusal(ctx.header(EXPECT));
        if (refusal.isPresent()) {
            throw new RequestException(RefusalReason.UNAVAILABLE, refusal.get());
        }
    }

    /** Returns why a request with this value of {@link #EXPECT} is refused. */
    public Optional<String> refusal(@Nullable String expected) {
        return "member".equalsIgnoreCase(expected) && cluster.isSingleNode().getAsBoolean()
                ? Optional.of(
                        "not stored: this is a single node, but the load balancer expects a member of a cluster; join the node to the cluster, or configure the load balancer for a single node")
                : Optional.empty();
    }

    /** Names this node and its cluster, for {@code doctor --http}. */
    public void identify(Context ctx) {
        ctx.header(NODE, nodeName).header(CLUSTER_ID, cluster.id().get());
    }
}
