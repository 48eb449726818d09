package dev.quorumgate.clustertests.harness.machine;

import dev.quorumgate.FreePorts;
import dev.quorumgate.clustertests.harness.Network;
import dev.quorumgate.clustertests.harness.NodeAddress;
import dev.quorumgate.clustertests.harness.TestRun;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.WritableByteChannel;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * A network with latency between nodes: peers reach each node through a TCP relay that delays all data. The tests' HTTP
 * requests are not delayed.
 */
public final class SlowLinks implements Network, Closeable {
    private static final int CHUNK_BYTES = 64 << 10;
    /** The limit on chunks in flight. A faster sender blocks, as on a full TCP window. */
    private static final int CHUNKS_MAX = 16;

    private final Duration oneWayDelay;
    private volatile long bytesPerSecond = Long.MAX_VALUE;
    private final Map<String, List<String>> flags = new ConcurrentHashMap<>();
    private final Set<Closeable> openSockets = ConcurrentHashMap.newKeySet();

    private SlowLinks(Duration oneWayDelay) {
        this.oneWayDelay = oneWayDelay;
    }

    /** Creates a network with the given latency in each direction. */
    public static SlowLinks create(TestRun run, Duration oneWayDelay) {
        SlowLinks links = new SlowLinks(oneWayDelay);
        run.addCleanup(links::close);
        return links;
    }

    /** Limits each connection to the given number of bytes per second, in each direction. */
    public void limitBandwidth(long bytes) {
        bytesPerSecond = bytes;
    }

    @Override
    public NodeAddress addNode(String node) throws IOException {
        NodeAddress listenAddress = NodeAddress.onLoopback();
        flags.put(
                node,
                List.of(
                        "--cluster.listen-address=" + listenAddress.raft(),
                        "--admin.listen-address=" + listenAddress.admin()));
        return new NodeAddress(
                listenAddress.host(),
                listenAddress.httpPort(),
                startRelay(listenAddress.raftPort()),
                startRelay(listenAddress.adminPort()));
    }

    @Override
    public List<String> listenFlags(String node) {
        return flags.getOrDefault(node, List.of());
    }

    @Override
    public void close() throws IOException {
        for (Closeable socket : openSockets) {
            socket.close();
        }
    }

    private int startRelay(int port) throws IOException {
        ServerSocket relay = new ServerSocket(FreePorts.allocate(), 0, InetAddress.getLoopbackAddress());
        openSockets.add(relay);
        startDaemon("relay-" + port, () -> {
            while (true) {
                connect(relay.accept(), port);
            }
        });
        return relay.getLocalPort();
    }

    private void connect(Socket client, int port) throws IOException {
        Socket server;
        try {
            server = new Socket(InetAddress.getLoopbackAddress(), port);
        } catch (IOException e) {
            client.close(); // the node is down
            return;
        }
        openSockets.addAll(List.of(client, server));
        client.setTcpNoDelay(true);
        server.setTcpNoDelay(true);
        // The first bytes also wait for the round trip of the TCP handshake.
        forwardWithDelay(client, server, oneWayDelay.multipliedBy(3));
        forwardWithDelay(server, client, oneWayDelay);
    }

    private record Chunk(long dueNanos, ByteBuffer bytes) {}

    private void forwardWithDelay(Socket from, Socket to, Duration firstDelay) {
        BlockingQueue<Chunk> inFlight = new LinkedBlockingQueue<>(CHUNKS_MAX);
        startDaemon("relay-in", () -> {
            long notBefore = System.nanoTime() + firstDelay.toNanos();
            byte[] buffer = new byte[CHUNK_BYTES];
            InputStream in = from.getInputStream();
            int length;
            do {
                length = in.read(buffer);
                long due = Math.max(notBefore, System.nanoTime() + oneWayDelay.toNanos());
                notBefore = due + TimeUnit.SECONDS.toNanos(Math.max(0, length)) / bytesPerSecond;
                inFlight.put(new Chunk(due, ByteBuffer.wrap(Arrays.copyOf(buffer, Math.max(0, length)))));
            } while (length > 0);
        });
        startDaemon("relay-out", () -> {
            try (from;
                    to) {
                WritableByteChannel out = Channels.newChannel(to.getOutputStream());
                for (Chunk next = inFlight.take(); next.bytes.hasRemaining(); next = inFlight.take()) {
                    for (long left = next.dueNanos - System.nanoTime();
                            left > 0;
                            left = next.dueNanos - System.nanoTime()) {
                        LockSupport.parkNanos(left);
                    }
                    out.write(next.bytes);
                }
            } finally {
                openSockets.removeAll(List.of(from, to));
            }
        });
    }

    private interface IoTask {
        void run() throws IOException, InterruptedException;
    }

    private static void startDaemon(String name, IoTask task) {
        Thread thread = new Thread(
                () -> {
                    try {
                        task.run();
                    } catch (IOException e) {
                        // the connection was closed, or the test has ended
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    }
                },
                name);
        thread.setDaemon(true);
        thread.start();
    }
}
