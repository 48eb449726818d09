package dev.quorumgate.state.rules;

import dev.quorumgate.state.select.GroupSelector;
import java.util.List;

/** The permissions of a user for the groups that a selector matches. */
public record Grant(String user, GroupSelector selector, List<Permission> permissions) {
    /** The user name that matches all clients, including anonymous clients. */
    public static final String EVERYONE = "*";

    public Grant {
        permissions = List.copyOf(permissions);
    }

    public boolean allows(Permission permission) {
        return permissions.contains(permission) || permissions.contains(Permission.ADMIN);
    }
}
