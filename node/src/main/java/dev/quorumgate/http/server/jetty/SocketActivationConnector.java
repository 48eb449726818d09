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
 * Accepts connections on the socket that systemd passes to this process. Java can inherit a socket only as standard
 * input, so either {@code scripts/quorumgate} or {@code StandardInput=socket} in the unit must put it there.
 *
 * <p>Source: sd_listen_fds(3).
 */
public final class SocketActivationConnector extends GracefulConnector {
    private static final String ERROR_PREFIX = "--web.systemd-socket: ";

    private final Selector selector;
    private final SelectionKey acceptKey;

    public SocketActivationConnector(
            Server server, ServerSocketChannel socket, BooleanSupplier hasRoom, ConnectionFactory... factories)
            throws IOException {
        super(server, 1, hasRoom, factories);
        setHost(((InetSocketAddress) socket.getLocalAddress()).getAddress().getHostAddress());
        open(socket);
        // Use a separate selector: Java closes the socket if a thread blocked on it is interrupted, or if Jetty closes
        // its own selector.
        socket.configureBlocking(false);
        selector = Selector.open();
        acceptKey = socket.register(selector, SelectionKey.OP_ACCEPT);
    }

    /**
     * Returns the listening socket inherited from systemd.
     *
     * @param environment the environment variables, in which systemd gives the number of sockets and the target process
     * @throws IOException unless exactly one listening TCP socket was passed; the message includes the remedy
     */
    public static ServerSocketChannel inheritedSocket(Map<String, String> environment) throws IOException {
        String pid = Long.toString(ProcessHandle.current().pid());
        String count = pid.equals(environment.get("LISTEN_PID")) ? environment.getOrDefault("LISTEN_FDS", "") : "";
        if (!count.isEmpty() && !count.equals("1")) {
            throw new IOException(
                    ERROR_PREFIX + "systemd passes " + count
                            + " sockets, and this node supports only one; leave one ListenStream= in the socket unit, or use --web.listen-address");
        }
        Channel channel = System.inheritedChannel();
        if (channel instanceof ServerSocketChannel socket && socket.getLocalAddress() instanceof InetSocketAddress) {
            return socket;
        }
        throw new IOException(
                ERROR_PREFIX
                        + (channel == null
                                ? "no socket activation file descriptors found"
                                : "not a listening TCP socket")
                        + "; start this node from a socket unit with ListenStream=PORT, and either scripts/quorumgate or StandardInput=socket in its service unit");
    }

    @Override
    public void accept(int acceptor) throws IOException {
        if (selector.select() > 0 && selector.selectedKeys().remove(acceptKey)) {
            super.accept(acceptor);
        }
    }

    /**
     * Stops accepting connections, but leaves the socket open until the process exits, because Java would also close
     * standard error. systemd keeps the socket, so clients that connect now are served after the restart.
     */
    @Override
    public void close() {
        acceptKey.cancel();
        selector.wakeup();
    }
}
