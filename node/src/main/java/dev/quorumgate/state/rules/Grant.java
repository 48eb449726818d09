package dev.quorumgate.state.rules;

import dev.quorumgate.state.select.GroupSelector;
import java.util.List;

/** The rights of a user for the groups that a selector matches. */
public record Grant(String user, GroupSelector selector, List<Permission> rights) {
    /** Stands for all clients, including anonymous ones. */
    public static final String EVERYONE = "*";

    public Grant {
        rights = List.copyOf(rights);
    }

    public boolean gives(Permission right) {
        return rights.contains(right) || rights.contains(Permission.ADMIN);
    }
}
