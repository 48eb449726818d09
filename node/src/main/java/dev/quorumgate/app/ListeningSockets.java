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
 * The TCP sockets that listen beside a running node, as Linux lists them. Trying to bind an address would not show whether the node
 * itself uses it. Sockets are attributed by user, because a sandboxed process cannot read the file descriptors of another.
 */
final class ListeningSockets {
    private static final Pattern USER = Pattern.compile("(?m)^Uid:\\s+(\\d+)");

    /** A row of {@code net/tcp} or {@code net/tcp6} in the state LISTEN, which is 0A. */
    private static final Pattern LISTENER = Pattern.compile(
            " *\\d+: (?<host>\\p{XDigit}+):(?<port>\\p{XDigit}+) \\S+ 0A \\S+ \\S+ \\S+ +(?<user>\\d+) .*");

    private final List<ListenAddress> ofNode = new ArrayList<>();
    private final List<ListenAddress> ofOthers = new ArrayList<>();

    private ListeningSockets() {}

    /**
     * Returns nothing if the node has exited, or is hidden from this process.
     *
     * @param process the node's directory in {@code /proc}
     */
    static Optional<ListeningSockets> read(Path process) {
        try {
            Matcher user = USER.matcher(Files.readString(process.resolve("status")));
            if (!user.find()) {
                return Optional.empty();
            }
            ListeningSockets sockets = new ListeningSockets();
            for (Path table : List.of(process.resolve("net/tcp"), process.resolve("net/tcp6"))) {
                if (Files.exists(table)) { // IPv6 can be disabled
                    sockets.add(table, user.group(1));
                }
            }
            return Optional.of(sockets);
        } catch (IOException | UncheckedIOException e) {
            return Optional.empty();
        }
    }

    /** Whether another user's socket may block the address. An IPv6 wildcard is listed the same whether or not it covers IPv4. */
    boolean mayBlock(ListenAddress address) {
        return !ofNode.contains(address.resolved()) && ofOthers.stream().anyMatch(address::overlaps);
    }

    private void add(Path table, String nodeUser) throws IOException {
        try (Stream<String> rows = Files.lines(table)) {
            for (Matcher row :
                    rows.map(LISTENER::matcher).filter(Matcher::matches).toList()) {
                ListenAddress address =
                        new ListenAddress(host(row.group("host")), Integer.parseInt(row.group("port"), 16));
                (nodeUser.equals(row.group("user")) ? ofNode : ofOthers).add(address);
            }
        }
    }

    /** The kernel prints an address as 32-bit words in the byte order of the processor. */
    private static String host(String hex) throws UnknownHostException {
        ByteBuffer bytes = ByteBuffer.allocate(hex.length() / 2).order(ByteOrder.nativeOrder());
        bytes.asIntBuffer().put(ByteBuffer.wrap(HexFormat.of().parseHex(hex)).asIntBuffer());
        return InetAddress.getByAddress(bytes.array()).getHostAddress();
    }
}
