package dev.quorumgate.http.otlp;

import dev.quorumgate.http.webconfig.ServerContexts;
import dev.quorumgate.http.webconfig.WebConfigFile;
import io.grpc.netty.shaded.io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.util.AsciiString;
import java.security.GeneralSecurityException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies the TLS settings of the current web configuration to each new gRPC connection. */
final class WebTlsNegotiator implements InternalProtocolNegotiator.ProtocolNegotiator {
    private static final Logger logger = LoggerFactory.getLogger(WebTlsNegotiator.class);

    private volatile InternalProtocolNegotiator.ProtocolNegotiator delegate;

    /**
     * Creates the negotiator.
     *
     * @param state the loaded web configuration, which must enable TLS
     */
    WebTlsNegotiator(WebConfigFile.State state) throws GeneralSecurityException {
        this.delegate = buildNegotiator(state);
    }

    void reload(WebConfigFile.State state) {
        try {
            delegate = buildNegotiator(state);
        } catch (GeneralSecurityException e) {
            logger.error("the new certificates are unusable; the OTLP port keeps the old ones", e);
        }
    }

    private static InternalProtocolNegotiator.ProtocolNegotiator buildNegotiator(WebConfigFile.State state)
            throws GeneralSecurityException {
        return InternalProtocolNegotiators.serverTls(ServerContexts.create(state, List.of("h2")));
    }

    @Override
    public AsciiString scheme() {
        return delegate.scheme();
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler http2) {
        return delegate.newHandler(http2);
    }

    @Override
    public void close() {
        delegate.close();
    }
}
