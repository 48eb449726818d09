package dev.quorumgate.http.auth;

import dev.quorumgate.cluster.log.GroupsReader;
import dev.quorumgate.cluster.log.ReadUnavailableException;
import dev.quorumgate.cluster.model.ClusterView;
import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.http.server.Exchange;
import dev.quorumgate.http.server.RequestException;
import dev.quorumgate.http.server.Resource;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.rules.Right;
import dev.quorumgate.state.view.Groups;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Predicate;

/**
 * Applies the access rules to requests. A read uses the rules of the view that it shows. The state machine decides about writes; the checks here
 * only refuse them before their body is read.
 */
public final class AccessControl {

    private final GroupsReader reader;

    public AccessControl(GroupsReader reader) {
        this.reader = reader;
    }

    public static Permissions permissions(Exchange exchange, Groups view) {
        return Permissions.of(view.rules().document(), exchange.userNames());
    }

    /** Returns the part of a view for which the client has a right; fails with 403 if it has that right nowhere. */
    public static Groups permitted(Exchange exchange, Groups view, Right right) {
        Permissions client = permissions(exchange, view);
        refuse(client.denialForAny(right));
        return view.permitted(client, right);
    }

    /** Returns the reports with the refused pushes to groups that the client may scrape. */
    public static ClusterView permitted(Permissions client, ClusterView members) {
        return client.mayAll(Right.SCRAPE)
                ? members
                : members.withRefusedPushes(push ->
                        push.key().filter(key -> client.may(Right.SCRAPE, key)).isPresent());
    }

    /** Fails with 403 if there is a denial. */
    public static void refuse(Optional<String> denial) {
        if (denial.isPresent()) {
            throw new RequestException(403, denial.get());
        }
    }

    /**
     * Returns the rights of a client. If they do not suffice, this node may lag behind a change of the rules, so it asks a majority.
     * Without a majority it fails with 503, so that a load balancer tries another node.
     */
    public CompletableFuture<Permissions> current(Exchange exchange, Predicate<Permissions> suffice) {
        Permissions known = permissions(exchange, reader.latest());
        if (suffice.test(known)) {
            return CompletableFuture.completedFuture(known);
        }
        return reader.linearizable()
                .thenApply(view -> permissions(exchange, view))
                .handleAsync(
                        (client, failure) -> {
                            if (failure == null) {
                                return client;
                            }
                            Throwable cause = Futures.cause(failure);
                            throw cause instanceof ReadUnavailableException
                                    ? new RequestException(
                                            503,
                                            "not stored: the access rules cannot be confirmed: " + cause.getMessage())
                                    : new CompletionException(cause);
                        },
                        exchange.pool());
    }

    /** Returns the same resource for clients with a right for all groups. It uses the rules that this node has, so it needs no majority. */
    public Resource requireForAll(Right right, Resource resource) {
        Map<String, Resource.Endpoint> guarded = new HashMap<>(resource.endpoints());
        guarded.replaceAll((method, endpoint) -> new Resource.Endpoint(endpoint.handler(), (exchange, path) -> {
            refuse(permissions(exchange, reader.latest()).denialForAll(right));
            return endpoint.route().handle(exchange, path);
        }));
        return new Resource(resource.allow(), guarded);
    }
}
