package dev.quorumgate.storage.directory;

import java.nio.charset.StandardCharsets;
import java.util.SortedMap;
import java.util.UUID;

/** Derives the IDs that a new cluster's members must agree on, without a central service. */
public final class BootstrapIds {
    private BootstrapIds() {}

    /**
     * Returns the handshake ID, by which nodes recognize each other before their cluster exists. Nodes with different
     * member lists therefore never form a cluster. Clusters created by early versions also use it as their cluster ID.
     *
     * @param members the member list in canonical form
     */
    public static String deriveHandshakeId(String members) {
        return nameBasedUuid("quorumgate cluster of " + members);
    }

    /**
     * Returns the ID of a new cluster. The ID depends on every member's data directory, so a directory from an earlier
     * cluster with the same members cannot participate.
     *
     * @param directoryIds each member's data directory ID (incarnation), by member name
     */
    public static String deriveClusterId(String members, SortedMap<String, String> directoryIds) {
        return nameBasedUuid("quorumgate cluster of " + members + " with folders " + directoryIds);
    }

    private static String nameBasedUuid(String name) {
        return UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8)).toString();
    }
}
