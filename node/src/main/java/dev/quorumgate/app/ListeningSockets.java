package dev.quorumgate.app;

import dev.quorumgate.common.grpc.SocketTable;
import dev.quorumgate.config.ListenAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The listening TCP sockets in a running node's network namespace, as listed in {@code /proc} on Linux. A test bind
 * cannot show whether the node or another process is using an address. Sockets are attributed by user ID, because a
 * sandboxed process cannot read another process's file descriptors.
 */
final class ListeningSockets {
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
            SocketTable table = new SocketTable(procDirectory);
            long nodeUser = table.readUser();
            ListeningSockets sockets = new ListeningSockets();
            for (SocketTable.Socket listener : table.readListeners()) {
                InetSocketAddress address = listener.address();
                (listener.user() == nodeUser ? sockets.nodeAddresses : sockets.otherAddresses)
                        .add(new ListenAddress(address.getAddress().getHostAddress(), address.getPort()));
            }
            return Optional.of(sockets);
        } catch (IOException e) {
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
}
