package dev.quorumgate.http.server.jetty;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.eclipse.jetty.http2.HTTP2Connection;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.ManagedSelector;
import org.eclipse.jetty.io.SocketChannelEndPoint;
import org.eclipse.jetty.io.ssl.SslConnection;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.util.BufferUtil;
import org.eclipse.jetty.util.thread.Scheduler;
import org.jspecify.annotations.Nullable;

/**
 * An endpoint that detects a client disconnect even while Jetty is handling a request and not reading. Java cannot peek
 * at a socket, so this class reads ahead, and buffers any bytes before EOF (pipelined requests or TLS records) for the
 * next read.
 */
public final class PeekingEndPoint extends SocketChannelEndPoint {
    /** The read-ahead limit. A disconnect is not detected if more unread bytes precede it. */
    static final int READ_AHEAD_BYTES_MAX = 16 << 10;

    private static final int CHUNK_BYTES = 1 << 10;

    private final Executor executor;
    private final BooleanSupplier canKeepAlive;
    private final Object readLock = new Object();
    /** Bytes that were read from the socket but not yet consumed by Jetty. */
    private ByteBuffer readAhead = BufferUtil.EMPTY_BUFFER;

    /** True if bytes have arrived since the server last wrote, or since the connection opened. */
    private volatile boolean hasReadSinceWrite;

    /**
     * Creates the endpoint.
     *
     * @param canKeepAlive returns whether idle connections may stay open between requests
     */
    PeekingEndPoint(
            SocketChannel channel,
            ManagedSelector selector,
            SelectionKey key,
            Scheduler scheduler,
            Executor executor,
            BooleanSupplier canKeepAlive) {
        super(channel, selector, key, scheduler);
        this.executor = executor;
        this.canKeepAlive = canKeepAlive;
    }

    /**
     * Ignores the idle timeout between requests, unless too many connections are open. Closing a connection just as its
     * client reuses it would lose the push, because Pushgateway clients do not retry.
     */
    @Override
    protected void onIdleExpired(TimeoutException timeout) {
        if (!isBetweenRequests() || !canKeepAlive.getAsBoolean()) {
            super.onIdleExpired(timeout);
        }
    }

    /** Returns an endpoint's HTTP connection, unwrapping TLS if present. */
    static @Nullable Connection httpConnectionOf(EndPoint client) {
        return client.getConnection() instanceof SslConnection tls
                ? tls.getSslEndPoint().getConnection()
                : client.getConnection();
    }

    /**
     * Returns a non-blocking check for whether a request's client has closed the connection or cancelled its HTTP/2
     * stream. Any thread may run the check until the response is sent.
     */
    public static BooleanSupplier newDisconnectCheck(Request request) {
        Connection connection = request.getConnectionMetaData().getConnection();
        EndPoint client = connection.getEndPoint();
        if (connection instanceof HTTP2Connection http2) {
            int streamId = Integer.parseInt(request.getId());
            // Jetty reads an HTTP/2 connection continuously, and removes streams that were reset.
            return () -> !client.isOpen() || http2.getSession().getStream(streamId) == null;
        }
        EndPoint socket = client instanceof SslConnection.SslEndPoint tls
                ? tls.getSslConnection().getEndPoint()
                : client;
        return socket instanceof PeekingEndPoint peeking ? peeking::isClosedByClient : () -> !socket.isOpen();
    }

    private boolean isBetweenRequests() {
        if (isOutputShutdown() || isInputShutdown()) {
            return false; // half-closed
        }
        Connection connection = httpConnectionOf(this);
        if (connection instanceof HTTP2Connection http2) {
            return http2.getSession().getStreams().isEmpty();
        }
        // An interim response (100 Continue) also counts as an outgoing message.
        return connection != null
                && connection.getMessagesIn() <= connection.getMessagesOut()
                // Before the first request, the TLS handshake may still be in progress.
                && (connection == getConnection() || connection.getMessagesIn() > 0)
                && !hasReadSinceWrite
                && !getWriteFlusher().isPending();
    }

    /** Returns whether the client has closed or half-closed the connection. Does not block. */
    boolean isClosedByClient() {
        synchronized (readLock) {
            if (!isOpen() || isInputShutdown()) {
                return true;
            }
            try {
                // If Jetty is waiting for data, it detects EOF itself, and would miss bytes that are read here.
                while (!isFillInterested() && readAhead.remaining() < READ_AHEAD_BYTES_MAX) {
                    ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES);
                    int count = getChannel().read(chunk);
                    if (count <= 0) {
                        return count < 0;
                    }
                    readAhead = ByteBuffer.allocate(readAhead.remaining() + count)
                            .put(readAhead)
                            .put(chunk.flip())
                            .flip();
                }
                return false;
            } catch (IOException e) {
                return true; // connection reset
            }
        }
    }

    @Override
    public int fill(ByteBuffer buffer) throws IOException {
        synchronized (readLock) {
            int count = readAhead.hasRemaining() ? BufferUtil.append(buffer, readAhead) : super.fill(buffer);
            if (count > 0) {
                hasReadSinceWrite = true;
            }
            return count;
        }
    }

    @Override
    public boolean flush(ByteBuffer... buffers) throws IOException {
        hasReadSinceWrite = false;
        return super.flush(buffers);
    }

    @Override
    protected void needsFillInterest() {
        synchronized (readLock) {
            if (!readAhead.hasRemaining()) {
                super.needsFillInterest();
                return;
            }
        }
        executor.execute(getFillInterest()::fillable); // the selector would see an empty socket
    }
}
