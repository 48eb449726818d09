package dev.quorumgate.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.junit.jupiter.api.condition.OS;

/**
 * An HTTP/1.1 client connection that sends raw bytes, so that tests can use paths and bodies that client libraries
 * reject.
 */
public final class RawConnection implements Closeable {
    /** A generous timeout that only keeps a failing test from hanging. */
    private static final int TIMEOUT_MILLIS = 60_000;

    private static final InetSocketAddress ANY_ADDRESS = new InetSocketAddress(0);

    private final Socket socket;
    private final InputStream in;

    private RawConnection(Socket socket) throws IOException {
        this.socket = socket;
        this.in = new BufferedInputStream(socket.getInputStream());
    }

    private RawConnection(InetSocketAddress from, InetSocketAddress server, int receiveBufferBytes) throws IOException {
        this(connect(from, server, receiveBufferBytes));
    }

    private static Socket connect(InetSocketAddress from, InetSocketAddress server, int receiveBufferBytes)
            throws IOException {
        Socket socket = new Socket();
        if (receiveBufferBytes > 0) {
            socket.setReceiveBufferSize(receiveBufferBytes);
        }
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        socket.bind(from);
        socket.connect(server, TIMEOUT_MILLIS);
        return socket;
    }

    public static RawConnection open(int port) throws IOException {
        return open(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
    }

    /** Opens a TLS connection without verifying the server's certificate. */
    public static RawConnection openTls(int port) throws Exception {
        SslContextFactory.Client tls = new SslContextFactory.Client(true);
        tls.start();
        InetSocketAddress server = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        Socket plain = connect(ANY_ADDRESS, server, 0);
        return new RawConnection(
                tls.getSslContext().getSocketFactory().createSocket(plain, server.getHostString(), port, true));
    }

    public static RawConnection open(InetSocketAddress server) throws IOException {
        return new RawConnection(ANY_ADDRESS, server, 0);
    }

    /** Opens a connection from the loopback address {@code 127.0.0.n}. */
    static RawConnection openFrom(int n, int port) throws IOException {
        assumeTrue(n == 1 || OS.LINUX.isCurrentOs(), "skipped: needs a second loopback address");
        return new RawConnection(new InetSocketAddress(loopback(n), 0), new InetSocketAddress(loopback(1), port), 0);
    }

    private static InetAddress loopback(int n) throws IOException {
        return InetAddress.getByAddress(new byte[] {127, 0, 0, (byte) n});
    }

    /** Opens a connection with a small receive buffer, so that the server's writes block until the test reads. */
    public static RawConnection openWithSmallBuffer(int port) throws IOException {
        return new RawConnection(ANY_ADDRESS, new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 4096);
    }

    /** Formats a request head: the request line, a {@code Host} header, and the given header lines. */
    public static String requestHead(String method, String target, String... headers) {
        StringBuilder head = new StringBuilder(method + " " + target + " HTTP/1.1\r\nHost: test\r\n");
        for (String header : headers) {
            head.append(header).append("\r\n");
        }
        return head.append("\r\n").toString();
    }

    /** Sends a string as ISO-8859-1, one byte per character. */
    public RawConnection send(String text) throws IOException {
        return send(text.getBytes(StandardCharsets.ISO_8859_1));
    }

    public RawConnection send(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
        return this;
    }

    /** Half-closes the connection. Responses can still be read. */
    public void shutdownOutput() throws IOException {
        socket.shutdownOutput();
    }

    /** Reads one complete response. */
    public Reply receive() throws IOException {
        return receive(true);
    }

    /** Reads the response to a HEAD request, which has no body regardless of its headers. */
    Reply receiveHeadResponse() throws IOException {
        return receive(false);
    }

    /** Returns true if response bytes can be read without blocking. */
    public boolean hasResponse() {
        try {
            return in.available() > 0;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits for the first byte of a response, without consuming the byte. */
    public void awaitResponse() throws IOException {
        in.mark(1);
        assertThat(in.read()).isNotNegative();
        in.reset();
    }

    /** Blocks until the server closes the connection or sends a byte, and returns true if the connection was closed. */
    public boolean isClosedByServer() throws IOException {
        try {
            return in.read() < 0;
        } catch (SocketException reset) {
            return true;
        }
    }

    /** Aborts the connection with a TCP reset. */
    public void reset() throws IOException {
        socket.setSoLinger(true, 0);
        socket.close();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }

    private Reply receive(boolean hasBody) throws IOException {
        String statusLine = readLine();
        List<Reply.Header> headers = new ArrayList<>();
        for (String line = readLine(); !line.isEmpty(); line = readLine()) {
            int colon = line.indexOf(':');
            headers.add(new Reply.Header(
                    line.substring(0, colon), line.substring(colon + 1).strip()));
        }
        Reply head = new Reply(statusLine, List.copyOf(headers), new byte[0]);
        boolean interim = head.status() < 200;
        return hasBody && !interim && head.status() != 304
                ? new Reply(statusLine, head.headers(), readBody(head))
                : head;
    }

    private byte[] readBody(Reply head) throws IOException {
        if (head.header("Transfer-Encoding").toLowerCase(Locale.ROOT).equals("chunked")) {
            return readChunkedBody();
        }
        String length = head.header("Content-Length");
        return length.isEmpty() ? in.readAllBytes() : readFully(Integer.parseInt(length));
    }

    private byte[] readChunkedBody() throws IOException {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        for (int size = readChunkSize(); size > 0; size = readChunkSize()) {
            body.writeBytes(readFully(size));
            readLine();
        }
        readLine();
        return body.toByteArray();
    }

    private int readChunkSize() throws IOException {
        return Integer.parseInt(readLine(), 16);
    }

    private byte[] readFully(int length) throws IOException {
        byte[] bytes = in.readNBytes(length);
        if (bytes.length < length) {
            throw new EOFException("the answer ends after " + bytes.length + " of " + length + " bytes");
        }
        return bytes;
    }

    private String readLine() throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw new EOFException("the connection ended within a line: " + line);
            }
            line.write(next);
        }
        return line.toString(StandardCharsets.ISO_8859_1).replaceFirst("\r$", "");
    }
}
