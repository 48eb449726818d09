package dev.quorumgate.http.webconfig;

import dev.quorumgate.common.text.ValidationErrors;
import dev.quorumgate.common.tls.CertificateChain;
import dev.quorumgate.common.tls.ClientTrustManager;
import dev.quorumgate.common.tls.Credentials;
import dev.quorumgate.common.tls.InvalidPemException;
import dev.quorumgate.common.tls.Pem;
import dev.quorumgate.common.yaml.SourcePosition;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/**
 * The certificates and private key loaded from the TLS configuration.
 *
 * @param clientCaCerts the CAs trusted to sign client certificates, or empty to use the system CAs
 */
public record TlsMaterial(Credentials credentials, List<X509Certificate> clientCaCerts) {
    public TlsMaterial {
        clientCaCerts = List.copyOf(clientCaCerts);
    }

    /**
     * Returns the server's certificate chain. A node cannot know which CAs its clients trust, so it assumes the system
     * CAs.
     */
    public CertificateChain certificateChain() {
        return CertificateChain.of(credentials.chain(), List.of());
    }

    /** Creates a server TLS context that applies the configured client certificate policy. */
    SSLContext createSslContext(WebConfig.Tls tls) throws GeneralSecurityException {
        ClientTrustManager trust = tls.clientAuth().verifiesCertificate()
                ? ClientTrustManager.withCaVerification(clientCaCerts, tls.clientAllowedNames())
                : ClientTrustManager.withoutCaVerification(tls.clientAllowedNames());
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(new KeyManager[] {credentials.newKeyManager()}, new TrustManager[] {trust}, null);
        if (tls.clientAuth().verifiesCertificate()) {
            // A TLS 1.2 client without tickets could resume by session ID for a day, with an expired certificate.
            context.getServerSessionContext().setSessionTimeout(1);
        }
        return context;
    }

    /**
     * Loads the server certificate, private key and client CAs. On failure, records validation errors and returns
     * empty.
     */
    static Optional<TlsMaterial> load(WebConfig.Tls tls, ValidationErrors<SourcePosition> errors) {
        Optional<List<X509Certificate>> chain = tls.certificate().read(Pem::parseCertificates, errors);
        Optional<PrivateKey> key = tls.key().read(Pem::parsePrivateKey, errors);
        Optional<List<X509Certificate>> caCerts = tls.clientCa().isEmpty()
                ? Optional.of(List.of())
                : tls.clientCa().get().read(Pem::parseCertificates, errors);
        if (chain.isEmpty() || key.isEmpty() || caCerts.isEmpty()) {
            return Optional.empty();
        }
        try {
            return Optional.of(new TlsMaterial(Credentials.of(chain.get(), key.get()), caCerts.get()));
        } catch (InvalidPemException e) {
            errors.add(tls.key().position(), String.valueOf(e.getMessage()));
            return Optional.empty();
        }
    }
}
