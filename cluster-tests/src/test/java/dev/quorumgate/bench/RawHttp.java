package dev.quorumgate.bench;

import dev.quorumgate.clustertests.harness.TlsClientCodec;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;

/**
 * A minimal HTTP client for one keep-alive connection. It does as little work as possible, because the load generator
 * shares its cores with the measured server.
 */
final class RawHttp implements Closeable {
    private static final int TIMEOUT_MILLIS = 120_000;

    private final Socket socket = new Socket();
    private final Optional<TlsClientCodec> tls;
    private final InputStream in;
    private final byte[] scratch = new byte[64 << 10];

    RawHttp(InetSocketAddress address, boolean usesTls) throws IOException {
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        socket.connect(address, TIMEOUT_MILLIS);
        tls = usesTls ? Optional.of(new TlsClientCodec()) : Optional.empty();
        in = usesTls ? new DecryptingStream(tls.get()) : new BufferedInputStream(socket.getInputStream(), 64 << 10);
    }

    private final class DecryptingStream extends InputStream {
        private final TlsClientCodec codec;
        private final byte[] received = new byte[16 << 10];
        private ByteArrayInputStream decrypted = new ByteArrayInputStream(new byte[0]);

        /** Completes the handshake, whose last message leaves with the first request. */
        DecryptingStream(TlsClientCodec codec) throws IOException {
            this.codec = codec;
            while (codec.isHandshaking()) {
                socket.getOutputStream().write(codec.takeOutput());
                receive();
            }
        }

        private void receive() throws IOException {
            int length = socket.getInputStream().read(received);
            if (length < 0) {
                throw new EOFException("the connection ended");
            }
            decrypted = new ByteArrayInputStream(codec.decrypt(Arrays.copyOf(received, length)));
        }

        private InputStream awaitData() throws IOException {
            while (decrypted.available() == 0) {
                receive();
            }
            return decrypted;
        }

        @Override
        public int read() throws IOException {
            return awaitData().read();
        }

        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            return awaitData().read(target, offset, length);
        }
    }

    /**
     * The status, size and timing of an HTTP response.
     *
     * @param bodyBytes the length of the body, which is read and discarded
     * @param firstByteSeconds the time from sending the request to receiving the status line
     */
    record Response(int status, long bodyBytes, double firstByteSeconds) {}

    Response send(byte[] request) throws IOException {
        long startNanos = System.nanoTime();
        tls.ifPresent(codec -> codec.encrypt(request));
        socket.getOutputStream().write(tls.map(TlsClientCodec::takeOutput).orElse(request));
        int status = Integer.parseInt(readLine().split(" ", 3)[1]);
        double firstByteSeconds = (System.nanoTime() - startNanos) / 1e9;
        long length = 0;
        boolean chunked = false;
        for (String line = readLine(); !line.isEmpty(); line = readLine()) {
            if (line.regionMatches(true, 0, "Content-Length:", 0, 15)) {
                length = Long.parseLong(line.substring(15).trim());
            } else if (line.regionMatches(true, 0, "Transfer-Encoding: chunked", 0, 26)) {
                chunked = true;
            }
        }
        if (!chunked) {
            skip(length);
            return new Response(status, length, firstByteSeconds);
        }
        long total = 0;
        while (true) {
            long chunk = Long.parseLong(readLine().trim(), 16);
            skip(chunk);
            readLine();
            total += chunk;
            if (chunk == 0) {
                return new Response(status, total, firstByteSeconds);
            }
        }
    }

    static byte[] buildGet(String path, String... headers) {
        return ("GET " + path + " HTTP/1.1\r\nHost: bench\r\n" + formatHeaders(headers) + "\r\n")
                .getBytes(StandardCharsets.US_ASCII);
    }

    static byte[] buildRequest(String method, String path, byte[] body, String... headers) {
        int length = body.length;
        byte[] head = (method + " " + path + " HTTP/1.1\r\nHost: bench\r\nContent-Length: " + length + "\r\n"
                        + formatHeaders(headers) + "\r\n")
                .getBytes(StandardCharsets.US_ASCII);
        byte[] request = new byte[head.length + length];
        System.arraycopy(head, 0, request, 0, head.length);
        System.arraycopy(body, 0, request, head.length, length);
        return request;
    }

    @Override
    public void close() throws IOException {
        tls.ifPresent(TlsClientCodec::close);
        socket.close();
    }

    private static String formatHeaders(String... headers) {
        StringBuilder lines = new StringBuilder();
        for (String header : headers) {
            lines.append(header).append("\r\n");
        }
        return lines.toString();
    }

    private String readLine() throws IOException {
        int length = 0;
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw new EOFException("the connection ended");
            }
            scratch[length++] = (byte) next;
        }
        return new String(scratch, 0, Math.max(0, length - 1), StandardCharsets.ISO_8859_1);
    }

    private void skip(long bytes) throws IOException {
        for (long remaining = bytes; remaining > 0; ) {
            int read = in.read(scratch, 0, (int) Math.min(remaining, scratch.length));
            if (read < 0) {
                throw new EOFException("the connection ended");
            }
            remaining -= read;
        }
    }
}
