package dev.quorumgate.cluster.raft.ratis;

import dev.quorumgate.common.tls.CipherOrder;
import dev.quorumgate.common.tls.HandshakeFailureLogger;
import dev.quorumgate.common.tls.MutualTls;
import javax.net.ssl.SSLException;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcHttp2ConnectionHandler;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcSslContexts;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiator;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiators;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandler;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInboundHandlerAdapter;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http2.Http2SecurityUtil;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.ClientAuth;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContextBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SupportedCipherSuiteFilter;
import org.apache.ratis.thirdparty.io.netty.util.AsciiString;

/**
 * Configures mutual TLS between Ratis servers, using the JDK provider instead of the Ratis default, OpenSSL. The JDK
 * consults the key manager at each handshake, so certificate files can be replaced. It also passes the SSL engine to
 * the trust manager, which can then verify host names.
 */
public final class RatisTls {
    private static final String PORT_NAME = "cluster port";

    private final MutualTls tls;
    private final HandshakeFailureLogger failureLogger = new HandshakeFailureLogger();

    public RatisTls(MutualTls tls) {
        this.tls = tls;
    }

    /** Enables mutual TLS for outgoing Ratis connections. */
    public void configureClient(Parameters parameters) {
        GrpcConfigKeys.TLS.setConf(
                parameters,
                GrpcTlsConfig.newBuilder()
                        .setKeyManager(tls.keyManager())
                        .setTrustManager(tls.trustManager())
                        .setMutualTls(true)
                        .setSslProvider(SslProvider.JDK)
                        .build());
    }

    /** Enables mutual TLS for incoming connections. Unlike the Ratis default, this setup logs failed handshakes. */
    public void configureServer(NettyServerBuilder builder) {
        builder.protocolNegotiator(
                new LoggingTlsNegotiator(InternalProtocolNegotiators.serverTls(buildServerContext())));
    }

    private SslContext buildServerContext() {
        try {
            return GrpcSslContexts.configure(SslContextBuilder.forServer(tls.keyManager()), SslProvider.JDK)
                    .ciphers(
                            CipherOrder.sortFastestFirst(Http2SecurityUtil.CIPHERS),
                            SupportedCipherSuiteFilter.INSTANCE)
                    .protocols("TLSv1.3") // with TLS 1.2, a former member could resume its session
                    .trustManager(tls.trustManager())
                    .clientAuth(ClientAuth.REQUIRE)
                    .build();
        } catch (SSLException e) {
            throw new IllegalStateException("this JVM offers no TLS that Ratis can use", e);
        }
    }

    /**
     * Logs failed TLS handshakes. Duplicates {@code common.grpc.LoggingTlsNegotiator} for the gRPC and Netty classes
     * that Ratis shades.
     */
    private final class LoggingTlsNegotiator implements InternalProtocolNegotiator.ProtocolNegotiator {
        private final InternalProtocolNegotiator.ProtocolNegotiator negotiator;

        LoggingTlsNegotiator(InternalProtocolNegotiator.ProtocolNegotiator negotiator) {
            this.negotiator = negotiator;
        }

        @Override
        public AsciiString scheme() {
            return negotiator.scheme();
        }

        @Override
        public ChannelHandler newHandler(GrpcHttp2ConnectionHandler http2) {
            return new HandshakeLogger(negotiator.newHandler(http2));
        }

        @Override
        public void close() {
            negotiator.close();
        }
    }

    /**
     * Logs TLS handshake failures. Follows the handshake handler in the Netty pipeline, in order to receive its
     * exceptions.
     */
    private final class HandshakeLogger extends ChannelInboundHandlerAdapter {
        private final ChannelHandler handshake;

        HandshakeLogger(ChannelHandler handshake) {
            this.handshake = handshake;
        }

        @Override
        public void handlerAdded(ChannelHandlerContext context) {
            context.pipeline().addBefore(context.name(), null, handshake);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            failureLogger.logInboundFailure(PORT_NAME, context.channel().remoteAddress(), cause);
            context.fireExceptionCaught(cause);
        }
    }
}
