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
    private static final ThreadLocal<InboundMessage> NEW_MESSAGE = new ThreadLocal<>();

    private final ProtocolNegotiator delegate;
    private final Supplier<InboundMessage> messageFactory;

    InboundFrameTracker(ProtocolNegotiator delegate, Supplier<InboundMessage> messageFactory) {
        this.delegate = delegate;
        this.messageFactory = messageFactory;
    }

    @Override
    public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
        InboundMessage message = messageFactory.get();
        NEW_MESSAGE.set(message);
        return message;
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler http2) {
        http2.decoder().frameListener(new TrackingFrameListener(http2));
        return delegate.newHandler(http2);
    }

    @Override
    public AsciiString scheme() {
        return delegate.scheme();
    }

    @Override
    public void close() {
        delegate.close();
    }

    private static final class TrackingFrameListener extends Http2FrameListenerDecorator {
        private final Http2Connection connection;
        private final Http2Connection.PropertyKey messageKey;

        TrackingFrameListener(GrpcHttp2ConnectionHandler http2) {
            super(http2.decoder().frameListener());
            this.connection = http2.connection();
            this.messageKey = connection.newKey();
        }

        @Override
        public void onHeadersRead(
                ChannelHandlerContext ctx,
                int streamId,
                Http2Headers headers,
                int dependency,
                short weight,
                boolean isExclusive,
                int padding,
                boolean isEndOfStream)
                throws Http2Exception {
            try {
                super.onHeadersRead(ctx, streamId, headers, dependency, weight, isExclusive, padding, isEndOfStream);
                Http2Stream stream = connection.stream(streamId);
                if (stream != null && NEW_MESSAGE.get() != null) {
                    stream.setProperty(messageKey, NEW_MESSAGE.get());
                }
            } finally {
                NEW_MESSAGE.remove();
            }
        }

        @Override
        public int onDataRead(ChannelHandlerContext ctx, int streamId, ByteBuf data, int padding, boolean isEndOfStream)
                throws Http2Exception {
            Http2Stream stream = connection.stream(streamId);
            InboundMessage message = stream == null ? null : stream.getProperty(messageKey);
            if (message != null) {
                message.onDataFrame(data.nioBuffer(), isEndOfStream);
            }
            return super.onDataRead(ctx, streamId, data, padding, isEndOfStream);
        }
    }
}
