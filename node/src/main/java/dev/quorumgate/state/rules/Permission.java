package dev.quorumgate.state.rules;

import java.util.Locale;

/** An action that a {@link Grant} allows. The log stores these names. */
public enum Permission {
    PUSH,
    /** Includes restoring deleted groups. */
    DELETE,
    /** Includes the web pages and the query APIs. */
    SCRAPE,
    /** Includes the other rights. For all groups, it also allows wiping, stopping a node, and seeing its status. */
    ADMIN;

    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
