package dev.quorumgate.http.server.jetty;

import io.grpc.netty.shaded.io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.grpc.netty.shaded.io.netty.util.ReferenceCountUtil;
import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLException;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.ssl.SslConnection;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.util.BufferUtil;
import org.jspecify.annotations.Nullable;

/** A TLS connection that makes Netty's native engine behave as Jetty expects of the JDK's, and frees it. */
final class BoringSslConnection extends SslConnection {
    /** More than a record's header, padding and tag. */
    private static final int RECORD_OVERHEAD_MAX = 128;

    private final ReferenceCountedOpenSslEngine engine;

    BoringSslConnection(Connector connector, EndPoint client, ReferenceCountedOpenSslEngine engine) {
        super(connector.getByteBufferPool(), connector.getExecutor(), null, client, engine);
        this.engine = engine;
    }

    @Override
    protected SSLEngineResult unwrap(SSLEngine same, ByteBuffer input, ByteBuffer output) throws SSLException {
        int bufferSize = engine.getSession().getApplicationBufferSize();
        SSLEngineResult result = engine.unwrap(input, output);
        if (result.getStatus() == Status.CLOSED && !engine.isInboundDone()) {
            // Only our side is closed. Jetty must read the rest of a rejected request, or the client gets a reset
            // instead of the response.
            boolean needsLargerBuffer = engine.getSession().getApplicationBufferSize() > bufferSize;
            return with(
                    result, needsLargerBuffer ? Status.BUFFER_OVERFLOW : Status.OK, HandshakeStatus.NOT_HANDSHAKING);
        }
        if (result.getStatus() == Status.OK && result.getHandshakeStatus() == HandshakeStatus.NEED_UNWRAP) {
            // The engine reports the end of the handshake in its next call, where Jetty would only see an underflow.
            return with(
                    result,
                    Status.OK,
                    engine.unwrap(BufferUtil.EMPTY_BUFFER, output).getHandshakeStatus());
        }
        return result;
    }

    private static SSLEngineResult with(SSLEngineResult result, Status status, HandshakeStatus handshake) {
        return new SSLEngineResult(status, handshake, result.bytesConsumed(), result.bytesProduced());
    }

    /** The engine wraps one buffer at a time, and Jetty would send a response's head and body as two packets. */
    @Override
    protected SSLEngineResult wrap(SSLEngine same, ByteBuffer[] input, ByteBuffer output) throws SSLException {
        SSLEngineResult result =
                input.length == 0 ? engine.wrap(BufferUtil.EMPTY_BUFFER, output) : engine.wrap(input, output);
        for (ByteBuffer next : input) {
            if (next.hasRemaining()) {
                if (result.getStatus() != Status.OK
                        || result.getHandshakeStatus() != HandshakeStatus.NOT_HANDSHAKING
                        || output.remaining() < next.remaining() + RECORD_OVERHEAD_MAX) {
                    break;
                }
                SSLEngineResult more = engine.wrap(next, output);
                result = new SSLEngineResult(
                        more.getStatus(),
                        more.getHandshakeStatus(),
                        result.bytesConsumed() + more.bytesConsumed(),
                        result.bytesProduced() + more.bytesProduced());
            }
        }
        return result;
    }

    /** BoringSSL refuses renegotiation by itself, and Jetty would mistake a half-closed engine for one. */
    @Override
    public boolean isRenegotiationAllowed() {
        return true;
    }

    @Override
    public void onClose(@Nullable Throwable cause) {
        try {
            super.onClose(cause);
        } finally {
            // A finalizer would run too late for a flood of connections.
            ReferenceCountUtil.safeRelease(engine);
        }
    }
}
