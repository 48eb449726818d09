package dev.quorumgate.storage.directory;

import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The id of a node in Raft, such as {@code n2} or {@code n2~3f9a1c2b}. Users see only the name.
 *
 * <p>An id belongs to one data directory and one address. A node that came back under its old id with an empty directory would have
 * forgotten its vote, and Raft never forgets the address of an id. So a node that joins a running cluster, or moves to another
 * address, gets a new random suffix.
 *
 * @param name of the node
 * @param suffix empty for the members that a cluster is created with
 */
public record NodeId(String name, Optional<String> suffix) implements Comparable<NodeId> {
    private static final Pattern TEXT = Pattern.compile("([^~]+)(?:~([0-9a-f]{8}))?");
    private static final int SUFFIX_BYTES = 4;

    /**
     * Parses the result of {@link #toString}.
     *
     * @throws IllegalArgumentException if {@code text} is not a node id
     */
    public static NodeId of(String text) {
        Matcher matcher = TEXT.matcher(text);
        if (!matcher.matches()) {
            throw new IllegalArgumentException("'" + text + "' is not a node id; expected NAME or NAME~12345678");
        }
        return new NodeId(matcher.group(1), Optional.ofNullable(matcher.group(2)));
    }

    /** Creates an id with a new random suffix. */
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
