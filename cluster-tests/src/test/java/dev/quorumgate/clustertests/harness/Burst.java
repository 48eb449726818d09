package dev.quorumgate.clustertests.harness;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Simulates many clients that arrive within one second. Each client opens a connection, sends one request, and does not
 * retry. A single thread drives all clients, to leave the shared cores to the servers.
 */
public final class Burst {
    private static final long ARRIVAL_NANOS = Duration.ofSeconds(1).toNanos();
    private static final long TIMEOUT_NANOS = Duration.ofMinutes(2).toNanos();
    private static final String TEN_GAUGES = IntStream.range(0, 10)
            .mapToObj(i -> "# HELP batch_metric_%d Records that the last run has read.\n".formatted(i)
                    + "# TYPE batch_metric_%d gauge\nbatch_metric_%d %d\n".formatted(i, i, 123_456 + i))
            .collect(Collectors.joining());

    private final Map<String, Integer> responses = new TreeMap<>();
    private long slowestNanos;
    private int open;

    private Burst() {}

    /**
     * Sends the requests to the servers round-robin, and waits for all responses.
     *
     * @param requests maps a client's index to its raw request
     */
    public static Burst run(List<InetSocketAddress> servers, int clients, IntFunction<byte[]> requests)
            throws IOException {
        Burst burst = new Burst();
        burst.send(servers, IntStream.range(0, clients).mapToObj(requests).toList());
        return burst;
    }

    /** Returns a typical push body with ten gauges. */
    public static String tenGauges() {
        return TEN_GAUGES;
    }

    /** Builds a raw request that pushes ten gauges to the client's group. */
    public static byte[] push(int client, String... headers) {
        return request("PUT", "/metrics/job/batch/instance/host-" + client, TEN_GAUGES, headers);
    }

    public static byte[] request(String method, String path, String body, String... headers) {
        StringBuilder head = new StringBuilder(method + " " + path + " HTTP/1.1\r\nHost: gateway\r\n");
        for (String header : headers) {
            head.append(header).append("\r\n");
        }
        return (head + "Content-Length: " + body.length() + "\r\n\r\n" + body).getBytes(StandardCharsets.US_ASCII);
    }

    /**
     * Returns the number of clients per outcome: a 2xx status, another status with its body, or a connection failure.
     */
    public Map<String, Integer> answers() {
        return responses;
    }

    public int failed() {
        return responses.entrySet().stream()
                .filter(each -> !each.getKey().startsWith("2"))
                .mapToInt(Map.Entry::getValue)
                .sum();
    }

    /** Returns the longest time from a client's scheduled start to its response. */
    public Duration slowest() {
        return Duration.ofNanos(slowestNanos);
    }

    @Override
    public String toString() {
        return responses + ", the slowest after " + slowest().toMillis() + " ms";
    }

    private void send(List<InetSocketAddress> servers, List<byte[]> requests) throws IOException {
        try (Selector selector = Selector.open()) {
            long begun = System.nanoTime();
            int next = 0;
            while ((next < requests.size() || open > 0) && System.nanoTime() - begun < TIMEOUT_NANOS) {
                for (; next < requests.size(); next++) {
                    long due = begun + ARRIVAL_NANOS * next / requests.size();
                    if (due - System.nanoTime() > 0) {
                        break;
                    }
                    new Client(requests.get(next), due).connect(servers.get(next % servers.size()), selector);
                }
                selector.select(key -> ((Client) key.attachment()).goOn(key), next < requests.size() ? 1 : 1000);
            }
            for (SelectionKey key : List.copyOf(selector.keys())) {
                if (key.isValid()) {
                    ((Client) key.attachment()).end("no answer");
                }
            }
        }
    }

    private final class Client {
        private final ByteBuffer request;
        private final long dueNanos;
        private final SocketChannel channel = SocketChannel.open();

        Client(byte[] request, long dueNanos) throws IOException {
            this.request = ByteBuffer.wrap(request);
            this.dueNanos = dueNanos;
            open++;
        }

        void connect(InetSocketAddress server, Selector selector) throws IOException {
            channel.configureBlocking(false);
            channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
            boolean isConnected = channel.connect(server);
            goOn(channel.register(selector, isConnected ? SelectionKey.OP_WRITE : SelectionKey.OP_CONNECT, this));
        }

        void goOn(SelectionKey key) {
            try {
                if (!channel.finishConnect()) {
                    return;
                }
                if (request.hasRemaining()) {
                    channel.write(request);
                    key.interestOps(request.hasRemaining() ? SelectionKey.OP_WRITE : SelectionKey.OP_READ);
                } else {
                    read();
                }
            } catch (IOException e) {
                end(e.toString());
            }
        }

        /** Reads the response, which is short enough to arrive in a single read. */
        private void read() throws IOException {
            ByteBuffer bytes = ByteBuffer.allocate(2048);
            int length = channel.read(bytes);
            if (length < 0) {
                end("closed without an answer");
            } else if (length > 0) {
                String response = new String(bytes.array(), 0, length, StandardCharsets.ISO_8859_1);
                String status = response.substring("HTTP/1.1 ".length(), "HTTP/1.1 200".length());
                String text =
                        response.substring(response.indexOf("\r\n\r\n") + 1).strip();
                end(status.startsWith("2") ? status : status + " " + text.replaceAll("[0-9]+", "N"));
            }
        }

        void end(String response) {
            slowestNanos = Math.max(slowestNanos, System.nanoTime() - dueNanos);
            responses.merge(response, 1, Integer::sum);
            open--;
            closeQuietly(channel);
        }
    }

    private void closeQuietly(Closeable channel) {
        try {
            channel.close();
        } catch (IOException e) {
            responses.merge("not closed: " + e, 1, Integer::sum);
        }
    }
}
