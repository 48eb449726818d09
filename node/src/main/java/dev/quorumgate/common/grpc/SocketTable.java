package dev.quorumgate.common.grpc;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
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
    private static final Pattern ROW = Pattern.compile(" *\\d+: (?<local>\\S+) (?<remote>\\S+) (?<state>\\S+)"
            + " \\S+ \\S+ \\S+ +(?<user>\\d+) +\\S+ (?<inode>\\d+).*");

    /** The ID under which Linux lists every user that the reader's user namespace does not map. */
    private static final long OVERFLOW_USER = 65534;

    /** A socket's own address, the user ID of its owner, and its inode number. */
    public record Socket(InetSocketAddress address, long user, long inode) {}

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
            listeners.add(toSocket(row));
        }
        return listeners;
    }

    /**
     * Returns the client's end of a connection. Returns empty once the client has closed it, because Linux lists root
     * as the owner of closed sockets.
     */
    Optional<Socket> findClient(InetSocketAddress client, InetSocketAddress server) throws IOException {
        for (Matcher row : readRows(ESTABLISHED, String.format(Locale.ROOT, ":%04X ", client.getPort()))) {
            if (parseAddress(row.group("local")).equals(client)
                    && parseAddress(row.group("remote")).equals(server)) {
                return Optional.of(toSocket(row));
            }
        }
        return Optional.empty();
    }

    /** Returns whether the user ID also stands for all accounts outside the process's user namespace. */
    boolean isAmbiguous(long user) throws IOException {
        Path map = process.resolve("uid_map"); // absent if the kernel has no user namespaces
        return user == OVERFLOW_USER
                && Files.exists(map)
                && !Files.readString(map).strip().endsWith(" 4294967295");
    }

    /**
     * Returns whether a process of the same user, in the same container, has the socket open. Linux hides the open
     * files of all other processes, and decides that by their real accounts.
     */
    boolean isOpenInOwnProcess(Socket socket) throws IOException {
        Path target = Path.of("socket:[" + socket.inode + "]");
        try (DirectoryStream<Path> processes = Files.newDirectoryStream(process.resolve(".."), "[0-9]*")) {
            for (Path each : processes) {
                if (hasLinkTo(each.resolve("fd"), target)) {
                    return true;
                }
            }
            return false;
        } catch (DirectoryIteratorException e) {
            throw new IOException(e);
        }
    }

    private static boolean hasLinkTo(Path descriptors, Path target) throws IOException {
        try (DirectoryStream<Path> links = Files.newDirectoryStream(descriptors, link -> isLinkTo(link, target))) {
            return links.iterator().hasNext();
        } catch (AccessDeniedException | NoSuchFileException | DirectoryIteratorException e) {
            return false; // the process belongs to another user, or has exited
        }
    }

    private static boolean isLinkTo(Path link, Path target) throws IOException {
        try {
            return Files.readSymbolicLink(link).equals(target);
        } catch (NoSuchFileException e) {
            return false; // closed since the directory was listed
        }
    }

    private static Socket toSocket(Matcher row) throws UnknownHostException {
        return new Socket(
                parseAddress(row.group("local")),
                Long.parseLong(row.group("user")),
                Long.parseLong(row.group("inode")));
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
