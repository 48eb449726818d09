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
 * Converts a node's identity to and from the properties in the identity file. Format 1, which is only read, can
 * describe only a cluster's initial members.
 */
final class NodeIdentityFile {
    private static final String INITIAL_MEMBER_FORMAT = "1";
    private static final String CURRENT_FORMAT = "2";

    /** The property which records that the Raft term and vote have been written. */
    private static final String USED_PROPERTY = "used";

    private NodeIdentityFile() {}

    static Identity parse(Map<String, String> properties, Path file) throws IOException {
        @Nullable String format = properties.get("format");
        if (format == null) {
            throw new IOException(
                    "'" + file
                            + "' is damaged: it has no format version; put back a copy of it, or start with another --storage.path");
        }
        if (!format.equals(INITIAL_MEMBER_FORMAT) && !format.equals(CURRENT_FORMAT)) {
            throw new IOException("'" + file + "' has format " + format + ", this program reads up to " + CURRENT_FORMAT
                    + "; upgrade it, the data is intact");
        }
        Identity base = new Identity(
                requireProperty(properties, "node", file),
                requireProperty(properties, "cluster", file),
                requireProperty(properties, "incarnation", file),
                requireProperty(properties, "initial-members", file),
                Boolean.parseBoolean(requireProperty(properties, "founded", file)));
        base = "true".equals(properties.get(USED_PROPERTY)) ? base.withRaftMetadata() : base;
        return format.equals(INITIAL_MEMBER_FORMAT) ? base : parseFormat2Fields(base, properties, file);
    }

    private static Identity parseFormat2Fields(Identity base, Map<String, String> properties, Path file)
            throws IOException {
        return new Identity(
                base.node(),
                base.clusterId(),
                base.incarnation(),
                base.initialMembers(),
                base.hasParticipated(),
                base.hasRaftMetadata(),
                parseEnum(Identity.Origin.values(), "origin", properties, file),
                parseEnum(Identity.State.values(), "state", properties, file),
                parseNodeId(requireProperty(properties, "peer", file), file),
                properties.containsKey("formerly")
                        ? Optional.of(parseNodeId(requireProperty(properties, "formerly", file), file))
                        : Optional.empty(),
                Optional.ofNullable(properties.get("removed-because")),
                Optional.ofNullable(properties.get("announced")));
    }

    static Map<String, String> toProperties(Identity identity) {
        Map<String, String> properties = new TreeMap<>(Map.of(
                "format", CURRENT_FORMAT,
                "node", identity.node(),
                "cluster", identity.clusterId(),
                "incarnation", identity.incarnation(),
                "initial-members", identity.initialMembers(),
                "founded", Boolean.toString(identity.hasParticipated()),
                "origin", formatEnum(identity.origin()),
                "state", formatEnum(identity.state()),
                "peer", identity.id().toString()));
        if (identity.hasRaftMetadata()) {
            properties.put(USED_PROPERTY, Boolean.toString(true));
        }
        identity.previousId().ifPresent(id -> properties.put("formerly", id.toString()));
        identity.removalReason().ifPresent(reason -> properties.put("removed-because", reason));
        identity.announcedAddress().ifPresent(address -> properties.put("announced", address));
        return properties;
    }

    private static NodeId parseNodeId(String text, Path file) throws IOException {
        try {
            return NodeId.of(text);
        } catch (IllegalArgumentException e) {
            throw new IOException("'" + file + "' is damaged: " + e.getMessage(), e);
        }
    }

    private static <E extends Enum<E>> E parseEnum(E[] values, String name, Map<String, String> properties, Path file)
            throws IOException {
        String text = requireProperty(properties, name, file);
        for (E value : values) {
            if (formatEnum(value).equals(text)) {
                return value;
            }
        }
        throw new IOException("'" + file + "' is damaged: '" + name + "=" + text + "', expected one of "
                + Arrays.stream(values).map(NodeIdentityFile::formatEnum).collect(Collectors.joining(", ")));
    }

    private static String formatEnum(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    private static String requireProperty(Map<String, String> properties, String name, Path file) throws IOException {
        @Nullable String value = properties.get(name);
        if (value == null) {
            throw new IOException("'" + file + "' is damaged: it has no line '" + name + "='");
        }
        return value;
    }
}
