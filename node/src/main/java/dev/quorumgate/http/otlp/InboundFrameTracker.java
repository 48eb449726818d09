package dev.quorumgate.http.otlp;

import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.netty.shaded.io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Connection;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Exception;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Headers;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Stream;
import io.grpc.netty.shaded.io.netty.util.AsciiString;
import java.util.function.Supplier;

/**
 * Attaches an {@link InboundMessage} to each gRPC call, and reports the call's HTTP/2 data frames to it. gRPC neither
 * reports a message's length in advance nor can pause a message that it has started to read, so only the frames reveal
 * how much memory a call must reserve.
 */
final class InboundFrameTracker extends ServerStreamTracer.Factory implements ProtocolNegotiator {
    /**
     * Passes a new call's message to the frame listener. gRPC creates the call's tracer while handling the HEADERS
     * frame, but does not identify the HTTP/2 stream.
     */
    private static final ThreadLocal<InboundMessage> CREATED = new ThreadLocal<>();

    private final ProtocolNegotiator transport;
    private final Supplier<InboundMessage> messages;

    InboundFrameTracker(ProtocolNegotiator transport, Supplier<InboundMessage> messages) {
        this.transport = transport;
        this.messages = messages;
    }

    @Override
    public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
        InboundMessage message = messages.get();
        CREATED.set(message);
        return message;
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler http2) {
        http2.decoder().frameListener(new Frames(http2));
        return transport.newHandler(http2);
    }

    @Override
    public AsciiString scheme() {
        return transport.scheme();
    }

    @Override
    public void close() {
        transport.close();
    }

    private static final class Frames extends Http2FrameListenerDecorator {
        private final Http2Connection connection;
        private final Http2Connection.PropertyKey key;

        Frames(GrpcHttp2ConnectionHandler http2) {
            super(http2.decoder().frameListener());
            this.connection = http2.connection();
            this.key = connection.newKey();
        }

        @Override
        public void onHeadersRead(
                ChannelHandlerContext ctx,
                int id,
                Http2Headers headers,
                int dependency,
                short weight,
                boolean isExclusive,
                int padding,
                boolean isLast)
                throws Http2Exception {
            try {
                super.onHeadersRead(ctx, id, headers, dependency, weight, isExclusive, padding, isLast);
                Http2Stream stream = connection.stream(id);
                if (stream != null && CREATED.get() != null) {
                    stream.setProperty(key, CREATED.get());
                }
            } finally {
                CREATED.remove();
            }
        }

        @Override
        public int onDataRead(ChannelHandlerContext ctx, int id, ByteBuf data, int padding, boolean isLast)
                throws Http2Exception {
            Http2Stream stream = connection.stream(id);
            InboundMessage message = stream == null ? null : stream.getProperty(key);
            if (message != null) {
                message.notice(data.nioBuffer(), isLast);
            }
            return super.onDataRead(ctx, id, data, padding, isLast);
        }
    }
}
