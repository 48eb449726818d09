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

/**
 * A Jetty connector that keeps idle connections open between requests, and waits for in-flight requests during
 * shutdown.
 */
public class GracefulConnector extends ServerConnector {
    /** How long shutdown waits for in-flight requests. */
    public static final Duration STOP_TIMEOUT = Duration.ofSeconds(20);

    /** The idle timeout during shutdown. It is short, because every Prometheus server keeps an idle connection open. */
    private static final Duration STOPPING_IDLE_TIMEOUT = Duration.ofMillis(500);

    private static final long CHECK_INTERVAL_MILLIS = 200;
    private static final int KEEPALIVE_SECONDS = 60;

    private final BooleanSupplier canKeepAlive;

    /**
     * Creates the connector.
     *
     * @param acceptors the number of acceptor threads, or -1 for Jetty's default
     * @param canKeepAlive returns whether idle connections may stay open between requests
     */
    @SuppressWarnings("this-escape") // Jetty's setter only stores the value
    public GracefulConnector(
            Server server, int acceptors, BooleanSupplier canKeepAlive, ConnectionFactory... factories) {
        super(server, CoalescingExecutor.of(server.getThreadPool()), null, null, acceptors, 1, factories);
        this.canKeepAlive = canKeepAlive;
        setShutdownIdleTimeout(STOPPING_IDLE_TIMEOUT.toMillis());
    }

    /** Creates an endpoint that can detect a client disconnect during a request. */
    @Override
    protected SocketChannelEndPoint newEndPoint(SocketChannel client, ManagedSelector selector, SelectionKey key)
            throws IOException {
        // TCP keepalive detects dead clients, and stops firewalls from dropping idle connections.
        client.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
        if (client.supportedOptions().contains(ExtendedSocketOptions.TCP_KEEPIDLE)) {
            client.setOption(ExtendedSocketOptions.TCP_KEEPIDLE, KEEPALIVE_SECONDS);
        }
        PeekingEndPoint connection = new PeekingEndPoint(
                client,
                selector,
                key,
                getScheduler(),
                getExecutor(),
                () -> !isShutdown() && canKeepAlive.getAsBoolean());
        connection.setIdleTimeout(getIdleTimeout());
        return connection;
    }

    /**
     * Sends GOAWAY to HTTP/2 clients, and returns a future that completes when all connections are closed. Jetty would
     * reset requests that are waiting for a response, because their connection is idle. A connection with open streams
     * therefore gets the full stop timeout, and other connections get a short timeout.
     */
    @Override
    public CompletableFuture<Void> shutdown() {
        CompletableFuture<Void> stopped = super.shutdown();
        for (EndPoint client : getConnectedEndPoints()) {
            if (PeekingEndPoint.httpConnectionOf(client) instanceof HTTP2Connection http2) {
                if (!http2.getSession().getStreams().isEmpty()) {
                    client.setIdleTimeout(STOP_TIMEOUT.toMillis());
                }
                http2.getSession().goAway(GoAwayFrame.GRACEFUL, Callback.NOOP);
            }
        }
        getScheduler().schedule(this::shortenIdleTimeouts, CHECK_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
        return stopped;
    }

    /**
     * Periodically shortens the idle timeout of HTTP/2 connections that have no streams left. Otherwise a connection
     * can stay open if its last request completes just as shutdown starts.
     */
    private void shortenIdleTimeouts() {
        for (EndPoint client : getConnectedEndPoints()) {
            if (PeekingEndPoint.httpConnectionOf(client) instanceof HTTP2Connection http2
                    && http2.getSession().getStreams().isEmpty()
                    && client.getIdleTimeout() > STOPPING_IDLE_TIMEOUT.toMillis()) {
                client.setIdleTimeout(STOPPING_IDLE_TIMEOUT.toMillis());
            }
        }
        if (!getConnectedEndPoints().isEmpty()) {
            getScheduler().schedule(this::shortenIdleTimeouts, CHECK_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
        }
    }
}
