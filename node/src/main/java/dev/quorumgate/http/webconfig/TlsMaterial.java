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
 * The certificates and the key that the TLS configuration names.
 *
 * @param clientCaCerts authorities that must have signed client certificates; those of the system if empty
 */
public record TlsMaterial(Credentials credentials, List<X509Certificate> clientCaCerts) {
    public TlsMaterial {
        clientCaCerts = List.copyOf(clientCaCerts);
    }

    /** A node cannot know which CAs its clients trust, so it assumes those of the system. */
    public CertificateChain path() {
        return CertificateChain.of(credentials.chain(), List.of());
    }

    /** Returns a context for servers, which treats client certificates as the configuration says. */
    public SSLContext context(WebConfig.Tls tls) throws GeneralSecurityException {
        ClientTrustManager trust = tls.clientAuth().verifies()
                ? ClientTrustManager.verifying(clientCaCerts, tls.clientAllowedNames())
                : ClientTrustManager.unverified(tls.clientAllowedNames());
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(new KeyManager[] {credentials.keyManager()}, new TrustManager[] {trust}, null);
        return context;
    }

    /** Reads all of them. Returns nothing if that fails; {@code problems} then explain why. */
    static Optional<TlsMaterial> load(WebConfig.Tls tls, ValidationErrors<SourcePosition> problems) {
        Optional<List<X509Certificate>> chain = tls.certificate().read(Pem::certificates, problems);
        Optional<PrivateKey> key = tls.key().read(Pem::privateKey, problems);
        Optional<List<X509Certificate>> caCerts = tls.clientCa().isEmpty()
                ? Optional.of(List.of())
                : tls.clientCa().get().read(Pem::certificates, problems);
        if (chain.isEmpty() || key.isEmpty() || caCerts.isEmpty()) {
            return Optional.empty();
        }
        try {
            return Optional.of(new TlsMaterial(Credentials.of(chain.get(), key.get()), caCerts.get()));
        } catch (InvalidPemException e) {
            problems.add(tls.key().place(), String.valueOf(e.getMessage()));
            return Optional.empty();
        }
    }
}
