package dev.quorumgate.common.tls;

import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/** Records the certificate of a server, and then aborts the handshake. It trusts no server, so no request is sent. Thread-safe. */
public final class CertificateProbe extends TrustManagerAdapter {
    private volatile Optional<List<X509Certificate>> served = Optional.empty();

    /** Returns a context for clients, with which every handshake fails. */
    public SSLContext context() throws GeneralSecurityException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, new TrustManager[] {this}, null);
        return context;
    }

    /** The unverified chain of the last server; empty if no handshake got that far. */
    public Optional<List<X509Certificate>> chain() {
        return served;
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }

    @Override
    void check(X509Certificate[] chain, String host, Check check) throws CertificateException {
        served = Optional.of(List.of(chain));
        throw new CertificateException("the probe only reads the certificate");
    }
}
