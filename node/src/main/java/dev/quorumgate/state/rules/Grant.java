package dev.quorumgate.state.rules;

import dev.quorumgate.state.select.GroupSelector;
import java.util.List;

/** The rights of a user for the groups that a selector matches. */
public record Grant(String user, GroupSelector selector, List<Permission> permissions) {
    /** Stands for all clients, including anonymous ones. */
    public static final String EVERYONE = "*";

    public Grant {
        permissions = List.copyOf(permissions);
    }

    public boolean gives(Permission permission) {
        return permissions.contains(permission) || permissions.contains(Permission.ADMIN);
    }
}
