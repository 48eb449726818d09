package dev.quorumgate.common.grpc;

import dev.quorumgate.common.tls.HandshakeFailureLogger;
import io.grpc.netty.shaded.io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.util.AsciiString;

/**
 * A server-side TLS negotiator that logs failed handshakes. gRPC itself logs them only at debug level, and without the
 * client's address.
 */
final class LoggingTlsNegotiator implements InternalProtocolNegotiator.ProtocolNegotiator {
    /** The name of the port in log lines. */
    static final String PORT_NAME = "admin port";

    private final InternalProtocolNegotiator.ProtocolNegotiator tls;
    private final HandshakeFailureLogger failureLogger;

    LoggingTlsNegotiator(SslContext context, HandshakeFailureLogger failureLogger) {
        this.tls = InternalProtocolNegotiators.serverTls(context);
        this.failureLogger = failureLogger;
    }

    @Override
    public AsciiString scheme() {
        return tls.scheme();
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler http2) {
        return new HandshakeLogger(tls.newHandler(http2));
    }

    @Override
    public void close() {
        tls.close();
    }

    /** Logs handshake exceptions, which reach this handler because it follows the TLS handler in the Netty pipeline. */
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
