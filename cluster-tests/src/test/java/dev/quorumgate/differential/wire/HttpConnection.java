package dev.quorumgate.differential.wire;

import com.google.protobuf.ByteString;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Sends HTTP requests unchanged. Ordinary clients would correct paths and headers that a gateway must handle. */
public final class HttpConnection implements Closeable {
    private static final int TIMEOUT_MILLIS = 60_000;

    private final int port;
    private @Nullable Socket socket;
    private InputStream in = InputStream.nullInputStream();

    public HttpConnection(int port) {
        this.port = port;
    }

    /**
     * Sends a request and reads the whole response. Reconnects after a status of 300 or higher, because either side may
     * then close the connection, which would lose the next request.
     */
    public Reply send(Request request) throws IOException {
        Socket connection = ensureConnected();
        boolean keepAlive = false;
        try {
            connection.getOutputStream().write(request.toBytes("127.0.0.1:" + port));
            Reply reply = readResponse(request.method().equals("HEAD"));
            keepAlive = reply.status() < 300 && !reply.header("Connection").equalsIgnoreCase("close");
            return reply;
        } catch (IOException e) {
            return Reply.NONE;
        } finally {
            if (!keepAlive) {
                close();
            }
        }
    }

    @Override
    public void close() throws IOException {
        if (socket != null) {
            socket.close();
            socket = null;
        }
    }

    private Socket ensureConnected() throws IOException {
        if (socket != null) {
            return socket;
        }
        Socket newSocket = new Socket();
        newSocket.setTcpNoDelay(true);
        newSocket.setSoTimeout(TIMEOUT_MILLIS);
        newSocket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), TIMEOUT_MILLIS);
        in = new BufferedInputStream(newSocket.getInputStream(), 64 << 10);
        socket = newSocket;
        return newSocket;
    }

    private Reply readResponse(boolean isHeadRequest) throws IOException {
        while (true) {
            int status = Integer.parseInt(readLine().split(" ", 3)[1]);
            Map<String, String> headers = new HashMap<>();
            for (String line = readLine(); !line.isEmpty(); line = readLine()) {
                int colon = line.indexOf(':');
                headers.putIfAbsent(
                        line.substring(0, colon).toLowerCase(Locale.ROOT),
                        line.substring(colon + 1).strip());
            }
            if (status >= 200) {
                return new Reply(status, headers, isHeadRequest ? ByteString.EMPTY : readBody(headers));
            }
        }
    }

    private ByteString readBody(Map<String, String> headers) throws IOException {
        if (headers.getOrDefault("transfer-encoding", "").equalsIgnoreCase("chunked")) {
            ByteString body = ByteString.EMPTY;
            while (true) {
                int length = Integer.parseInt(readLine().split(";", 2)[0].strip(), 16);
                body = body.concat(readExactly(length));
                if (!readLine().isEmpty() || length == 0) {
                    return body;
                }
            }
        }
        String length = headers.get("content-length");
        return length == null ? ByteString.readFrom(in) : readExactly(Integer.parseInt(length));
    }

    private ByteString readExactly(int length) throws IOException {
        byte[] bytes = in.readNBytes(length);
        if (bytes.length < length) {
            throw new EOFException("the connection ended within a body");
        }
        return ByteString.copyFrom(bytes);
    }

    private String readLine() throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw new EOFException("the connection ended within a line");
            }
            line.write(next);
        }
        return line.toString(StandardCharsets.ISO_8859_1).stripTrailing();
    }
}
