package dev.quorumgate.storage.directory;

import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A node's Raft peer ID, such as {@code n2} or {@code n2~3f9a1c2b}. Users see only the name.
 *
 * <p>An ID is tied to one data directory and one address: a node that reused its ID with an empty directory would have
 * lost its vote, and Raft never updates the address of an ID. A node that joins a running cluster or changes its
 * address therefore gets a new random suffix.
 *
 * @param name the node name
 * @param suffix the random suffix, or empty for a cluster's initial members
 */
public record NodeId(String name, Optional<String> suffix) implements Comparable<NodeId> {
    private static final Pattern ID_PATTERN = Pattern.compile("([^~]+)(?:~([0-9a-f]{8}))?");
    private static final int SUFFIX_BYTES = 4;

    /**
     * Parses a node ID in the form {@code NAME} or {@code NAME~SUFFIX}.
     *
     * @throws IllegalArgumentException if {@code text} is not a node ID
     */
    public static NodeId of(String text) {
        Matcher matcher = ID_PATTERN.matcher(text);
        if (!matcher.matches()) {
            throw new IllegalArgumentException("'" + text + "' is not a node id; expected NAME or NAME~12345678");
        }
        return new NodeId(matcher.group(1), Optional.ofNullable(matcher.group(2)));
    }

    /** Creates an ID with a new random suffix. */
    public static NodeId random(String name, SecureRandom random) {
        byte[] bytes = new byte[SUFFIX_BYTES];
        random.nextBytes(bytes);
        return new NodeId(name, Optional.of(HexFormat.of().formatHex(bytes)));
    }

    @Override
    public int compareTo(NodeId other) {
        return toString().compareTo(other.toString());
    }

    @Override
    public String toString() {
        return suffix.map(each -> name + "~" + each).orElse(name);
    }
}
