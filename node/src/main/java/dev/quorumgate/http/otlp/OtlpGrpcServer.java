package dev.quorumgate.http.otlp;

import dev.quorumgate.config.ListenAddress;
import dev.quorumgate.config.NodeConfig;
import dev.quorumgate.http.auth.MembershipHeaders;
import dev.quorumgate.http.auth.RequestAuthenticator;
import dev.quorumgate.http.server.HttpServer;
import dev.quorumgate.http.server.ServerLimits;
import dev.quorumgate.http.server.TrustedProxies;
import dev.quorumgate.http.server.jetty.GracefulConnector;
import dev.quorumgate.http.webconfig.WebConfigFile;
import io.grpc.Attributes;
import io.grpc.Decompressor;
import io.grpc.DecompressorRegistry;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerTransportFilter;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioServerSocketChannel;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import io.opentelemetry.proto.collector.logs.v1.LogsServiceGrpc;
import io.opentelemetry.proto.collector.metrics.v1.MetricsServiceGrpc;
import io.opentelemetry.proto.collector.trace.v1.TraceServiceGrpc;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.security.GeneralSecurityException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The server for OTLP over gRPC. It has its own threads, so that its clients cannot delay RPCs between nodes. */
public final class OtlpGrpcServer implements Closeable {
    private static final Logger logger = LoggerFactory.getLogger(OtlpGrpcServer.class);

    private static final Metadata.Key<String> EXPECT =
            Metadata.Key.of(MembershipHeaders.EXPECT, Metadata.ASCII_STRING_MARSHALLER);
    private static final int CALLS_PER_CONNECTION_MAX = 1000;

    private static final int THREADS =
            Math.max(2, Math.min(8, Runtime.getRuntime().availableProcessors()));

    /** A marshaller that leaves requests unparsed, so that they can be parsed within the memory budget for pushes. */
    private static final MethodDescriptor.Marshaller<InputStream> RAW_MARSHALLER = new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(InputStream value) {
            return value;
        }

        @Override
        public InputStream parse(InputStream stream) {
            return stream;
        }
    };

    /**
     * A decompressor that leaves requests compressed, so that they can be decompressed within the memory budget for
     * pushes.
     */
    private static final Decompressor PASS_THROUGH_GZIP = new Decompressor() {
        @Override
        public String getMessageEncoding() {
            return "gzip";
        }

        @Override
        public InputStream decompress(InputStream stream) {
            return stream;
        }
    };

    private final EventLoopGroup eventLoops = new MultiThreadIoEventLoopGroup(
            THREADS / 2, new DefaultThreadFactory("otlp-network", true), NioIoHandler.newFactory());
    private final ThreadPoolExecutor workers = new ThreadPoolExecutor(
            THREADS, THREADS, 1, TimeUnit.MINUTES, new LinkedBlockingQueue<>(), new DefaultThreadFactory("otlp", true));
    private final Server server;

    /**
     * Starts the server.
     *
     * @param http the HTTP server, whose connection limit this server shares
     * @throws IOException if the address cannot be bound
     */
    public OtlpGrpcServer(
            ListenAddress address,
            OtlpReceiver receiver,
            RequestAuthenticator authenticator,
            MembershipHeaders membership,
            WebConfigFile webConfig,
            NodeConfig.Web web,
            ServerLimits limits,
            HttpServer http)
            throws IOException {
        workers.allowCoreThreadTimeOut(true);
        NettyServerBuilder builder = NettyServerBuilder.forAddress(address.toSocketAddress())
                .channelType(NioServerSocketChannel.class)
                .bossEventLoopGroup(eventLoops)
                .workerEventLoopGroup(eventLoops)
                .executor(workers)
                .addService(buildMetricsService(
                        new ExportCallHandler(
                                receiver, authenticator, new TrustedProxies(web.trustedProxies()), workers),
                        membership))
                .addService(buildRejectingService(TraceServiceGrpc.SERVICE_NAME, "traces"))
                .addService(buildRejectingService(LogsServiceGrpc.SERVICE_NAME, "logs"));
        InboundFrameTracker frameTracker = new InboundFrameTracker(
                webConfig.state().tls().isPresent()
                        ? createTlsNegotiator(webConfig)
                        : InternalProtocolNegotiators.serverPlaintext(),
                () -> new InboundMessage(limits, workers));
        builder.protocolNegotiator(frameTracker).addStreamTracerFactory(frameTracker);
        configureLimits(builder, http);
        this.server = builder.build().start();
        logger.atInfo()
                .addKeyValue("address", new ListenAddress(address.host(), port()))
                .log("listening for OTLP over gRPC");
    }

    private static ServerServiceDefinition buildMetricsService(
            ExportCallHandler handler, MembershipHeaders membership) {
        var export = MetricsServiceGrpc.getExportMethod();
        return ServerServiceDefinition.builder(MetricsServiceGrpc.SERVICE_NAME)
                .addMethod(
                        export.toBuilder(RAW_MARSHALLER, export.getResponseMarshaller())
                                .build(),
                        (call, headers) -> membership
                                .findRefusalReason(headers.get(EXPECT))
                                .map(reason -> rejectCall(call, Status.UNAVAILABLE.withDescription(reason)))
                                .orElseGet(() -> handler.startCall(call, headers)))
                .build();
    }

    private static ServerServiceDefinition buildRejectingService(String service, String signal) {
        MethodDescriptor<InputStream, InputStream> export = MethodDescriptor.newBuilder(RAW_MARSHALLER, RAW_MARSHALLER)
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName(MethodDescriptor.generateFullMethodName(service, "Export"))
                .build();
        return ServerServiceDefinition.builder(service)
                .addMethod(
                        export,
                        (call, headers) -> rejectCall(
                                call,
                                Status.UNIMPLEMENTED.withDescription(OtlpReceiver.unsupportedSignalMessage(signal))))
                .build();
    }

    private static ServerCall.Listener<InputStream> rejectCall(ServerCall<InputStream, ?> call, Status status) {
        call.close(status, new Metadata());
        return new ServerCall.Listener<>() {};
    }

    private static void configureLimits(NettyServerBuilder builder, HttpServer http) {
        // InboundMessage enforces the size limit, because exceeding gRPC's limit would close the whole connection.
        builder.maxInboundMessageSize(Integer.MAX_VALUE)
                .decompressorRegistry(DecompressorRegistry.getDefaultInstance().with(PASS_THROUGH_GZIP, true))
                .addTransportFilter(new ConnectionLimitFilter(http))
                .flowControlWindow(ServerLimits.STREAM_WINDOW_BYTES)
                .maxConcurrentCallsPerConnection(CALLS_PER_CONNECTION_MAX)
                .maxConnectionIdle(ServerLimits.IDLE_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .permitKeepAliveTime(5, TimeUnit.SECONDS)
                .permitKeepAliveWithoutCalls(true);
    }

    private static WebTlsNegotiator createTlsNegotiator(WebConfigFile webConfig) throws IOException {
        try {
            WebTlsNegotiator tls = new WebTlsNegotiator(webConfig.state());
            webConfig.onChange(tls::reload);
            return tls;
        } catch (GeneralSecurityException e) {
            throw new IOException("this version of Java does not support the TLS settings: " + e.getMessage(), e);
        }
    }

    /**
     * Counts gRPC connections toward the HTTP server's connection limit. Above the limit, the filter throws, which
     * makes gRPC close the connection.
     */
    private static final class ConnectionLimitFilter extends ServerTransportFilter {
        private static final Attributes.Key<Boolean> COUNTED = Attributes.Key.create("counted");

        private final HttpServer http;

        ConnectionLimitFilter(HttpServer http) {
            this.http = http;
        }

        @Override
        public Attributes transportReady(Attributes attributes) {
            if (!http.tryReserveGrpcConnection()) {
                throw Status.UNAVAILABLE.withDescription("too many connections").asRuntimeException();
            }
            return attributes.toBuilder().set(COUNTED, true).build();
        }

        @Override
        public void transportTerminated(@Nullable Attributes attributes) {
            if (attributes != null && attributes.get(COUNTED) != null) {
                http.releaseGrpcConnection();
            }
        }
    }

    public int port() {
        return server.getPort();
    }

    /** Rejects new calls, and waits for in-flight calls up to the HTTP server's shutdown timeout. */
    @Override
    public void close() {
        server.shutdown();
        try {
            server.awaitTermination(GracefulConnector.STOP_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        server.shutdownNow();
        eventLoops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(2, TimeUnit.SECONDS);
    }
}
