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
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Simulates many clients that arrive within one second. Each client opens a connection, sends one request, and does not
 * retry. A single thread drives all clients, to leave the shared cores to the servers.
 */
public final class RequestBurst {
    private static final long ARRIVAL_NANOS = Duration.ofSeconds(1).toNanos();
    private static final long TIMEOUT_NANOS = Duration.ofMinutes(2).toNanos();
    private static final String TEN_GAUGES = IntStream.range(0, 10)
            .mapToObj(i -> "# HELP batch_metric_%d Records that the last run has read.\n".formatted(i)
                    + "# TYPE batch_metric_%d gauge\nbatch_metric_%d %d\n".formatted(i, i, 123_456 + i))
            .collect(Collectors.joining());

    private final Map<String, Integer> responseCounts = new TreeMap<>();
    private final boolean usesTls;
    private long maxLatencyNanos;
    private int openClients;

    private RequestBurst(boolean usesTls) {
        this.usesTls = usesTls;
    }

    /**
     * Sends the requests to the servers round-robin, and waits for all responses.
     *
     * @param requests maps a client's index to its raw request
     */
    public static RequestBurst run(List<InetSocketAddress> servers, int clients, IntFunction<byte[]> requests)
            throws IOException {
        return new RequestBurst(/* usesTls= */ false).send(servers, clients, requests);
    }

    /** Like {@link #run}, with a full TLS handshake for each client. */
    public static RequestBurst runOverTls(List<InetSocketAddress> servers, int clients, IntFunction<byte[]> requests)
            throws IOException {
        return new RequestBurst(/* usesTls= */ true).send(servers, clients, requests);
    }

    /** Returns a typical push body with ten gauges. */
    public static String tenGaugesBody() {
        return TEN_GAUGES;
    }

    /** Builds a raw request that pushes ten gauges to the client's group. */
    public static byte[] buildPush(int client, String... headers) {
        return buildRequest("PUT", "/metrics/job/batch/instance/host-" + client, TEN_GAUGES, headers);
    }

    public static byte[] buildRequest(String method, String path, String body, String... headers) {
        StringBuilder head = new StringBuilder(method + " " + path + " HTTP/1.1\r\nHost: gateway\r\n");
        for (String header : headers) {
            head.append(header).append("\r\n");
        }
        return (head + "Content-Length: " + body.length() + "\r\n\r\n" + body).getBytes(StandardCharsets.US_ASCII);
    }

    /**
     * Returns the number of clients per outcome: a 2xx status, another status with its body, or a connection failure.
     */
    public Map<String, Integer> responseCounts() {
        return responseCounts;
    }

    public int failureCount() {
        return responseCounts.entrySet().stream()
                .filter(each -> !each.getKey().startsWith("2"))
                .mapToInt(Map.Entry::getValue)
                .sum();
    }

    /** Returns the longest time from a client's scheduled start to its response. */
    public Duration maxLatency() {
        return Duration.ofNanos(maxLatencyNanos);
    }

    @Override
    public String toString() {
        return responseCounts + ", the slowest after " + maxLatency().toMillis() + " ms";
    }

    private RequestBurst send(List<InetSocketAddress> servers, int clients, IntFunction<byte[]> newRequest)
            throws IOException {
        List<byte[]> requests = IntStream.range(0, clients).mapToObj(newRequest).toList();
        try (Selector selector = Selector.open()) {
            long startNanos = System.nanoTime();
            int next = 0;
            while ((next < requests.size() || openClients > 0) && System.nanoTime() - startNanos < TIMEOUT_NANOS) {
                for (; next < requests.size(); next++) {
                    long due = startNanos + ARRIVAL_NANOS * next / requests.size();
                    if (due - System.nanoTime() > 0) {
                        break;
                    }
                    new Client(requests.get(next), due).connect(servers.get(next % servers.size()), selector);
                }
                selector.select(key -> ((Client) key.attachment()).onReady(key), next < requests.size() ? 1 : 1000);
            }
            for (SelectionKey key : List.copyOf(selector.keys())) {
                if (key.isValid()) {
                    ((Client) key.attachment()).finish("no answer");
                }
            }
        }
        return this;
    }

    private final class Client {
        private final Optional<TlsClientCodec> codec;
        private ByteBuffer request;
        private final long dueNanos;
        private final SocketChannel channel = SocketChannel.open();

        Client(byte[] request, long dueNanos) throws IOException {
            this.codec = usesTls ? Optional.of(new TlsClientCodec()) : Optional.empty();
            codec.ifPresent(tls -> tls.encrypt(request));
            this.request = ByteBuffer.wrap(codec.map(TlsClientCodec::takeOutput).orElse(request));
            this.dueNanos = dueNanos;
            openClients++;
        }

        void connect(InetSocketAddress server, Selector selector) throws IOException {
            channel.configureBlocking(false);
            channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
            boolean isConnected = channel.connect(server);
            onReady(channel.register(selector, isConnected ? SelectionKey.OP_WRITE : SelectionKey.OP_CONNECT, this));
        }

        void onReady(SelectionKey key) {
            try {
                if (!channel.finishConnect()) {
                    return;
                }
                if (!request.hasRemaining()) {
                    readResponse();
                }
                if (request.hasRemaining() && key.isValid()) {
                    channel.write(request);
                    key.interestOps(request.hasRemaining() ? SelectionKey.OP_WRITE : SelectionKey.OP_READ);
                }
            } catch (IOException e) {
                finish(e.toString());
            }
        }

        /** Reads the response, which is short enough to arrive in a single read. */
        private void readResponse() throws IOException {
            ByteBuffer bytes = ByteBuffer.allocate(2048);
            int length = channel.read(bytes);
            if (length < 0) {
                finish("closed without an answer");
                return;
            }
            byte[] received = Arrays.copyOf(bytes.array(), length);
            if (codec.isPresent()) {
                received = codec.get().decrypt(received);
                request = ByteBuffer.wrap(codec.get().takeOutput());
            }
            if (received.length > 0) {
                String response = new String(received, StandardCharsets.ISO_8859_1);
                String status = response.substring("HTTP/1.1 ".length(), "HTTP/1.1 200".length());
                String text =
                        response.substring(response.indexOf("\r\n\r\n") + 1).strip();
                finish(status.startsWith("2") ? status : status + " " + text.replaceAll("[0-9]+", "N"));
            }
        }

        void finish(String response) {
            maxLatencyNanos = Math.max(maxLatencyNanos, System.nanoTime() - dueNanos);
            responseCounts.merge(response, 1, Integer::sum);
            openClients--;
            closeQuietly(channel);
            codec.ifPresent(TlsClientCodec::close);
        }
    }

    private void closeQuietly(Closeable channel) {
        try {
            channel.close();
        } catch (IOException e) {
            responseCounts.merge("not closed: " + e, 1, Integer::sum);
        }
    }
}
