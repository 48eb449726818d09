package dev.quorumgate.gateway.request;

import dev.quorumgate.cluster.log.ReadUnavailableException;
import dev.quorumgate.cluster.log.StateReader;
import dev.quorumgate.cluster.model.ClusterView;
import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.state.rules.Grant;
import dev.quorumgate.state.rules.Permission;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.view.StateView;
import java.util.List;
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
    public static void rejectIfDenied(Optional<String> denial) {
        if (denial.isPresent()) {
            throw new RequestException(RefusalReason.FORBIDDEN, denial.get());
        }
    }

    /** Turns a 403 into a 401 if the client has skipped the node's authentication. */
    public static RequestException challengeIfUnauthenticated(RequestException refusal, List<String> userNames) {
        if (refusal.reason() != RefusalReason.FORBIDDEN || !userNames.equals(Grant.UNAUTHENTICATED)) {
            return refusal;
        }
        RequestException challenge = new RequestException(RefusalReason.UNAUTHORIZED, refusal.message());
        return refusal.groupingKey().map(challenge::withGroup).orElse(challenge);
    }

    /**
     * Returns the state view filtered to the groups for which the client has the permission. Rejects the request if the
     * client has the permission for no group.
     */
    public static StateView filterByPermission(Permissions permissions, StateView view, Permission permission) {
        rejectIfDenied(permissions.checkForAnyGroup(permission));
        return view.filterByPermission(permissions, permission);
    }

    /** Returns the member reports with only what the client may see of the refused pushes. */
    public static ClusterView filterByPermission(Permissions permissions, ClusterView members) {
        return members.withRefusedPushes(new Redactor(permissions)::redact);
    }

    /**
     * Returns the redactor for the response to a write. Another node may have applied the write, so a node that has
     * never caught up must first read the rules.
     */
    public static CompletableFuture<Redactor> resolveRedactor(StateReader reader, Client client) {
        return client.isOperator() || reader.timeSinceConfirmedRead().isPresent()
                ? CompletableFuture.completedFuture(new Redactor(client.permissions(reader.latestView())))
                : reader.readLinearizable()
                        .handleAsync(
                                (view, failure) ->
                                        new Redactor(failure == null ? client.permissions(view) : Permissions.NONE),
                                client.executor());
    }

    /**
     * Returns a client's permissions. If they are insufficient, confirms them with a linearizable read, because this
     * node may lag behind a rules change. Without a quorum, rejects the request as unavailable, so that a load balancer
     * tries another node.
     */
    public static CompletableFuture<Permissions> resolvePermissions(
            StateReader reader, Client client, Predicate<Permissions> isSufficient) {
        Permissions localPermissions = client.permissions(reader.latestView());
        if (isSufficient.test(localPermissions)) {
            return CompletableFuture.completedFuture(localPermissions);
        }
        return reader.readLinearizable()
                .handleAsync(
                        (view, failure) -> {
                            if (failure == null) {
                                return client.permissions(view);
                            }
                            Throwable cause = Futures.unwrap(failure);
                            throw cause instanceof ReadUnavailableException
                                    ? new RequestException(
                                            RefusalReason.UNAVAILABLE,
                                            "not stored: the access rules cannot be confirmed: " + cause.getMessage())
                                    : new CompletionException(cause);
                        },
                        client.executor());
    }
}
