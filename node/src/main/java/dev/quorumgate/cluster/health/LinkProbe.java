package dev.quorumgate.cluster.health;

import dev.quorumgate.common.grpc.HostAddresses;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Tests the link to a member with TCP handshakes. The kernel answers those, so a busy member is not taken for a bad link, as it would be with
 * requests. For one thread.
 */
class LinkProbe implements Closeable {
    /** TCP repeats a lost handshake after one second, so the verdict must come earlier. */
    private static final int WAIT_TICKS = 3;

    private static final int HANDSHAKES_AFTER_A_LOSS = 5;

    private final String address;
    private final Deque<List<SocketChannel>> byTick = new ArrayDeque<>();
    private final LossWindow window = new LossWindow();

    LinkProbe(String address) {
        this.address = address;
    }

    LossWindow window() {
        return window;
    }

    /** A link that gives no reason for doubt gets no handshakes. */
    void tick(boolean isSuspect) {
        if (byTick.size() == WAIT_TICKS) {
            byTick.remove().forEach(socket -> window.add(!finish(socket)));
        }
        int count = window.gaps() > 0 ? HANDSHAKES_AFTER_A_LOSS : isSuspect ? 1 : 0;
        byTick.add(Stream.generate(this::begin)
                .limit(count)
                .flatMap(Optional::stream)
                .toList());
    }

    private Optional<SocketChannel> begin() {
        List<InetSocketAddress> targets = HostAddresses.lastGood(address);
        // With several addresses, it is unknown which one the member listens on.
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
            socket.close(); // it counts as lost in its turn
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
        byTick.forEach(sockets -> sockets.forEach(LinkProbe::finish));
    }
}
