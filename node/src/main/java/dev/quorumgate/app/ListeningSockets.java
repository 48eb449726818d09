package dev.quorumgate.app;

import dev.quorumgate.config.ListenAddress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The listening TCP sockets in a running node's network namespace, as listed in {@code /proc} on Linux. A test bind
 * cannot show whether the node or another process is using an address. Sockets are attributed by user ID, because a
 * sandboxed process cannot read another process's file descriptors.
 */
final class ListeningSockets {
    private static final Pattern USER = Pattern.compile("(?m)^Uid:\\s+(\\d+)");

    /** Matches a row of {@code net/tcp} or {@code net/tcp6} in the LISTEN state (0A). */
    private static final Pattern LISTENER = Pattern.compile(
            " *\\d+: (?<host>\\p{XDigit}+):(?<port>\\p{XDigit}+) \\S+ 0A \\S+ \\S+ \\S+ +(?<user>\\d+) .*");

    private final List<ListenAddress> nodeAddresses = new ArrayList<>();
    private final List<ListenAddress> otherAddresses = new ArrayList<>();

    private ListeningSockets() {}

    /**
     * Reads the listening sockets, or returns empty if the node has exited or is hidden from this process.
     *
     * @param procDirectory the node's directory in {@code /proc}
     */
    static Optional<ListeningSockets> read(Path procDirectory) {
        try {
            Matcher user = USER.matcher(Files.readString(procDirectory.resolve("status")));
            if (!user.find()) {
                return Optional.empty();
            }
            ListeningSockets sockets = new ListeningSockets();
            for (Path table : List.of(procDirectory.resolve("net/tcp"), procDirectory.resolve("net/tcp6"))) {
                if (Files.exists(table)) { // IPv6 can be disabled
                    sockets.readSocketTable(table, user.group(1));
                }
            }
            return Optional.of(sockets);
        } catch (IOException | UncheckedIOException e) {
            return Optional.empty();
        }
    }

    /**
     * Returns whether another user's socket may conflict with the address. The result is uncertain, because the listing
     * does not show whether an IPv6 wildcard also covers IPv4.
     */
    boolean mayConflictWith(ListenAddress address) {
        return !nodeAddresses.contains(address.resolve())
                && otherAddresses.stream().anyMatch(address::overlaps);
    }

    private void readSocketTable(Path table, String nodeUser) throws IOException {
        try (Stream<String> rows = Files.lines(table)) {
            for (Matcher row :
                    rows.map(LISTENER::matcher).filter(Matcher::matches).toList()) {
                ListenAddress address =
                        new ListenAddress(parseHost(row.group("host")), Integer.parseInt(row.group("port"), 16));
                (nodeUser.equals(row.group("user")) ? nodeAddresses : otherAddresses).add(address);
            }
        }
    }

    /** Parses a hexadecimal IP address, which the kernel prints as 32-bit words in native byte order. */
    private static String parseHost(String hex) throws UnknownHostException {
        ByteBuffer bytes = ByteBuffer.allocate(hex.length() / 2).order(ByteOrder.nativeOrder());
        bytes.asIntBuffer().put(ByteBuffer.wrap(HexFormat.of().parseHex(hex)).asIntBuffer());
        return InetAddress.getByAddress(bytes.array()).getHostAddress();
    }
}
