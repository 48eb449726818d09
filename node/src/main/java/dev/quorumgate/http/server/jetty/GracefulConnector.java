package dev.quorumgate.http.server.jetty;

import dev.quorumgate.common.concurrent.CoalescingExecutor;
import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import jdk.net.ExtendedSocketOptions;
import org.eclipse.jetty.http2.HTTP2Connection;
import org.eclipse.jetty.http2.frames.GoAwayFrame;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.ManagedSelector;
import org.eclipse.jetty.io.SocketChannelEndPoint;
import org.eclipse.jetty.server.ConnectionFactory;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.util.Callback;

/** Listens on an address, and keeps connections open between requests. When it stops, it waits for requests under way. */
public class GracefulConnector extends ServerConnector {
    /** How long a stop waits for requests. */
    public static final Duration STOP_TIMEOUT = Duration.ofSeconds(20);

    /** Closes idle connections soon when the node stops: each Prometheus server keeps one open. */
    private static final Duration STOPPING_IDLE_TIMEOUT = Duration.ofMillis(500);

    private static final long CHECK_MILLIS = 200;
    private static final int KEEPALIVE_SECONDS = 60;

    private final BooleanSupplier hasRoom;

    /**
     * @param acceptors threads that accept connections; -1 for Jetty's default
     * @param hasRoom whether idle connections between two requests may stay open
     */
    @SuppressWarnings("this-escape") // the setter of Jetty only stores the value
    public GracefulConnector(Server server, int acceptors, BooleanSupplier hasRoom, ConnectionFactory... factories) {
        super(server, CoalescingExecutor.of(server.getThreadPool()), null, null, acceptors, 1, factories);
        this.hasRoom = hasRoom;
        setShutdownIdleTimeout(STOPPING_IDLE_TIMEOUT.toMillis());
    }

    /** Creates connections that notice when their client has closed them. */
    @Override
    protected SocketChannelEndPoint newEndPoint(SocketChannel client, ManagedSelector selector, SelectionKey key)
            throws IOException {
        // So a client that has vanished is noticed, and firewalls keep idle connections.
        client.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
        if (client.supportedOptions().contains(ExtendedSocketOptions.TCP_KEEPIDLE)) {
            client.setOption(ExtendedSocketOptions.TCP_KEEPIDLE, KEEPALIVE_SECONDS);
        }
        PeekingEndPoint connection = new PeekingEndPoint(
                client, selector, key, getScheduler(), getExecutor(), () -> !isShutdown() && hasRoom.getAsBoolean());
        connection.setIdleTimeout(getIdleTimeout());
        return connection;
    }

    /**
     * Tells HTTP/2 clients to send no more requests, and waits until their connections are closed. Jetty would reset requests that wait for
     * their response, since their connection is idle. So a connection with such requests gets the full stop timeout, and one without them a
     * short one.
     */
    @Override
    public CompletableFuture<Void> shutdown() {
        CompletableFuture<Void> stopped = super.shutdown();
        for (EndPoint client : getConnectedEndPoints()) {
            if (PeekingEndPoint.http(client) instanceof HTTP2Connection http2) {
                if (!http2.getSession().getStreams().isEmpty()) {
                    client.setIdleTimeout(STOP_TIMEOUT.toMillis());
                }
                http2.getSession().goAway(GoAwayFrame.GRACEFUL, Callback.NOOP);
            }
        }
        getScheduler().schedule(this::shortenIdleTimeouts, CHECK_MILLIS, TimeUnit.MILLISECONDS);
        return stopped;
    }

    /** Without this, a connection was seen to stay open when its last request ended just as the stop began. */
    private void shortenIdleTimeouts() {
        for (EndPoint client : getConnectedEndPoints()) {
            if (PeekingEndPoint.http(client) instanceof HTTP2Connection http2
                    && http2.getSession().getStreams().isEmpty()
                    && client.getIdleTimeout() > STOPPING_IDLE_TIMEOUT.toMillis()) {
                client.setIdleTimeout(STOPPING_IDLE_TIMEOUT.toMillis());
            }
        }
        if (!getConnectedEndPoints().isEmpty()) {
            getScheduler().schedule(this::shortenIdleTimeouts, CHECK_MILLIS, TimeUnit.MILLISECONDS);
        }
    }
}
