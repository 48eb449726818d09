package dev.quorumgate.storage.directory;

import dev.quorumgate.storage.directory.DataDirectory.Identity;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Converts a node's identity to and from the properties in the identity file. Format 1 can describe only a cluster's
 * initial members. It is still written for them, so that older versions can read the file.
 */
final class NodeIdentityFile {
    private static final String FOUNDERS_FORMAT = "1";
    private static final String FORMAT = "2";

    /**
     * The property which records that the Raft term and vote have been written. Older versions ignore the property, and
     * drop it when they rewrite the file.
     */
    private static final String USED = "used";

    private NodeIdentityFile() {}

    static Identity parse(Map<String, String> lines, Path file) throws IOException {
        @Nullable String format = lines.get("format");
        if (format == null) {
            throw new IOException(
                    "'" + file
                            + "' is damaged: it has no format version; put back a copy of it, or start with another --storage.path");
        }
        if (!format.equals(FOUNDERS_FORMAT) && !format.equals(FORMAT)) {
            throw new IOException("'" + file + "' has format " + format + ", this program reads up to " + FORMAT
                    + "; upgrade it, the data is intact");
        }
        Identity founder = new Identity(
                required(lines, "node", file),
                required(lines, "cluster", file),
                required(lines, "incarnation", file),
                required(lines, "initial-members", file),
                Boolean.parseBoolean(required(lines, "founded", file)));
        founder = "true".equals(lines.get(USED)) ? founder.used() : founder;
        return format.equals(FOUNDERS_FORMAT) ? founder : parseRest(founder, lines, file);
    }

    private static Identity parseRest(Identity founder, Map<String, String> lines, Path file) throws IOException {
        return new Identity(
                founder.node(),
                founder.clusterId(),
                founder.incarnation(),
                founder.initialMembers(),
                founder.founded(),
                founder.isUsed(),
                oneOf(Identity.Origin.values(), "origin", lines, file),
                oneOf(Identity.State.values(), "state", lines, file),
                peer(required(lines, "peer", file), file),
                lines.containsKey("formerly")
                        ? Optional.of(peer(required(lines, "formerly", file), file))
                        : Optional.empty(),
                Optional.ofNullable(lines.get("removed-because")),
                Optional.ofNullable(lines.get("announced")));
    }

    static Map<String, String> of(Identity identity) {
        Map<String, String> lines = new TreeMap<>(Map.of(
                "format", FOUNDERS_FORMAT,
                "node", identity.node(),
                "cluster", identity.clusterId(),
                "incarnation", identity.incarnation(),
                "initial-members", identity.initialMembers(),
                "founded", Boolean.toString(identity.founded())));
        if (identity.isUsed()) {
            lines.put(USED, Boolean.toString(true));
        }
        boolean isFounder = identity.origin() == Identity.Origin.FOUNDED
                && identity.state() == Identity.State.MEMBER
                && identity.id().toString().equals(identity.node());
        if (!isFounder) {
            lines.put("format", FORMAT);
            lines.put("origin", spelled(identity.origin()));
            lines.put("state", spelled(identity.state()));
            lines.put("peer", identity.id().toString());
            identity.previousId().ifPresent(id -> lines.put("formerly", id.toString()));
            identity.removedBecause().ifPresent(because -> lines.put("removed-because", because));
            identity.announced().ifPresent(address -> lines.put("announced", address));
        }
        return lines;
    }

    private static NodeId peer(String text, Path file) throws IOException {
        try {
            return NodeId.of(text);
        } catch (IllegalArgumentException e) {
            throw new IOException("'" + file + "' is damaged: " + e.getMessage(), e);
        }
    }

    private static <E extends Enum<E>> E oneOf(E[] values, String name, Map<String, String> lines, Path file)
            throws IOException {
        String text = required(lines, name, file);
        for (E value : values) {
            if (spelled(value).equals(text)) {
                return value;
            }
        }
        throw new IOException("'" + file + "' is damaged: '" + name + "=" + text + "', expected one of "
                + Arrays.stream(values).map(NodeIdentityFile::spelled).collect(Collectors.joining(", ")));
    }

    private static String spelled(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    private static String required(Map<String, String> lines, String name, Path file) throws IOException {
        @Nullable String value = lines.get(name);
        if (value == null) {
            throw new IOException("'" + file + "' is damaged: it has no line '" + name + "='");
        }
        return value;
    }
}
