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
 * A connection that detects that its client has closed it, even while the web server handles a request and does not read from it.
 * Java cannot look into a socket without reading from it. So the bytes before the end, which are further requests or TLS records, are kept
 * here for the next read.
 */
public final class PeekingEndPoint extends SocketChannelEndPoint {
    /** Behind more bytes than this, the end of a connection is not noticed. */
    static final int AHEAD_BYTES_MAX = 16 << 10;

    private static final int PART_BYTES = 1 << 10;

    private final Executor executor;
    private final BooleanSupplier hasRoom;
    private final Object reading = new Object();
    /** Bytes that were read from the socket, and that the web server has not consumed yet. */
    private ByteBuffer ahead = BufferUtil.EMPTY_BUFFER;

    /** Whether bytes have arrived since this side last sent some, or since the start. */
    private volatile boolean wasSentSomething;

    /** @param hasRoom whether idle connections between two requests may stay open */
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
     * Keeps idle connections between two requests open while there are few. If the server closed a connection just when its client reuses
     * it, the push would be lost, since clients of a Pushgateway do not retry.
     */
    @Override
    protected void onIdleExpired(TimeoutException timeout) {
        if (!isBetweenRequests() || !hasRoom.getAsBoolean()) {
            super.onIdleExpired(timeout);
        }
    }

    /** The HTTP connection of a client, with or without TLS. */
    static @Nullable Connection http(EndPoint client) {
        return client.getConnection() instanceof SslConnection tls
                ? tls.getSslEndPoint().getConnection()
                : client.getConnection();
    }

    /**
     * Whether the client of a request has closed its connection, or with HTTP/2 has cancelled the request. Any thread may ask until the
     * request is answered, and does not wait.
     */
    public static BooleanSupplier hasClientGone(Request request) {
        Connection connection = request.getConnectionMetaData().getConnection();
        EndPoint client = connection.getEndPoint();
        if (connection instanceof HTTP2Connection http2) {
            int stream = Integer.parseInt(request.getId());
            // The connection is read all the time, and forgets streams that were reset.
            return () -> !client.isOpen() || http2.getSession().getStream(stream) == null;
        }
        EndPoint socket = client instanceof SslConnection.SslEndPoint tls
                ? tls.getSslConnection().getEndPoint()
                : client;
        return socket instanceof PeekingEndPoint peeking ? peeking::isEndedByClient : () -> !socket.isOpen();
    }

    private boolean isBetweenRequests() {
        if (isOutputShutdown() || isInputShutdown()) {
            return false; // one side has closed its half
        }
        Connection connection = http(this);
        if (connection instanceof HTTP2Connection http2) {
            return http2.getSession().getStreams().isEmpty();
        }
        // An interim response (100 Continue) counts as one as well.
        return connection != null
                && connection.getMessagesIn() <= connection.getMessagesOut()
                // Before the first request the handshake may not have ended.
                && (connection == getConnection() || connection.getMessagesIn() > 0)
                && !wasSentSomething
                && !getWriteFlusher().isPending();
    }

    /** Whether the client has closed the connection, or its half of it. Does not wait. */
    boolean isEndedByClient() {
        synchronized (reading) {
            if (!isOpen() || isInputShutdown()) {
                return true;
            }
            try {
                // If the web server waits for bytes, it notices the end itself, and would miss bytes that are read
                // here.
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
                return true; // reset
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
