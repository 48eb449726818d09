package dev.quorumgate.storage.directory;

import java.nio.charset.StandardCharsets;
import java.util.SortedMap;
import java.util.UUID;

/** Ids that the members of a list derive without a central service. */
public final class BootstrapIds {
    private BootstrapIds() {}

    /**
     * The id by which nodes recognize each other before their cluster exists: nodes with different member lists never form a cluster.
     * The first versions used it as the cluster id.
     *
     * @param members in canonical form
     */
    public static String ofList(String members) {
        return uuid("quorumgate cluster of " + members);
    }

    /**
     * The id of a new cluster. It depends on the data directory of each member, so a directory from an earlier cluster of the same members cannot
     * take part.
     *
     * @param directories incarnation of the data directory of each member, by its name
     */
    public static String ofDirectories(String members, SortedMap<String, String> directories) {
        return uuid("quorumgate cluster of " + members + " with folders " + directories);
    }

    private static String uuid(String name) {
        return UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8)).toString();
    }
}
