package dev.quorumgate.common.grpc;

import dev.quorumgate.common.tls.HandshakeFailureLogger;
import dev.quorumgate.common.tls.MutualTls;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import java.io.Closeable;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLHandshakeException;

/** A cache of gRPC channels by address, shared by all callers. Thread-safe. */
public final class RpcChannels implements Closeable {
    private static final int REPLY_BYTES_MAX = 64 << 20;
    private static final int CONNECT_TIMEOUT_MILLIS = 2000;

    private final Optional<SslContext> tls;
    private final HandshakeFailureLogger failureLogger = new HandshakeFailureLogger();
    private final Map<String, CachedChannel> channels = new ConcurrentHashMap<>();
    private final Map<String, CachedChannel> writeChannels = new ConcurrentHashMap<>();

    /** A managed channel, and the wrapper that callers use, which logs TLS failures. */
    private record CachedChannel(ManagedChannel channel, Channel intercepted) {}

    /**
     * Creates an empty cache.
     *
     * @param tls the TLS configuration, or empty for plaintext
     */
    public RpcChannels(Optional<RpcTls> tls) {
        this.tls = tls.map(SslContexts::forClient);
    }

    /**
     * Returns the shared channel to an address. Callbacks run on a network thread, so they must not block.
     *
     * @param address {@code host:port}, with an IPv6 host in brackets
     */
    public Channel channelTo(String address) {
        return resetBackoffAndGet(channels.computeIfAbsent(address, this::createChannel));
    }

    /**
     * Returns a channel like {@link #channelTo}, but on a separate connection for writes, which
     * {@link #abortWriteChannel} can close.
     */
    public Channel writeChannelTo(String address) {
        return resetBackoffAndGet(writeChannels.computeIfAbsent(address, this::createChannel));
    }

    /**
     * Closes the write connection immediately, discards its unsent data, and fails all its calls. Otherwise the
     * operating system would keep sending, and after a network failure the leader would receive pushes that were
     * abandoned long ago.
     */
    public void abortWriteChannel(String address) {
        CachedChannel cached = writeChannels.remove(address);
        if (cached != null) {
            cached.channel.shutdownNow();
        }
    }

    private static Channel resetBackoffAndGet(CachedChannel cached) {
        if (cached.channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
            // gRPC would back off for up to two minutes, but the callers have their own retry intervals.
            cached.channel.resetConnectBackoff();
        }
        return cached.intercepted;
    }

    private CachedChannel createChannel(String address) {
        // Without SO_LINGER=0, the operating system would keep sending after the connection is closed.
        ManagedChannel channel = newChannelBuilder(MemberNameResolver.toTargetUri(address), tls)
                .withOption(ChannelOption.SO_LINGER, 0)
                .build();
        return new CachedChannel(
                channel, ClientInterceptors.intercept(channel, new TlsFailureLogger(address, failureLogger)));
    }

    /**
     * Makes the next call to the address use a new connection. Call this after a timeout: packets may have been lost,
     * and an existing connection needs many seconds to recover.
     */
    public void reconnectOnNextCall(String address) {
        CachedChannel cached = channels.get(address);
        if (cached != null) {
            cached.channel.enterIdle();
        }
    }

    @Override
    public void close() {
        channels.values().forEach(cached -> cached.channel.shutdownNow());
        writeChannels.values().forEach(cached -> cached.channel.shutdownNow());
    }

    /**
     * Opens an unshared channel, which the caller must shut down.
     *
     * @param tls the TLS configuration, or empty for plaintext
     */
    public static ManagedChannel open(String address, Optional<MutualTls> tls) {
        // Only gRPC's own resolver supports proxies, but it rejects names with an underscore, as in Docker Swarm.
        String target = address.matches("[\\w.-]*_[\\w.-]*:\\d{1,5}")
                ? MemberNameResolver.toTargetUri(address)
                : "dns:///" + MemberNameResolver.escapeForUri(address);
        return newChannelBuilder(target, tls.map(SslContexts::forClient)).build();
    }

    private static NettyChannelBuilder newChannelBuilder(String target, Optional<SslContext> tls) {
        NettyChannelBuilder builder = NettyChannelBuilder.forTarget(target)
                .directExecutor()
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS)
                .maxInboundMessageSize(REPLY_BYTES_MAX)
                .keepAliveTime(10, TimeUnit.SECONDS)
                .keepAliveTimeout(3, TimeUnit.SECONDS);
        tls.ifPresentOrElse(builder::sslContext, builder::usePlaintext);
        return builder;
    }

    /** Returns whether a call failed because no connection could be established. */
    public static boolean wasNeverSent(Status status) {
        Throwable cause = status.getCause();
        return status.getCode() == Status.Code.UNAVAILABLE
                && (cause instanceof ConnectException
                        || cause instanceof NoRouteToHostException
                        || cause instanceof UnknownHostException
                        || cause instanceof SSLHandshakeException);
    }
}
