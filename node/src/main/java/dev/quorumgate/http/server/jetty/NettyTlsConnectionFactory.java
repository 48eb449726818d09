package dev.quorumgate.http.server.jetty;

import com.google.common.base.Strings;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufAllocator;
import io.grpc.netty.shaded.io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import org.eclipse.jetty.http.HttpVersion;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.ssl.SslConnection;
import org.eclipse.jetty.io.ssl.SslHandshakeListener;
import org.eclipse.jetty.server.AbstractConnectionFactory;
import org.eclipse.jetty.server.ConnectionFactory;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.NegotiatingServerConnection;
import org.yaml.snakeyaml.events.Event;

/** Creates Jetty's TLS connections with engines from Netty, and continues with the protocol that they negotiate. */
public final class NettyTlsConnectionFactory extends AbstractConnectionFactory implements ConnectionFactory.Detecting {
    private static final byte ALERT_RECORD = 0x15;
    private static final byte HANDSHAKE_RECORD = 0x16;

    private final Supplier<SslContext> context;

    /** Waits for the end of the handshake, and then hands the connection to HTTP/1.1 or HTTP/2. */
    private static final class Negotiation extends NegotiatingServerConnection implements SslHandshakeListener {
        Negotiation(Connector connector, SslConnection tls) {
            super(connector, tls.getSslEndPoint(), tls.getSSLEngine(), List.of(), HttpVersion.HTTP_1_1.asString());
        }

        @Override
        public void handshakeSucceeded(Event event) {
            String negotiated = getSSLEngine().getApplicationProtocol();
            setProtocol(Strings.isNullOrEmpty(negotiated) ? getDefaultProtocol() : negotiated);
        }
    }

    /** Creates the factory, which asks for the current context for each connection. */
    public NettyTlsConnectionFactory(Supplier<SslContext> context) {
        super("SSL");
        this.context = context;
    }

    @Override
    public Detection detect(ByteBuffer received) {
        if (!received.hasRemaining()) {
            return Detection.NEED_MORE_BYTES;
        }
        byte type = received.get(received.position());
        return type == HANDSHAKE_RECORD || type == ALERT_RECORD ? Detection.RECOGNIZED : Detection.NOT_RECOGNIZED;
    }

    @Override
    public Connection newConnection(Connector connector, EndPoint client) {
        SSLEngine engine = context.get().newEngine(ByteBufAllocator.DEFAULT);
        SslConnection tls = engine instanceof ReferenceCountedOpenSslEngine boringSsl
                ? new BoringSslConnection(connector, client, boringSsl)
                : new SslConnection(connector.getByteBufferPool(), connector.getExecutor(), null, client, engine);
        Negotiation negotiation = new Negotiation(connector, configure(tls, connector, client));
        tls.addHandshakeListener(negotiation);
        tls.getSslEndPoint().setConnection(configure(negotiation, connector, tls.getSslEndPoint()));
        return tls;
    }
}
