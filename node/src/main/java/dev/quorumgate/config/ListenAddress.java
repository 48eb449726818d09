package dev.quorumgate.config;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An address to listen on, or to connect to.
 *
 * @param host name or address, IPv6 without brackets; empty for all interfaces
 * @param port 0 to 65535; with 0 the system chooses one
 */
public record ListenAddress(String host, int port) {
    /** The beginning of {@link #refusal} if another process uses the port. */
    public static final String IN_USE = "Address already in use";

    private static final String DENIED = "Permission denied";
    private static final int FIRST_UNPRIVILEGED_PORT = 1024;

    private static final Pattern FORM = Pattern.compile("(\\[([^\\]]*)\\]|[^:\\[\\]]*):(\\d{1,5})");

    /** Parses {@code host:port}, {@code :port} or {@code [ipv6]:port}. */
    static Optional<ListenAddress> parse(String text) {
        Matcher matcher = FORM.matcher(text);
        if (!matcher.matches()) {
            return Optional.empty();
        }
        int port = Integer.parseInt(matcher.group(3));
        String host = matcher.group(2) == null ? matcher.group(1) : matcher.group(2);
        return port > 65535 ? Optional.empty() : Optional.of(new ListenAddress(host, port));
    }

    /** Whether only this machine can connect. */
    public boolean isLoopback() {
        try {
            return !host.isEmpty() && InetAddress.getByName(host).isLoopbackAddress();
        } catch (UnknownHostException e) {
            return false;
        }
    }

    /** Whether it means all addresses of this machine. */
    public boolean isAnywhere() {
        return host.isEmpty() || host.equals("0.0.0.0") || host.equals("::") || host.equals("0:0:0:0:0:0:0:0");
    }

    /** Whether a socket on this address prevents one on the other. In Java, a wildcard covers both IPv4 and IPv6. */
    public boolean overlaps(ListenAddress other) {
        return port != 0
                && port == other.port
                && (isAnywhere() || other.isAnywhere() || resolved().equals(other.resolved()));
    }

    /** The IP address that a socket is bound to, for the log. An unknown host stays as it is. */
    public ListenAddress resolved() {
        InetSocketAddress socket = toSocketAddress();
        return socket.isUnresolved()
                ? this
                : new ListenAddress(socket.getAddress().getHostAddress(), port);
    }

    /** The address for a socket; unresolved if the host is unknown. */
    public InetSocketAddress toSocketAddress() {
        return host.isEmpty() ? new InetSocketAddress(port) : new InetSocketAddress(host, port);
    }

    /**
     * Checks the address by listening for a moment.
     *
     * @throws IOException if it is in use, or does not belong to this machine
     */
    public void tryToListen() throws IOException {
        try (ServerSocket probe = new ServerSocket()) {
            probe.setReuseAddress(true);
            probe.bind(toSocketAddress());
        }
    }

    /**
     * Like {@link #tryToListen}, but the port may be in use. The kernel checks the permission first.
     *
     * @throws IOException if this process may not use the port, or the host is not this machine
     */
    public void requirePermitted() throws IOException {
        new ListenAddress(host, 0).tryToListen();
        try {
            if (port < FIRST_UNPRIVILEGED_PORT) {
                tryToListen();
            }
        } catch (IOException e) {
            if (String.valueOf(e.getMessage()).contains(DENIED)) {
                throw e;
            }
        }
    }

    /** {@code host:port}, IPv6 in brackets. */
    @Override
    public String toString() {
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }

    /** Why listening on an address fails, in the words of the system, and what to do. */
    public static String refusal(String system) {
        if (system.contains("Cannot assign requested address")) {
            return "Cannot assign requested address; this machine has no such address, choose one of its own";
        }
        if (system.contains(DENIED)) {
            return DENIED
                    + "; a port below 1024 needs the capability CAP_NET_BIND_SERVICE. Choose a higher port, or run"
                    + " 'systemctl edit quorumgate' and add these lines under [Service]: AmbientCapabilities=CAP_NET_BIND_SERVICE,"
                    + " CapabilityBoundingSet=CAP_NET_BIND_SERVICE and PrivateUsers=no";
        }
        // some libraries add calls and error numbers to the message
        String reason = system.contains(IN_USE) ? IN_USE : system;
        return reason + "; stop the process that uses the port, or choose another address";
    }
}
