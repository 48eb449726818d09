package dev.quorumgate.clustertests.harness.proxy;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A TCP proxy that drops some responses to OTLP exports after the node has stored the export. Over HTTP, it alternately
 * closes the connection and returns 504, so that both the load balancer and the SDK must retry.
 */
public final class ResponseDropper implements AutoCloseable {
    private static final int FRAME_HEAD_BYTES = 9;
    private static final int HEADERS_FRAME = 1;
    private static final byte[] TIMEOUT_RESPONSE =
            "HTTP/1.1 504 Gateway Timeout\r\nContent-Length: 0\r\nConnection: close\r\n\r\n"
                    .getBytes(StandardCharsets.US_ASCII);

    private final int dropInterval;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<ServerSocket> listeners = new ArrayList<>();
    private final AtomicInteger responses = new AtomicInteger();

    private interface Forwarder {
        void forward(InputStream from, OutputStream to) throws IOException;
    }

    /** Creates a proxy that drops every n-th successful export response, for the given n. */
    public ResponseDropper(int dropInterval) {
        this.dropInterval = dropInterval;
    }

    /** Starts proxying to an HTTP port, and returns the proxy's address. */
    public String proxyHttp(int port) throws IOException {
        return listen(port, this::forwardHttp);
    }

    /** Starts proxying to a gRPC port, and returns the proxy's address. */
    public String proxyGrpc(int port) throws IOException {
        return listen(port, this::forwardFrames);
    }

    public int droppedCount() {
        return responses.get() / dropInterval;
    }

    private String listen(int port, Forwarder responseForwarder) throws IOException {
        ServerSocket listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
        listeners.add(listener);
        threads.execute(() -> {
            try {
                while (true) {
                    Socket client = listener.accept();
                    threads.execute(() -> connect(client, port, responseForwarder));
                }
            } catch (IOException | RejectedExecutionException e) {
                // the test has ended
            }
        });
        return "127.0.0.1:" + listener.getLocalPort();
    }

    private void connect(Socket client, int port, Forwarder responseForwarder) {
        try (client;
                Socket node = new Socket(InetAddress.getLoopbackAddress(), port)) {
            threads.execute(() -> forward(client, node, InputStream::transferTo));
            forward(node, client, responseForwarder);
        } catch (IOException e) {
            // the node is down
        }
    }

    private static void forward(Socket from, Socket to, Forwarder forwarder) {
        try (from;
                to) {
            to.setTcpNoDelay(true);
            forwarder.forward(from.getInputStream(), to.getOutputStream());
        } catch (IOException e) {
            // one side has closed the connection
        }
    }

    private void forwardHttp(InputStream node, OutputStream client) throws IOException {
        byte[] bytes = new byte[8192];
        for (int length = node.read(bytes); length >= 0; length = node.read(bytes)) {
            String text = new String(bytes, 0, length, StandardCharsets.ISO_8859_1);
            if (text.matches("(?s)HTTP/1.1 200.*Content-Type: application/(x-protobuf|json)\r\n.*")
                    && shouldDropNext()) {
                client.write(TIMEOUT_RESPONSE, 0, droppedCount() % 2 == 0 ? TIMEOUT_RESPONSE.length : 0);
                return;
            }
            client.write(bytes, 0, length);
        }
    }

    /**
     * Forwards HTTP/2 frames until a response must be dropped. A HEADERS frame without END_STREAM starts a successful
     * gRPC response.
     */
    private void forwardFrames(InputStream node, OutputStream client) throws IOException {
        DataInputStream frames = new DataInputStream(node);
        byte[] head = new byte[FRAME_HEAD_BYTES];
        while (true) {
            frames.readFully(head);
            if (head[3] == HEADERS_FRAME && (head[4] & 1) == 0 && shouldDropNext()) {
                return;
            }
            client.write(head);
            client.write(frames.readNBytes(ByteBuffer.wrap(head).getInt() >>> 8));
        }
    }

    private boolean shouldDropNext() {
        return responses.incrementAndGet() % dropInterval == 0;
    }

    @Override
    public void close() throws IOException {
        for (ServerSocket listener : listeners) {
            listener.close();
        }
        threads.shutdownNow();
    }
}
