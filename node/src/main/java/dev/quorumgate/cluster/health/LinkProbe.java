package dev.quorumgate.cluster.health;

import dev.quorumgate.common.grpc.DnsCache;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * Tests the network link to a member with TCP handshakes. The kernel completes handshakes even under load, so a busy
 * member is not mistaken for a broken link, as it would be with requests. Not thread-safe.
 */
class LinkProbe implements Closeable {
    private static final int CONNECT_TIMEOUT_TICKS = 3;
    private static final int FAILURE_THRESHOLD = 4;

    private final String address;
    private final Deque<Optional<SocketChannel>> attempts = new ArrayDeque<>();
    private long consecutiveFailures;

    LinkProbe(String address) {
        this.address = address;
    }

    boolean isLinkDown() {
        return consecutiveFailures >= FAILURE_THRESHOLD;
    }

    /**
     * Evaluates the oldest connection attempt, and starts a new attempt unless the member is responding to requests.
     */
    void tick(boolean isResponding) {
        if (attempts.size() == CONNECT_TIMEOUT_TICKS) {
            attempts.remove()
                    .ifPresent(socket ->
                            consecutiveFailures = finishConnectAndClose(socket) ? 0 : consecutiveFailures + 1);
        }
        if (isResponding) {
            consecutiveFailures = 0;
        }
        attempts.add(isResponding ? Optional.empty() : startConnectAttempt());
    }

    private Optional<SocketChannel> startConnectAttempt() {
        List<InetSocketAddress> targets = DnsCache.cachedAddresses(address);
        // With several addresses, the member's listen address is unknown.
        if (targets.size() != 1) {
            return Optional.empty();
        }
        try {
            return Optional.of(connectNonBlocking(SocketChannel.open(), targets.get(0)));
        } catch (IOException e) {
            return Optional.empty(); // a lack of file descriptors says nothing about the link
        }
    }

    private static SocketChannel connectNonBlocking(SocketChannel socket, InetSocketAddress target) throws IOException {
        try {
            socket.configureBlocking(false);
            socket.connect(target);
        } catch (IOException e) {
            socket.close(); // counted as a failure when the attempt is evaluated
        }
        return socket;
    }

    /** Closes a socket, and returns whether it was connected. */
    private static boolean finishConnectAndClose(SocketChannel socket) {
        try (socket) {
            return socket.finishConnect();
        } catch (IOException e) {
            return false;
        }
    }

    @Override
    public void close() {
        attempts.forEach(socket -> socket.ifPresent(LinkProbe::finishConnectAndClose));
    }
}
