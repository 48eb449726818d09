package dev.quorumgate.http.server;

import dev.quorumgate.http.server.jetty.PlainHttpRefusal;
import dev.quorumgate.http.server.jetty.StreamResetRateControl;
import dev.quorumgate.http.webconfig.TlsMaterial;
import dev.quorumgate.http.webconfig.WebConfig;
import dev.quorumgate.http.webconfig.WebConfigFile;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import javax.net.ssl.SSLParameters;
import org.eclipse.jetty.alpn.server.ALPNServerConnectionFactory;
import org.eclipse.jetty.http2.SessionContainer;
import org.eclipse.jetty.http2.server.HTTP2ServerConnectionFactory;
import org.eclipse.jetty.server.ConnectionFactory;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.SecureRequestCustomizer;
import org.eclipse.jetty.server.SslConnectionFactory;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves HTTP/1.1 and HTTP/2 over TLS on all listen addresses. Certificates can be replaced at runtime. */
final class TlsServer {
    private static final Logger logger = LoggerFactory.getLogger(TlsServer.class);

    private final ContextFactory contextFactory = new ContextFactory();
    private final boolean isHttp2Enabled;

    /** Creates the TLS engines of the web server. */
    private static final class ContextFactory extends SslContextFactory.Server {
        private volatile Consumer<SSLParameters> preferences = parameters -> {};

        @Override
        public SSLParameters customize(SSLParameters parameters) {
            SSLParameters customized = super.customize(parameters);
            preferences.accept(customized);
            return customized;
        }

        void configure(WebConfig.Tls tls, TlsMaterial material) throws GeneralSecurityException {
            setSslContext(material.createSslContext(tls));
            setWantClientAuth(
                    tls.clientAuth().requestsCertificate() && !tls.clientAuth().requiresCertificate());
            setNeedClientAuth(tls.clientAuth().requiresCertificate());
            setExcludeProtocols();
            setIncludeProtocols(tls.protocols().toArray(String[]::new));
            if (!tls.cipherSuites().isEmpty()) {
                setExcludeCipherSuites();
            }
            setIncludeCipherSuites(tls.cipherSuites().toArray(String[]::new));
            preferences = tls::applyPreferences;
        }
    }

    /**
     * Creates the TLS layer.
     *
     * @param state the web configuration, which must have TLS enabled
     */
    TlsServer(WebConfigFile.State state) throws GeneralSecurityException {
        this.isHttp2Enabled = state.config().http2();
        contextFactory.configure(state.config().tls().orElseThrow(), state.tls().orElseThrow());
    }

    boolean isHttp2Enabled() {
        return isHttp2Enabled;
    }

    /** Applies a changed TLS configuration to new connections. */
    void reload(WebConfigFile.State state) {
        try {
            contextFactory.reload(ignored -> {
                try {
                    contextFactory.configure(
                            state.config().tls().orElseThrow(), state.tls().orElseThrow());
                } catch (GeneralSecurityException e) {
                    throw new IllegalStateException(e);
                }
            });
        } catch (Exception e) { // Jetty declares nothing more specific
            logger.error("the new certificates are unusable; the node keeps the old ones", e);
        }
    }

    /** Creates the protocol stack for a connector, outermost protocol first. */
    ConnectionFactory[] createConnectionFactories(HttpConnectionFactory http1) {
        HttpConfiguration http = http1.getHttpConfiguration();
        http.addCustomizer(new SecureRequestCustomizer(false)); // accept any host name, like the Pushgateway

        List<ConnectionFactory> factories = new ArrayList<>();
        if (isHttp2Enabled) {
            ALPNServerConnectionFactory alpn = new ALPNServerConnectionFactory();
            alpn.setDefaultProtocol(http1.getProtocol());
            factories.add(alpn);
            factories.add(createHttp2Factory(http));
        }
        factories.add(http1);
        SslConnectionFactory tls =
                new SslConnectionFactory(contextFactory, factories.get(0).getProtocol());
        factories.add(0, tls);
        factories.add(0, new PlainHttpRefusal(tls));
        return factories.toArray(ConnectionFactory[]::new);
    }

    /**
     * Creates the HTTP/2 connection factory without Jetty's session shutdown, whose future sometimes never completes if
     * a client disconnects concurrently (seen with Jetty 12.1.14). {@link GracefulConnector} closes the sessions
     * instead.
     */
    private static HTTP2ServerConnectionFactory createHttp2Factory(HttpConfiguration http) {
        HTTP2ServerConnectionFactory factory = new HTTP2ServerConnectionFactory(http);
        factory.removeBean(factory.getBean(SessionContainer.class));
        // Paused bodies must not exhaust the connection window, which Jetty replenishes once half of it has been read.
        factory.setInitialStreamRecvWindow(ServerLimits.STREAM_WINDOW_BYTES);
        factory.setInitialSessionRecvWindow(2 * factory.getMaxConcurrentStreams() * ServerLimits.STREAM_WINDOW_BYTES);
        StreamResetRateControl.install(factory);
        return factory;
    }
}
