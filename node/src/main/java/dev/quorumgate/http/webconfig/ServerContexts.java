package dev.quorumgate.http.webconfig;

import static io.grpc.netty.shaded.io.netty.handler.ssl.ClientAuth.NONE;
import static io.grpc.netty.shaded.io.netty.handler.ssl.ClientAuth.OPTIONAL;
import static io.grpc.netty.shaded.io.netty.handler.ssl.ClientAuth.REQUIRE;

import dev.quorumgate.common.tls.CipherOrder;
import dev.quorumgate.common.tls.ClientTrustManager;
import dev.quorumgate.common.tls.Credentials;
import dev.quorumgate.common.tls.NativeTls;
import io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolConfig;
import io.grpc.netty.shaded.io.netty.handler.ssl.DelegatingSslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.JdkSslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.OpenSsl;
import io.grpc.netty.shaded.io.netty.handler.ssl.OpenSslContextOption;
import io.grpc.netty.shaded.io.netty.handler.ssl.OpenSslSessionContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslProvider;
import io.grpc.netty.shaded.io.netty.handler.ssl.SupportedCipherSuiteFilter;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.function.Consumer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;

/**
 * Builds the TLS contexts of the HTTP and OTLP ports.
 *
 * <p>BoringSSL serves where it can, because the JDK's handshakes take several times as long. It cannot verify client
 * certificates with P-521 or Ed25519 keys, so a server that asks for certificates keeps the JDK's engine.
 */
public final class ServerContexts {
    private ServerContexts() {}

    /**
     * Returns a context for a configuration that enables TLS.
     *
     * @param protocols the application protocols to offer, preferred one first
     */
    public static SslContext create(WebConfigFile.State state, List<String> protocols) throws GeneralSecurityException {
        WebConfig.Tls tls = state.config().tls().orElseThrow();
        TlsMaterial material = state.tls().orElseThrow();
        ApplicationProtocolConfig alpn = new ApplicationProtocolConfig(
                ApplicationProtocolConfig.Protocol.ALPN,
                ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                protocols);
        boolean isNative = !tls.clientAuth().requestsCertificate()
                && NativeTls.canPresent(material.credentials().key())
                && NativeTls.isPermitted()
                && OpenSsl.isAvailable();
        return isNative ? createNative(tls, material.credentials(), alpn) : createJdk(tls, material, alpn);
    }

    private static SslContext createNative(WebConfig.Tls tls, Credentials credentials, ApplicationProtocolConfig alpn)
            throws GeneralSecurityException {
        SslContextBuilder builder = SslContextBuilder.forServer(credentials.key(), credentials.chain())
                .sslProvider(SslProvider.OPENSSL)
                // PKCS12, the default, rejects a file with more than one ordered chain.
                .keyStoreType("JKS")
                // BoringSSL would replace an empty list of older suites with its own.
                .protocols(
                        CipherSuites.TLS13_SUITES.containsAll(tls.enabledCipherSuites())
                                ? List.of("TLSv1.3")
                                : tls.protocols())
                .ciphers(tls.enabledCipherSuites(), SupportedCipherSuiteFilter.INSTANCE)
                .applicationProtocolConfig(alpn)
                // Never asked; the default would load the system's CAs.
                .trustManager(ClientTrustManager.withoutCaVerification(List.of()))
                .option(OpenSslContextOption.USE_TASKS, false);
        if (!tls.curves().isEmpty()) {
            builder.option(OpenSslContextOption.GROUPS, tls.curves().toArray(String[]::new));
        }
        SslContext context;
        try {
            context = builder.build();
        } catch (SSLException e) {
            throw new GeneralSecurityException(e.getMessage(), e);
        }
        // Sessions resume by tickets, which take no memory. A new context has a new ticket key.
        OpenSslSessionContext sessions = (OpenSslSessionContext) context.sessionContext();
        sessions.setSessionCacheEnabled(false);
        sessions.setTicketKeys();
        return tls.preferServerOrder()
                ? context
                : adjust(context, parameters -> parameters.setUseCipherSuitesOrder(false));
    }

    private static SslContext createJdk(WebConfig.Tls tls, TlsMaterial material, ApplicationProtocolConfig alpn)
            throws GeneralSecurityException {
        SslContext context = new JdkSslContext(
                material.createSslContext(tls),
                /* isClient= */ false,
                // An explicit list may exist for compliance.
                tls.cipherSuites().isEmpty()
                        ? CipherOrder.sortFastestFirst(tls.enabledCipherSuites())
                        : tls.cipherSuites(),
                SupportedCipherSuiteFilter.INSTANCE,
                alpn,
                toNetty(tls.clientAuth()),
                tls.protocols().toArray(String[]::new),
                /* startTls= */ false);
        return adjust(context, parameters -> {
            parameters.setUseCipherSuitesOrder(tls.preferServerOrder());
            Curves.applyTo(parameters, tls.curves());
        });
    }

    private static io.grpc.netty.shaded.io.netty.handler.ssl.ClientAuth toNetty(ClientAuth policy) {
        return policy.requiresCertificate() ? REQUIRE : policy.requestsCertificate() ? OPTIONAL : NONE;
    }

    private static SslContext adjust(SslContext context, Consumer<SSLParameters> change) {
        return new DelegatingSslContext(context) {
            @Override
            protected void initEngine(SSLEngine engine) {
                SSLParameters parameters = engine.getSSLParameters();
                change.accept(parameters);
                engine.setSSLParameters(parameters);
            }
        };
    }
}
