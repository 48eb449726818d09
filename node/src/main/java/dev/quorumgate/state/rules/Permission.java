package dev.quorumgate.state.rules;

import java.util.Locale;

/** An action that a {@link Grant} allows. The constant names are stored in the Raft log. */
public enum Permission {
    PUSH,
    /** Allows deleting groups and restoring deleted groups. */
    DELETE,
    /** Allows scraping, and using the web UI and the query APIs. */
    SCRAPE,
    /** Implies {@link #SCRAPE}, and also allows reading run output, rejected lines and client addresses. */
    READ,
    /**
     * Implies all other permissions. If granted for all groups, also allows wiping the data, stopping a node, and
     * reading its status.
     */
    ADMIN;

    public String lowerCaseName() {
        return name().toLowerCase(Locale.ROOT);
    }
}
