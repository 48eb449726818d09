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
 * A host and port to listen on or connect to.
 *
 * @param host the host name or IP address (IPv6 without brackets), or an empty string for all interfaces
 * @param port the port, up to 65535, or 0 for an ephemeral port
 */
public record ListenAddress(String host, int port) {
    /** The prefix of the message that {@link #explainBindError} returns when another process uses the port. */
    public static final String IN_USE = "Address already in use";

    private static final String PERMISSION_DENIED = "Permission denied";
    private static final int FIRST_UNPRIVILEGED_PORT = 1024;

    /** Guava's parser rejects {@code [10.0.0.1]:9091}, which templates write to support both IP versions. */
    private static final Pattern HOST_AND_PORT = Pattern.compile("(\\[([^\\]]*)\\]|[^:\\[\\]]*):(\\d{1,5})");

    /** Parses {@code host:port}, {@code :port} or {@code [ipv6]:port}. */
    static Optional<ListenAddress> parse(String text) {
        Matcher matcher = HOST_AND_PORT.matcher(text);
        if (!matcher.matches()) {
            return Optional.empty();
        }
        int port = Integer.parseInt(matcher.group(3));
        String host = matcher.group(2) == null ? matcher.group(1) : matcher.group(2);
        return port > 65535 ? Optional.empty() : Optional.of(new ListenAddress(host, port));
    }

    /** Returns whether the host resolves to a loopback address, which only this machine can reach. */
    public boolean isLoopback() {
        try {
            return !host.isEmpty() && InetAddress.getByName(host).isLoopbackAddress();
        } catch (UnknownHostException e) {
            return false;
        }
    }

    /** Returns whether this is a wildcard address, which binds to all network interfaces. */
    public boolean isWildcard() {
        return host.isEmpty() || host.equals("0.0.0.0") || host.equals("::") || host.equals("0:0:0:0:0:0:0:0");
    }

    /**
     * Returns whether binding this address would prevent binding {@code other}. In Java, a wildcard address covers both
     * IPv4 and IPv6.
     */
    public boolean overlaps(ListenAddress other) {
        return port != 0
                && port == other.port
                && (isWildcard() || other.isWildcard() || resolve().equals(other.resolve()));
    }

    /**
     * Returns this address with the host resolved to the IP address that a socket would bind. An unresolvable host is
     * left unchanged.
     */
    public ListenAddress resolve() {
        InetSocketAddress socket = toSocketAddress();
        return socket.isUnresolved()
                ? this
                : new ListenAddress(socket.getAddress().getHostAddress(), port);
    }

    /** Converts this address to a socket address, which is unresolved if the host is unknown. */
    public InetSocketAddress toSocketAddress() {
        return host.isEmpty() ? new InetSocketAddress(port) : new InetSocketAddress(host, port);
    }

    /**
     * Checks that this address is available by briefly binding a socket to it.
     *
     * @throws IOException if the address is in use or does not belong to this machine
     */
    public void checkBindable() throws IOException {
        try (ServerSocket probe = new ServerSocket()) {
            probe.setReuseAddress(true);
            probe.bind(toSocketAddress());
        }
    }

    /**
     * Checks that this process may bind this address, even if the port is currently in use. This works because the
     * kernel checks permissions first.
     *
     * @throws IOException if this process may not use the port, or the host is not this machine
     */
    public void checkBindPermission() throws IOException {
        new ListenAddress(host, 0).checkBindable();
        try {
            if (port < FIRST_UNPRIVILEGED_PORT) {
                checkBindable();
            }
        } catch (IOException e) {
            if (String.valueOf(e.getMessage()).contains(PERMISSION_DENIED)) {
                throw e;
            }
        }
    }

    /** Returns {@code host:port}, with an IPv6 host in brackets. */
    @Override
    public String toString() {
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }

    /** Converts an operating system bind error into a message with the cause and a suggested fix. */
    public static String explainBindError(String systemMessage) {
        if (systemMessage.contains("Cannot assign requested address")) {
            return "Cannot assign requested address; this machine has no such address, choose one of its own";
        }
        if (systemMessage.contains(PERMISSION_DENIED)) {
            return PERMISSION_DENIED
                    + "; a port below 1024 needs the capability CAP_NET_BIND_SERVICE. Choose a higher port, or run"
                    + " 'systemctl edit quorumgate' and add these lines under [Service]: AmbientCapabilities=CAP_NET_BIND_SERVICE,"
                    + " CapabilityBoundingSet=CAP_NET_BIND_SERVICE and PrivateUsers=no";
        }
        // Some libraries add call names and error numbers to the message.
        String reason = systemMessage.contains(IN_USE) ? IN_USE : systemMessage;
        return reason + "; stop the process that uses the port, or choose another address";
    }
}
