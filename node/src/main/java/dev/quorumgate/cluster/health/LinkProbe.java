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
    private static final int WAIT_TICKS = 3;
    private static final int LOSSES_OF_A_CUT = 4;

    private final String address;
    private final Deque<Optional<SocketChannel>> byTick = new ArrayDeque<>();
    private long lostInARow;

    LinkProbe(String address) {
        this.address = address;
    }

    boolean isCut() {
        return lostInARow >= LOSSES_OF_A_CUT;
    }

    /**
     * Evaluates the oldest connection attempt, and starts a new attempt unless the member is responding to requests.
     */
    void tick(boolean responds) {
        if (byTick.size() == WAIT_TICKS) {
            byTick.remove().ifPresent(socket -> lostInARow = finish(socket) ? 0 : lostInARow + 1);
        }
        if (responds) {
            lostInARow = 0;
        }
        byTick.add(responds ? Optional.empty() : begin());
    }

    private Optional<SocketChannel> begin() {
        List<InetSocketAddress> targets = DnsCache.lastGood(address);
        // With several addresses, the member's listen address is unknown.
        if (targets.size() != 1) {
            return Optional.empty();
        }
        try {
            return Optional.of(connecting(SocketChannel.open(), targets.get(0)));
        } catch (IOException e) {
            return Optional.empty(); // a lack of file descriptors says nothing about the link
        }
    }

    private static SocketChannel connecting(SocketChannel socket, InetSocketAddress target) throws IOException {
        try {
            socket.configureBlocking(false);
            socket.connect(target);
        } catch (IOException e) {
            socket.close(); // counted as a failure when the attempt is evaluated
        }
        return socket;
    }

    /** Closes a socket, and returns whether it was connected. */
    private static boolean finish(SocketChannel socket) {
        try (socket) {
            return socket.finishConnect();
        } catch (IOException e) {
            return false;
        }
    }

    @Override
    public void close() {
        byTick.forEach(socket -> socket.ifPresent(LinkProbe::finish));
    }
}
