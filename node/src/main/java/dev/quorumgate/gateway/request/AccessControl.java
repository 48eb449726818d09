package dev.quorumgate.gateway.request;

import dev.quorumgate.cluster.log.ReadUnavailableException;
import dev.quorumgate.cluster.log.StateReader;
import dev.quorumgate.cluster.model.ClusterView;
import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.state.rules.Permission;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.view.StateView;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Predicate;

/**
 * Applies the access rules to requests. A read uses the rules of the state view that it reads. The state machine
 * authorizes writes; this class only rejects them early, before their body is read.
 */
public final class AccessControl {
    private AccessControl() {}

    /** Rejects the request with 403 if a denial message is present. */
    public static void refuse(Optional<String> denial) {
        if (denial.isPresent()) {
            throw new RequestException(RefusalReason.FORBIDDEN, denial.get());
        }
    }

    /**
     * Returns the state view filtered to the groups for which the client has the permission. Rejects the request if the
     * client has the permission for no group.
     */
    public static StateView permitted(Permissions client, StateView view, Permission permission) {
        refuse(client.denialForAny(permission));
        return view.permitted(client, permission);
    }

    /** Returns the member reports, keeping only refused pushes to groups that the client may scrape. */
    public static ClusterView permitted(Permissions client, ClusterView members) {
        return client.mayAll(Permission.SCRAPE)
                ? members
                : members.withRefusedPushes(push -> push.key()
                        .filter(key -> client.may(Permission.SCRAPE, key))
                        .isPresent());
    }

    /**
     * Returns a client's permissions. If they are insufficient, confirms them with a linearizable read, because this
     * node may lag behind a rules change. Without a quorum, rejects the request as unavailable, so that a load balancer
     * tries another node.
     */
    public static CompletableFuture<Permissions> current(
            StateReader reader, Client client, Predicate<Permissions> suffice) {
        Permissions known = client.permissions(reader.latest());
        if (suffice.test(known)) {
            return CompletableFuture.completedFuture(known);
        }
        return reader.linearizable()
                .handleAsync(
                        (view, failure) -> {
                            if (failure == null) {
                                return client.permissions(view);
                            }
                            Throwable cause = Futures.cause(failure);
                            throw cause instanceof ReadUnavailableException
                                    ? new RequestException(
                                            RefusalReason.UNAVAILABLE,
                                            "not stored: the access rules cannot be confirmed: " + cause.getMessage())
                                    : new CompletionException(cause);
                        },
                        client.executor());
    }
}
