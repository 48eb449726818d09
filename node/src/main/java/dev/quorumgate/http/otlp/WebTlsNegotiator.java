package dev.quorumgate.http.otlp;

import dev.quorumgate.common.tls.CipherOrder;
import dev.quorumgate.http.webconfig.WebConfig;
import dev.quorumgate.http.webconfig.WebConfigFile;
import io.grpc.netty.shaded.io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolConfig;
import io.grpc.netty.shaded.io.netty.handler.ssl.ClientAuth;
import io.grpc.netty.shaded.io.netty.handler.ssl.DelegatingSslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.JdkSslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SupportedCipherSuiteFilter;
import io.grpc.netty.shaded.io.netty.util.AsciiString;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies the TLS settings of the current web configuration to each new gRPC connection. */
final class WebTlsNegotiator implements InternalProtocolNegotiator.ProtocolNegotiator {
    private static final Logger logger = LoggerFactory.getLogger(WebTlsNegotiator.class);

    private static final ApplicationProtocolConfig HTTP_2 = new ApplicationProtocolConfig(
            ApplicationProtocolConfig.Protocol.ALPN,
            ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
            ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
            "h2");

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
        WebConfig.Tls tls = state.config().tls().orElseThrow();
        SslContext context = new JdkSslContext(
                state.tls().orElseThrow().createSslContext(tls),
                false,
                tls.cipherSuites().isEmpty() ? null : tls.cipherSuites(),
                WebTlsNegotiator::selectCipherSuites,
                HTTP_2,
                tls.clientAuth().requiresCertificate()
                        ? ClientAuth.REQUIRE
                        : tls.clientAuth().requestsCertificate() ? ClientAuth.OPTIONAL : ClientAuth.NONE,
                tls.protocols().toArray(String[]::new),
                false);
        return InternalProtocolNegotiators.serverTls(new DelegatingSslContext(context) {
            @Override
            protected void initEngine(SSLEngine engine) {
                SSLParameters parameters = engine.getSSLParameters();
                tls.applyPreferences(parameters);
                engine.setSSLParameters(parameters);
            }
        });
    }

    /** Selects the cipher suites to enable. Adds ChaCha20 to Netty's defaults, because Jetty's defaults include it. */
    private static String[] selectCipherSuites(
            @Nullable Iterable<String> configured, List<String> defaults, Set<String> supported) {
        List<String> withChaCha20 = Stream.concat(defaults.stream(), Stream.of(CipherOrder.CHACHA20))
                .distinct()
                .toList();
        return SupportedCipherSuiteFilter.INSTANCE.filterCipherSuites(configured, withChaCha20, supported);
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
