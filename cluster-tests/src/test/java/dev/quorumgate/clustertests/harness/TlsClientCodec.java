package dev.quorumgate.clustertests.harness;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufAllocator;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufUtil;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.embedded.EmbeddedChannel;
import io.grpc.netty.shaded.io.netty.handler.ssl.OpenSslContextOption;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslProvider;
import io.grpc.netty.shaded.io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.ByteArrayOutputStream;
import java.util.Queue;
import javax.net.ssl.SSLException;

/**
 * Encrypts one request and decrypts its response, after a full handshake. Uses BoringSSL and verifies no certificate,
 * to leave the shared cores to the servers.
 */
final class TlsClientCodec implements AutoCloseable {
    private final EmbeddedChannel channel;

    TlsClientCodec(SslContext context, byte[] request) {
        SslHandler tls = context.newHandler(ByteBufAllocator.DEFAULT);
        tls.setHandshakeTimeoutMillis(0);
        channel = new EmbeddedChannel(tls);
        channel.writeOutbound(Unpooled.wrappedBuffer(request));
    }

    static SslContext createContext() throws SSLException {
        return SslContextBuilder.forClient()
                .sslProvider(SslProvider.OPENSSL)
                .trustManager(InsecureTrustManagerFactory.INSTANCE)
                .endpointIdentificationAlgorithm(null)
                // Every server then does the same work.
                .option(OpenSslContextOption.GROUPS, new String[] {"x25519", "secp256r1"})
                .build();
    }

    /** Takes bytes from the server, and returns the part of the response that they complete. */
    byte[] decrypt(byte[] received) {
        channel.writeInbound(Unpooled.wrappedBuffer(received));
        return drain(channel.inboundMessages());
    }

    /** Returns the bytes to send next. */
    byte[] takeOutput() {
        return drain(channel.outboundMessages());
    }

    private static byte[] drain(Queue<Object> buffers) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        while (buffers.poll() instanceof ByteBuf buffer) {
            bytes.writeBytes(ByteBufUtil.getBytes(buffer));
            buffer.release();
        }
        return bytes.toByteArray();
    }

    @Override
    public void close() {
        channel.finishAndReleaseAll();
    }
}
