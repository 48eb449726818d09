package dev.quorumgate.http.auth;

import dev.quorumgate.cluster.log.StateReader;
import dev.quorumgate.gateway.request.AccessControl;
import dev.quorumgate.http.server.Requests;
import dev.quorumgate.state.rules.Permission;
import io.javalin.http.Context;
import io.javalin.security.RouteRole;
import java.util.Set;

/** A check that runs after the password check and before a route. Each route checks the rights for groups itself. */
public enum RouteGuard implements RouteRole {
    /** The client needs the right {@code admin} for all groups, because the route shows or stops the node itself. */
    ADMIN,

    /** The request must not come from a page of another site. */
    SAME_SITE,

    /** For pushes, which the Pushgateway accepts from any page. Another site gains something only from the credentials of a user. */
    SAME_SITE_IF_AUTHENTICATED,

    /**
     * Opens a push route to the pages that {@code --web.cors.origin} allows. With that flag, {@link Cors} decides about other sites in place
     * of the two guards above, so the route still needs one of them.
     */
    CORS;

    /** Refuses a request that fails a guard of its route. It uses the rules that this node has, so it needs no majority. */
    public static void check(Context ctx, StateReader reader, CsrfCheck csrf, Cors cors) {
        Set<RouteRole> guards = ctx.routeRoles();
        if (guards.contains(ADMIN)) {
            AccessControl.refuse(Requests.permissions(ctx, reader.latest()).denialForAll(Permission.ADMIN));
        }
        if (guards.contains(CORS) && cors.isOn()) {
            if (csrf.isForeign(ctx)) {
                cors.check(ctx);
            }
        } else if (guards.contains(SAME_SITE)
                || (guards.contains(SAME_SITE_IF_AUTHENTICATED)
                        && !Requests.userNames(ctx).isEmpty())) {
            csrf.check(ctx);
        }
    }
}
