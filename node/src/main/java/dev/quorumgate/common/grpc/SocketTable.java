package dev.quorumgate.common.grpc;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The TCP sockets of a process's network namespace and their owners, as Linux lists them in {@code /proc}. Each query
 * reads the list again.
 *
 * @param process the directory of the process in {@code /proc}
 */
public record SocketTable(Path process) {
    public static final SocketTable OF_THIS_PROCESS = new SocketTable(Path.of("/proc/self"));

    private static final String ESTABLISHED = "01";
    private static final String LISTENING = "0A";
    private static final Pattern USER = Pattern.compile("(?m)^Uid:\\s+(\\d+)");
    private static final Pattern ROW =
            Pattern.compile(" *\\d+: (?<local>\\S+) (?<remote>\\S+) (?<state>\\S+) \\S+ \\S+ \\S+ +(?<user>\\d+) .*");

    /** A socket's own address, and the user ID of its owner. */
    public record Socket(InetSocketAddress address, long user) {}

    /** Returns false on systems other than Linux. */
    boolean exists() {
        return Files.exists(process.resolve("net/tcp"));
    }

    /** Returns the user ID of the process. */
    public long readUser() throws IOException {
        Matcher user = USER.matcher(Files.readString(process.resolve("status")));
        if (!user.find()) {
            throw new IOException("'" + process + "' names no user");
        }
        return Long.parseLong(user.group(1));
    }

    public List<Socket> readListeners() throws IOException {
        List<Socket> listeners = new ArrayList<>();
        for (Matcher row : readRows(LISTENING, " " + LISTENING + " ")) {
            listeners.add(new Socket(parseAddress(row.group("local")), Long.parseLong(row.group("user"))));
        }
        return listeners;
    }

    /**
     * Returns the owner of the client's end of a connection. Returns empty once the client has closed it, because Linux
     * lists root as the owner of closed sockets.
     */
    Optional<Long> findClientUser(InetSocketAddress client, InetSocketAddress server) throws IOException {
        for (Matcher row : readRows(ESTABLISHED, String.format(Locale.ROOT, ":%04X ", client.getPort()))) {
            if (parseAddress(row.group("local")).equals(client)
                    && parseAddress(row.group("remote")).equals(server)) {
                return Optional.of(Long.parseLong(row.group("user")));
            }
        }
        return Optional.empty();
    }

    /** Parses only the rows that contain {@code text}, because a busy machine has tens of thousands. */
    private List<Matcher> readRows(String state, String text) throws IOException {
        List<Matcher> found = new ArrayList<>();
        for (Path table : List.of(process.resolve("net/tcp"), process.resolve("net/tcp6"))) {
            if (Files.exists(table)) { // IPv6 can be disabled
                try (Stream<String> rows = Files.lines(table)) {
                    rows.filter(row -> row.contains(text))
                            .map(ROW::matcher)
                            .filter(row -> row.matches() && row.group("state").equals(state))
                            .forEach(found::add);
                } catch (UncheckedIOException e) {
                    throw e.getCause();
                }
            }
        }
        return found;
    }

    /** Parses {@code HOST:PORT} in hexadecimal. The kernel prints the host as 32-bit words in native byte order. */
    private static InetSocketAddress parseAddress(String text) throws UnknownHostException {
        int colon = text.indexOf(':');
        ByteBuffer host = ByteBuffer.allocate(colon / 2).order(ByteOrder.nativeOrder());
        host.asIntBuffer()
                .put(ByteBuffer.wrap(HexFormat.of().parseHex(text, 0, colon)).asIntBuffer());
        return new InetSocketAddress(
                InetAddress.getByAddress(host.array()), Integer.parseInt(text.substring(colon + 1), 16));
    }
}
