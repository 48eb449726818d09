package dev.quorumgate.http.server;

import dev.quorumgate.cluster.health.Readiness;
import dev.quorumgate.cluster.log.StateReader;
import dev.quorumgate.cluster.model.RaftStatus;
import dev.quorumgate.gateway.request.RefusalReason;
import dev.quorumgate.gateway.request.RequestException;
import dev.quorumgate.gateway.telemetry.ClusterInfo;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.view.StateView;
import io.javalin.http.Context;
import java.util.Optional;

/**
 * Finds a client's permissions without a quorum, in this node's copy of the rules. If a starting node has no access
 * rules, the cluster may still have some, so the permissions are unknown rather than unrestricted.
 */
public record LocalPermissions(StateReader reader, Readiness readiness, ClusterInfo cluster) {

    /** Returns the client's permissions in the latest view, or rejects the request if they are unknown. */
    public Permissions require(Context ctx) {
        return find(ctx)
                .orElseThrow(() -> new RequestException(
                        RefusalReason.UNAVAILABLE,
                        "this node does not know the access rules until it has caught up with the cluster;"
                                + " use another node, or run: quorumgate status"));
    }

    /** Returns the client's permissions in the latest view, or empty if they are unknown. */
    public Optional<Permissions> find(Context ctx) {
        // Asked first, because startup may complete after the view is read.
        boolean hasStarted = readiness.hasStarted();
        StateView view = reader.latestView();
        boolean isKnown = hasStarted
                || !view.rules().document().access().isEmpty()
                || (view.isLoaded()
                        && cluster.status()
                                .get()
                                .filter(LocalPermissions::isLeaderlessVoter)
                                .isPresent());
        return isKnown ? Optional.of(Requests.permissions(ctx, view)) : Optional.empty();
    }

    /** Such a node has the state from before its restart. Any other may be in the middle of the log. */
    private static boolean isLeaderlessVoter(RaftStatus status) {
        return status.leader().isEmpty()
                && status.role() != RaftStatus.Role.NON_VOTER
                && status.role() != RaftStatus.Role.NONE;
    }
}
