package dev.quorumgate.common.grpc;

import dev.quorumgate.common.tls.HandshakeFailureLogger;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import io.grpc.netty.shaded.io.netty.channel.unix.IntegerUnixChannelOption;
import io.grpc.protobuf.services.HealthStatusManager;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * The gRPC server on the admin port, which serves other nodes and operators. It includes the health and reflection
 * services. Services run on the network threads, so they must not block.
 */
public final class RpcServer implements Closeable {
    private static final long SHUTDOWN_GRACE_MILLIS = 1000;

    private final Server server;
    private final HealthStatusManager health;

    private RpcServer(Server server, HealthStatusManager health) {
        this.server = server;
        this.health = health;
    }

    /**
     * Starts a server on the given address.
     *
     * @param tls the TLS configuration, or empty for plaintext
     * @param localCallers who may call a plaintext server on a loopback address
     * @param requestBytesMax the size above which requests are rejected
     * @throws IOException if the address cannot be bound
     */
    public static RpcServer start(
            InetSocketAddress address,
            Optional<RpcTls> tls,
            LocalCallers localCallers,
            int requestBytesMax,
            List<ServerServiceDefinition> services)
            throws IOException {
        HealthStatusManager health = new HealthStatusManager();
        NettyServerBuilder builder = NettyServerBuilder.forAddress(address)
                .directExecutor()
                .maxInboundMessageSize(requestBytesMax)
                .permitKeepAliveTime(5, TimeUnit.SECONDS)
                .permitKeepAliveWithoutCalls(true)
                .addServices(services)
                .addService(health.getHealthService())
                .addService(ProtoReflectionServiceV1.newInstance());
        if (Epoll.isAvailable() && TcpSegmentLimit.isNeededFor(address)) {
            builder.withOption(
                    new IntegerUnixChannelOption(TcpSegmentLimit.NAME, TcpSegmentLimit.LEVEL, TcpSegmentLimit.OPTION),
                    TcpSegmentLimit.BYTES);
        }
        tls.ifPresent(each -> configureTls(builder, each));
        if (tls.isEmpty() && localCallers.appliesTo(address)) {
            LocalCallerFilter filter = new LocalCallerFilter(localCallers);
            builder.addTransportFilter(filter).intercept(filter);
        }
        services.forEach(service ->
                health.setStatus(service.getServiceDescriptor().getName(), HealthCheckResponse.ServingStatus.SERVING));
        return new RpcServer(builder.build().start(), health);
    }

    private static void configureTls(NettyServerBuilder builder, RpcTls tls) {
        HandshakeFailureLogger failureLogger = new HandshakeFailureLogger();
        ServiceAuthorizer authorizer = new ServiceAuthorizer(tls, failureLogger);
        builder.protocolNegotiator(new LoggingTlsNegotiator(SslContexts.forServer(tls), failureLogger))
                .addTransportFilter(authorizer.newTransportFilter())
                .intercept(authorizer.newCallInterceptor());
    }

    /** The name under which the health service reports whether a node is ready. */
    public static final String READINESS = "quorumgate.readiness";

    /** Returns the port that the server listens on. */
    public int port() {
        return server.getPort();
    }

    /** Sets the status that the gRPC health service reports for a service name. */
    public void setHealthStatus(String name, boolean isServing) {
        health.setStatus(
                name,
                isServing ? HealthCheckResponse.ServingStatus.SERVING : HealthCheckResponse.ServingStatus.NOT_SERVING);
    }

    /** Rejects new calls, and cancels the calls that do not finish within a second. */
    @Override
    public void close() {
        health.enterTerminalState();
        server.shutdown();
        try {
            if (!server.awaitTermination(SHUTDOWN_GRACE_MILLIS, TimeUnit.MILLISECONDS)) {
                server.shutdownNow();
            }
        } catch (InterruptedException e) {
            server.shutdownNow();
            Thread.currentThread().interrupt();
        }
    }
}
