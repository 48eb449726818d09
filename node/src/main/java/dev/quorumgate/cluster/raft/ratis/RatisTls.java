package dev.quorumgate.cluster.raft.ratis;

import dev.quorumgate.common.tls.CipherOrder;
import dev.quorumgate.common.tls.HandshakeFailureLogger;
import dev.quorumgate.common.tls.MutualTls;
import javax.net.ssl.SSLEngine;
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
import org.apache.ratis.thirdparty.io.netty.handler.ssl.DelegatingSslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.OpenSsl;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.OpenSslSessionContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContextBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SupportedCipherSuiteFilter;
import org.apache.ratis.thirdparty.io.netty.internal.tcnative.SSL;
import org.apache.ratis.thirdparty.io.netty.util.AsciiString;

/**
 * Configures mutual TLS between Ratis servers. Parts repeat {@code common.grpc.SslContexts} for the Netty classes that
 * Ratis shades.
 */
public final class RatisTls {
    private static final String PORT_NAME = "cluster port";

    private final MutualTls tls;
    private final SslProvider provider;
    private final HandshakeFailureLogger failureLogger = new HandshakeFailureLogger();

    public RatisTls(MutualTls tls) {
        this.tls = tls;
        this.provider = tls.allowsNativeEngine() && OpenSsl.isAvailable() ? SslProvider.OPENSSL : SslProvider.JDK;
    }

    /** Enables mutual TLS for outgoing Ratis connections. */
    public void configureClient(Parameters parameters) {
        GrpcConfigKeys.TLS.setConf(
                parameters,
                GrpcTlsConfig.newBuilder()
                        .setKeyManager(tls.keyManager())
                        .setTrustManager(tls.trustManager())
                        .setMutualTls(true)
                        .setSslProvider(provider)
                        .build());
    }

    /** Enables mutual TLS for incoming connections. Unlike the Ratis default, this setup logs failed handshakes. */
    public void configureServer(NettyServerBuilder builder) {
        builder.protocolNegotiator(new LoggingTlsNegotiator(
                InternalProtocolNegotiators.serverTls(withoutResumption(buildServerContext()))));
    }

    /**
     * Does for BoringSSL what the trust manager does for the JDK, so that each connection presents a current
     * certificate.
     */
    private static SslContext withoutResumption(SslContext context) {
        if (!(context.sessionContext() instanceof OpenSslSessionContext sessions)) {
            return context;
        }
        sessions.setSessionCacheEnabled(false);
        return new DelegatingSslContext(context) {
            @Override
            protected void initEngine(SSLEngine engine) {
                SSL.setOptions(((ReferenceCountedOpenSslEngine) engine).sslPointer(), SSL.SSL_OP_NO_TICKET);
            }
        };
    }

    private SslContext buildServerContext() {
        try {
            return GrpcSslContexts.configure(SslContextBuilder.forServer(tls.keyManager()), provider)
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
