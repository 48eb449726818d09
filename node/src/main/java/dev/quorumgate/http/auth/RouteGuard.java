package dev.quorumgate.http.auth;

import dev.quorumgate.gateway.request.AccessControl;
import dev.quorumgate.http.server.LocalPermissions;
import dev.quorumgate.http.server.Requests;
import dev.quorumgate.state.rules.Grant;
import dev.quorumgate.state.rules.Permission;
import io.javalin.http.Context;
import io.javalin.security.RouteRole;
import java.util.List;
import java.util.Set;

/**
 * An access check that runs after authentication and before a route's handler. Per-group permissions are checked by the
 * handlers themselves.
 */
public enum RouteGuard implements RouteRole {
    /** Requires the {@code admin} permission for all groups, for routes that inspect or stop the node itself. */
    ADMIN,

    /**
     * Like {@link #ADMIN}, but admits anonymous clients while the access rules are unknown. Used for the member list,
     * which shows why a new cluster does not form.
     */
    CLUSTER_STATUS,

    /** Rejects requests from web pages on other sites. */
    SAME_SITE,

    /**
     * Rejects cross-site requests only if they are authenticated. Used for pushes, which the Pushgateway accepts from
     * any page: another site gains an advantage only through a user's credentials.
     */
    SAME_SITE_IF_AUTHENTICATED,

    /**
     * Opens a push route to the origins that {@code --web.cors.origin} allows. If that flag is set, {@link Cors} checks
     * cross-site requests in place of {@link #SAME_SITE} or {@link #SAME_SITE_IF_AUTHENTICATED}. The route still needs
     * one of those guards for when the flag is not set.
     */
    CORS;

    /**
     * Rejects a request that fails one of its route's guards. Uses this node's local copy of the rules, so no quorum is
     * needed.
     */
    public static void enforce(Context ctx, LocalPermissions permissions, CsrfCheck csrf, Cors cors) {
        Set<RouteRole> guards = ctx.routeRoles();
        if (guards.contains(ADMIN)
                || (guards.contains(CLUSTER_STATUS)
                        && (!Requests.userNames(ctx).isEmpty()
                                || permissions.find(ctx).isPresent()))) {
            AccessControl.rejectIfDenied(permissions.require(ctx).checkForAllGroups(Permission.ADMIN));
        }
        if (guards.contains(CORS) && cors.isEnabled()) {
            if (csrf.isCrossOrigin(ctx)) {
                cors.checkCrossOriginPush(ctx);
            }
        } else if (guards.contains(SAME_SITE) || (guards.contains(SAME_SITE_IF_AUTHENTICATED) && hasCredentials(ctx))) {
            csrf.rejectIfCrossSite(ctx);
        }
    }

    /** A client that has skipped its password may still have needed the browser's certificate. */
    private static boolean hasCredentials(Context ctx) {
        List<String> userNames = Requests.userNames(ctx);
        return userNames.equals(Grant.UNAUTHENTICATED)
                ? AuthHandler.clientCertificate(Requests.originalRequest(ctx)).isPresent()
                : !userNames.isEmpty();
    }
}
