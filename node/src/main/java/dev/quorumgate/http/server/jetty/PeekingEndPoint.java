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
    static final int AHEAD_BYTES_MAX = 16 << 10;

    private static final int PART_BYTES = 1 << 10;

    private final Executor executor;
    private final BooleanSupplier hasRoom;
    private final Object reading = new Object();
    /** Bytes that were read from the socket but not yet consumed by Jetty. */
    private ByteBuffer ahead = BufferUtil.EMPTY_BUFFER;

    /** True if bytes have arrived since the server last wrote, or since the connection opened. */
    private volatile boolean wasSentSomething;

    /**
     * Creates the endpoint.
     *
     * @param hasRoom returns whether idle connections may stay open between requests
     */
    PeekingEndPoint(
            SocketChannel channel,
            ManagedSelector selector,
            SelectionKey key,
            Scheduler scheduler,
            Executor executor,
            BooleanSupplier hasRoom) {
        super(channel, selector, key, scheduler);
        this.executor = executor;
        this.hasRoom = hasRoom;
    }

    /**
     * Ignores the idle timeout between requests, unless too many connections are open. Closing a connection just as its
     * client reuses it would lose the push, because Pushgateway clients do not retry.
     */
    @Override
    protected void onIdleExpired(TimeoutException timeout) {
        if (!isBetweenRequests() || !hasRoom.getAsBoolean()) {
            super.onIdleExpired(timeout);
        }
    }

    /** Returns an endpoint's HTTP connection, unwrapping TLS if present. */
    static @Nullable Connection http(EndPoint client) {
        return client.getConnection() instanceof SslConnection tls
                ? tls.getSslEndPoint().getConnection()
                : client.getConnection();
    }

    /**
     * Returns a non-blocking check for whether a request's client has closed the connection or cancelled its HTTP/2
     * stream. Any thread may run the check until the response is sent.
     */
    public static BooleanSupplier hasClientGone(Request request) {
        Connection connection = request.getConnectionMetaData().getConnection();
        EndPoint client = connection.getEndPoint();
        if (connection instanceof HTTP2Connection http2) {
            int stream = Integer.parseInt(request.getId());
            // Jetty reads an HTTP/2 connection continuously, and removes streams that were reset.
            return () -> !client.isOpen() || http2.getSession().getStream(stream) == null;
        }
        EndPoint socket = client instanceof SslConnection.SslEndPoint tls
                ? tls.getSslConnection().getEndPoint()
                : client;
        return socket instanceof PeekingEndPoint peeking ? peeking::isEndedByClient : () -> !socket.isOpen();
    }

    private boolean isBetweenRequests() {
        if (isOutputShutdown() || isInputShutdown()) {
            return false; // half-closed
        }
        Connection connection = http(this);
        if (connection instanceof HTTP2Connection http2) {
            return http2.getSession().getStreams().isEmpty();
        }
        // An interim response (100 Continue) also counts as an outgoing message.
        return connection != null
                && connection.getMessagesIn() <= connection.getMessagesOut()
                // Before the first request, the TLS handshake may still be in progress.
                && (connection == getConnection() || connection.getMessagesIn() > 0)
                && !wasSentSomething
                && !getWriteFlusher().isPending();
    }

    /** Returns whether the client has closed or half-closed the connection. Does not block. */
    boolean isEndedByClient() {
        synchronized (reading) {
            if (!isOpen() || isInputShutdown()) {
                return true;
            }
            try {
                // If Jetty is waiting for data, it detects EOF itself, and would miss bytes that are read here.
                while (!isFillInterested() && ahead.remaining() < AHEAD_BYTES_MAX) {
                    ByteBuffer part = ByteBuffer.allocate(PART_BYTES);
                    int count = getChannel().read(part);
                    if (count <= 0) {
                        return count < 0;
                    }
                    ahead = ByteBuffer.allocate(ahead.remaining() + count)
                            .put(ahead)
                            .put(part.flip())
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
        synchronized (reading) {
            int count = ahead.hasRemaining() ? BufferUtil.append(buffer, ahead) : super.fill(buffer);
            if (count > 0) {
                wasSentSomething = true;
            }
            return count;
        }
    }

    @Override
    public boolean flush(ByteBuffer... buffers) throws IOException {
        wasSentSomething = false;
        return super.flush(buffers);
    }

    @Override
    protected void needsFillInterest() {
        synchronized (reading) {
            if (!ahead.hasRemaining()) {
                super.needsFillInterest();
                return;
            }
        }
        executor.execute(getFillInterest()::fillable); // the selector would see an empty socket
    }
}
