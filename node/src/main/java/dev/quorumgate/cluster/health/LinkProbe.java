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

    long consecutiveFailures() {
        return consecutiveFailures;
    }

    /**
     * Evaluates the pending connection attempts, and starts a new attempt if none has succeeded. A success counts at
     * once, so that a restarted member is not reported as unreachable when it becomes ready.
     *
     * @param isAssumedUp true if the link needs no test, for example because the member is responding to requests
     * @return true if an attempt has succeeded
     */
    boolean tick(boolean isAssumedUp) {
        boolean hasConnected = attempts.stream().flatMap(Optional::stream).anyMatch(LinkProbe::isConnected);
        if (hasConnected || isAssumedUp) {
            consecutiveFailures = 0;
            close();
            return hasConnected;
        }
        if (attempts.size() == CONNECT_TIMEOUT_TICKS) {
            attempts.remove().ifPresent(socket -> {
                closeQuietly(socket);
                consecutiveFailures++;
            });
        }
        attempts.add(startConnectAttempt());
        return false;
    }

    private Optional<SocketChannel> startConnectAttempt() {
        List<InetSocketAddress> targets = DnsCache.cachedAddresses(address);
        // With several addresses, the member's listen address is unknown.
        if (targets.size() != 1) {
            consecutiveFailures = 0;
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

    private static boolean isConnected(SocketChannel socket) {
        try {
            return socket.finishConnect();
        } catch (IOException e) {
            return false;
        }
    }

    private static void closeQuietly(SocketChannel socket) {
        try {
            socket.close();
        } catch (IOException e) {
            // The socket carried no data.
        }
    }

    /** Cancels the pending attempts. */
    @Override
    public void close() {
        attempts.forEach(socket -> socket.ifPresent(LinkProbe::closeQuietly));
        attempts.clear();
    }
}
