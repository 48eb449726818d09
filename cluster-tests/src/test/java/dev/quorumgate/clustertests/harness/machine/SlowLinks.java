package dev.quorumgate.clustertests.harness.machine;

import dev.quorumgate.clustertests.harness.FreePorts;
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

    private final Duration eachWay;
    private volatile long bytesPerSecond = Long.MAX_VALUE;
    private final Map<String, List<String>> flags = new ConcurrentHashMap<>();
    private final Set<Closeable> open = ConcurrentHashMap.newKeySet();

    private SlowLinks(Duration eachWay) {
        this.eachWay = eachWay;
    }

    /** Creates a network with the given latency in each direction. */
    public static SlowLinks create(TestRun run, Duration eachWay) {
        SlowLinks links = new SlowLinks(eachWay);
        run.atEnd(links::close);
        return links;
    }

    /** Limits each connection to the given number of bytes per second, in each direction. */
    public void limitTo(long bytes) {
        bytesPerSecond = bytes;
    }

    @Override
    public NodeAddress join(String node) throws IOException {
        NodeAddress own = NodeAddress.onLoopback();
        flags.put(node, List.of("--cluster.listen-address=" + own.raft(), "--admin.listen-address=" + own.admin()));
        return new NodeAddress(own.host(), own.httpPort(), relayTo(own.raftPort()), relayTo(own.adminPort()));
    }

    @Override
    public List<String> flags(String node) {
        return flags.getOrDefault(node, List.of());
    }

    @Override
    public void close() throws IOException {
        for (Closeable each : open) {
            each.close();
        }
    }

    private int relayTo(int port) throws IOException {
        ServerSocket relay = new ServerSocket(FreePorts.take(), 0, InetAddress.getLoopbackAddress());
        open.add(relay);
        start("relay-" + port, () -> {
            while (true) {
                connect(relay.accept(), port);
            }
        });
        return relay.getLocalPort();
    }

    private void connect(Socket caller, int port) throws IOException {
        Socket called;
        try {
            called = new Socket(InetAddress.getLoopbackAddress(), port);
        } catch (IOException e) {
            caller.close(); // the node is down
            return;
        }
        open.addAll(List.of(caller, called));
        caller.setTcpNoDelay(true);
        called.setTcpNoDelay(true);
        // The first bytes also wait for the round trip of the TCP handshake.
        pass(caller, called, eachWay.multipliedBy(3));
        pass(called, caller, eachWay);
    }

    private record Chunk(long dueNanos, ByteBuffer bytes) {}

    private void pass(Socket from, Socket to, Duration firstDelay) {
        BlockingQueue<Chunk> underWay = new LinkedBlockingQueue<>(CHUNKS_MAX);
        start("relay-in", () -> {
            long notBefore = System.nanoTime() + firstDelay.toNanos();
            byte[] buffer = new byte[CHUNK_BYTES];
            InputStream in = from.getInputStream();
            int length;
            do {
                length = in.read(buffer);
                long due = Math.max(notBefore, System.nanoTime() + eachWay.toNanos());
                notBefore = due + TimeUnit.SECONDS.toNanos(Math.max(0, length)) / bytesPerSecond;
                underWay.put(new Chunk(due, ByteBuffer.wrap(Arrays.copyOf(buffer, Math.max(0, length)))));
            } while (length > 0);
        });
        start("relay-out", () -> {
            try (from;
                    to) {
                WritableByteChannel out = Channels.newChannel(to.getOutputStream());
                for (Chunk next = underWay.take(); next.bytes.hasRemaining(); next = underWay.take()) {
                    for (long left = next.dueNanos - System.nanoTime();
                            left > 0;
                            left = next.dueNanos - System.nanoTime()) {
                        LockSupport.parkNanos(left);
                    }
                    out.write(next.bytes);
                }
            } finally {
                open.removeAll(List.of(from, to));
            }
        });
    }

    private interface Work {
        void run() throws IOException, InterruptedException;
    }

    private static void start(String name, Work work) {
        Thread thread = new Thread(
                () -> {
                    try {
                        work.run();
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
