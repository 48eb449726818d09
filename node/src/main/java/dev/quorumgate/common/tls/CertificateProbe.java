package dev.quorumgate.common.tls;

import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/**
 * A trust manager that records a server's certificate chain and then aborts the handshake, so that no request is ever
 * sent. Thread-safe.
 */
public final class CertificateProbe extends TrustManagerAdapter {
    private volatile Optional<List<X509Certificate>> serverChain = Optional.empty();

    /** Returns a client TLS context that records the server's certificates and fails every handshake. */
    public SSLContext newClientContext() throws GeneralSecurityException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, new TrustManager[] {this}, null);
        return context;
    }

    /** Returns the unverified chain that a server last presented, or empty if no handshake got that far. */
    public Optional<List<X509Certificate>> serverChain() {
        return serverChain;
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }

    @Override
    void checkTrusted(X509Certificate[] chain, String host, TrustCheck check) throws CertificateException {
        serverChain = Optional.of(List.of(chain));
        throw new CertificateException("the probe only reads the certificate");
    }
}
