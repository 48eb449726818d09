package dev.quorumgate.common.grpc;

import java.net.InetSocketAddress;

/**
 * The Linux socket option that limits TCP segments between members. A network that silently drops large packets would
 * otherwise pass heartbeats but no pushes, so that nothing would fail over. The option of a listener applies to both
 * directions of its connections. Netty can set it only with the epoll transport, and warns with any other.
 */
public final class TcpSegmentLimit {
    public static final String NAME = "TCP_MAXSEG";

    /** {@code IPPROTO_TCP}. */
    public static final int LEVEL = 6;

    public static final int OPTION = 2;

    /** With its headers, a segment fits the smallest MTU that IPv6 allows, 1,280 bytes. */
    public static final int BYTES = 1200;

    private TcpSegmentLimit() {}

    /** Returns false for a loopback listener, whose packets cross no network. */
    public static boolean isNeededFor(InetSocketAddress listener) {
        return !listener.isUnresolved() && !listener.getAddress().isLoopbackAddress();
    }
}
