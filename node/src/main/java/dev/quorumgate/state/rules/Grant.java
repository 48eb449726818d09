package dev.quorumgate.state.rules;

import dev.quorumgate.state.select.GroupSelector;
import java.util.List;

/** The permissions of a user for the groups that a selector matches. */
public record Grant(String user, GroupSelector selector, List<Permission> permissions) {
    /** The user name that matches every client that has passed the node's authentication, if the node has any. */
    public static final String EVERYONE = "*";

    /**
     * The user name that matches the clients without credentials. A node that has passwords admits such a client under
     * this name, which {@link #EVERYONE} does not match.
     */
    public static final String ANONYMOUS = "(anonymous)";

    /** The user names of a client that has skipped the node's authentication. */
    public static final List<String> UNAUTHENTICATED = List.of(ANONYMOUS);

    /** Returns whether a client with these user names has shown a password or a certificate. */
    public static boolean isIdentified(List<String> userNames) {
        return !userNames.isEmpty() && !userNames.equals(UNAUTHENTICATED);
    }

    public Grant {
        permissions = List.copyOf(permissions);
    }

    public boolean allows(Permission permission) {
        return permissions.contains(permission)
                || permissions.contains(Permission.ADMIN)
                || (permission == Permission.SCRAPE && permissions.contains(Permission.READ));
    }
}
