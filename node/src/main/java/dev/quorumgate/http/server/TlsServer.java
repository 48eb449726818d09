package dev.quorumgate.http.server;

import dev.quorumgate.http.server.jetty.NettyTlsConnectionFactory;
import dev.quorumgate.http.server.jetty.PlainHttpRefusal;
import dev.quorumgate.http.server.jetty.StreamResetRateControl;
import dev.quorumgate.http.webconfig.ServerContexts;
import dev.quorumgate.http.webconfig.WebConfig;
import dev.quorumgate.http.webconfig.WebConfigFile;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import org.eclipse.jetty.http2.HTTP2Cipher;
import org.eclipse.jetty.http2.SessionContainer;
import org.eclipse.jetty.http2.server.HTTP2ServerConnectionFactory;
import org.eclipse.jetty.server.ConnectionFactory;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.SecureRequestCustomizer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves HTTP/1.1 and HTTP/2 over TLS on all listen addresses. Certificates can be replaced at runtime. */
final class TlsServer {
    private static final Logger logger = LoggerFactory.getLogger(TlsServer.class);

    private final boolean isHttp2Enabled;
    private volatile SslContext context;

    /**
     * Creates the TLS layer.
     *
     * @param state the web configuration, which must have TLS enabled
     */
    TlsServer(WebConfigFile.State state) throws GeneralSecurityException {
        this.isHttp2Enabled = state.config().http2();
        this.context = createContext(state);
    }

    private SslContext createContext(WebConfigFile.State state) throws GeneralSecurityException {
        return ServerContexts.create(
                state, isHttp2Enabled && suitsHttp2(state) ? List.of("h2", "http/1.1") : List.of("http/1.1"));
    }

    /**
     * Returns false if the preferred cipher suite of TLS 1.2 is one that HTTP/2 forbids, so that browsers would fail.
     */
    private static boolean suitsHttp2(WebConfigFile.State state) {
        WebConfig.Tls tls = state.config().tls().orElseThrow();
        String keyType =
                state.tls().orElseThrow().credentials().key().getAlgorithm().equals("RSA") ? "_RSA_" : "_ECDSA_";
        return !tls.protocols().contains("TLSv1.2")
                || tls.enabledCipherSuites().stream()
                        .filter(suite -> suite.contains(keyType))
                        .limit(1)
                        .noneMatch(HTTP2Cipher::isBlackListCipher);
    }

    boolean isHttp2Enabled() {
        return isHttp2Enabled;
    }

    /** Applies a changed TLS configuration to new connections. */
    void reload(WebConfigFile.State state) {
        try {
            context = createContext(state);
        } catch (GeneralSecurityException e) {
            logger.error("the new certificates are unusable; the node keeps the old ones", e);
        }
    }

    /** Creates the protocol stack for a connector, outermost protocol first. */
    ConnectionFactory[] createConnectionFactories(HttpConnectionFactory http1) {
        HttpConfiguration http = http1.getHttpConfiguration();
        http.addCustomizer(new SecureRequestCustomizer(false)); // accept any host name, like the Pushgateway

        List<ConnectionFactory> factories = new ArrayList<>();
        NettyTlsConnectionFactory tls = new NettyTlsConnectionFactory(() -> context);
        factories.add(new PlainHttpRefusal(tls));
        factories.add(tls);
        if (isHttp2Enabled) {
            factories.add(createHttp2Factory(http));
        }
        factories.add(http1);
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
