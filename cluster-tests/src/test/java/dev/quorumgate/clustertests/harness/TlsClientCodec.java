package dev.quorumgate.clustertests.harness;

import com.google.common.base.Suppliers;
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
import java.io.UncheckedIOException;
import java.util.Queue;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;

/**
 * Encrypts requests and decrypts responses, after a full handshake. Uses BoringSSL and verifies no certificate,
 * to leave the shared cores to the servers.
 */
public final class TlsClientCodec implements AutoCloseable {
    private static final Supplier<SslContext> CONTEXT = Suppliers.memoize(TlsClientCodec::createContext);

    private final SslHandler tls = CONTEXT.get().newHandler(ByteBufAllocator.DEFAULT);
    private final EmbeddedChannel channel;

    public TlsClientCodec() {
        tls.setHandshakeTimeoutMillis(0);
        channel = new EmbeddedChannel(tls);
    }

    private static SslContext createContext() {
        try {
            return SslContextBuilder.forClient()
                    .sslProvider(SslProvider.OPENSSL)
                    .trustManager(InsecureTrustManagerFactory.INSTANCE)
                    .endpointIdentificationAlgorithm(null)
                    // Every server then does the same work.
                    .option(OpenSslContextOption.GROUPS, new String[] {"x25519", "secp256r1"})
                    .build();
        } catch (SSLException e) {
            throw new UncheckedIOException(e);
        }
    }

    public boolean isHandshaking() {
        return !tls.handshakeFuture().isDone();
    }

    /** Adds a request to the {@linkplain #takeOutput output}, as soon as the handshake has ended. */
    public void encrypt(byte[] request) {
        channel.writeOutbound(Unpooled.wrappedBuffer(request));
    }

    /** Takes bytes from the server, and returns the part of the response that they complete. */
    public byte[] decrypt(byte[] received) {
        channel.writeInbound(Unpooled.wrappedBuffer(received));
        return drain(channel.inboundMessages());
    }

    /** Returns the bytes to send next. */
    public byte[] takeOutput() {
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
