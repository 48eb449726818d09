package dev.quorumgate.http.server.jetty;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.Channel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.eclipse.jetty.server.ConnectionFactory;
import org.eclipse.jetty.server.Server;

/**
 * Accepts connections on the socket that systemd has passed to this process. Java can use only a socket that is standard input: {@code
 * scripts/quorumgate} puts it there, as {@code StandardInput=socket} does in a unit.
 *
 * <p>Source: sd_listen_fds(3).
 */
public final class SocketActivationConnector extends GracefulConnector {
    private static final String FLAG = "--web.systemd-socket: ";

    private final Selector selector;
    private final SelectionKey connections;

    public SocketActivationConnector(
            Server server, ServerSocketChannel socket, BooleanSupplier hasRoom, ConnectionFactory... factories)
            throws IOException {
        super(server, 1, hasRoom, factories);
        setHost(((InetSocketAddress) socket.getLocalAddress()).getAddress().getHostAddress());
        open(socket);
        // Waits with a selector of its own: Java closes the socket when it interrupts a thread that waits for it, or
        // when the web server closes its selector.
        socket.configureBlocking(false);
        selector = Selector.open();
        connections = socket.register(selector, SelectionKey.OP_ACCEPT);
    }

    /**
     * The socket, listening.
     *
     * @param environment in which systemd says how many sockets there are, and for which process
     * @throws IOException unless there is exactly one; the message says what to do
     */
    public static ServerSocketChannel take(Map<String, String> environment) throws IOException {
        String own = Long.toString(ProcessHandle.current().pid());
        String count = own.equals(environment.get("LISTEN_PID")) ? environment.getOrDefault("LISTEN_FDS", "") : "";
        if (!count.isEmpty() && !count.equals("1")) {
            throw new IOException(
                    FLAG + "systemd passes " + count
                            + " sockets, and this node supports only one; leave one ListenStream= in the socket unit, or use --web.listen-address");
        }
        Channel channel = System.inheritedChannel();
        if (channel instanceof ServerSocketChannel socket && socket.getLocalAddress() instanceof InetSocketAddress) {
            return socket;
        }
        throw new IOException(
                FLAG
                        + (channel == null
                                ? "no socket activation file descriptors found"
                                : "not a listening TCP socket")
                        + "; start this node from a socket unit with ListenStream=PORT, and either scripts/quorumgate or StandardInput=socket in its service unit");
    }

    @Override
    public void accept(int acceptor) throws IOException {
        if (selector.select() > 0 && selector.selectedKeys().remove(connections)) {
            super.accept(acceptor);
        }
    }

    /**
     * Accepts no more connections. The socket stays open until the process ends: systemd keeps it, so that the next start serves clients
     * that connect now, and Java would close standard error together with it.
     */
    @Override
    public void close() {
        connections.cancel();
        selector.wakeup();
    }
}
