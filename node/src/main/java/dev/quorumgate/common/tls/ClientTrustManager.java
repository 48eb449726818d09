package dev.quorumgate.common.tls;

import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import javax.net.ssl.SSLSession;
import javax.net.ssl.X509ExtendedTrustManager;

/** Validates client certificates against trusted CAs and a list of allowed names, both optional. Thread-safe. */
public final class ClientTrustManager extends TrustManagerAdapter {
    private final Optional<X509ExtendedTrustManager> verifier;
    private final Set<String> allowedNames;

    private ClientTrustManager(Optional<X509ExtendedTrustManager> verifier, Collection<String> allowedNames) {
        this.verifier = verifier;
        this.allowedNames =
                allowedNames.stream().map(AlternativeNames::normalize).collect(Collectors.toUnmodifiableSet());
    }

    /**
     * Returns a trust manager that accepts only certificates signed by a trusted CA.
     *
     * @param caCerts the trusted CAs, or an empty list for the system's CAs
     * @param allowedNames the DNS, email, IP or URI names of which a certificate needs at least one, or empty to allow
     *     any name
     */
    public static ClientTrustManager withCaVerification(List<X509Certificate> caCerts, Collection<String> allowedNames)
            throws GeneralSecurityException {
        return new ClientTrustManager(Optional.of(CaCertificates.newTrustManager(caCerts)), allowedNames);
    }

    /**
     * Returns a trust manager that ignores the issuer. It accepts any certificate with an allowed name, or every
     * certificate if {@code allowedNames} is empty.
     */
    public static ClientTrustManager withoutCaVerification(Collection<String> allowedNames) {
        return new ClientTrustManager(Optional.empty(), allowedNames);
    }

    @Override
    void checkTrusted(X509Certificate[] chain, String host, TrustCheck check) throws CertificateException {
        if (verifier.isPresent()) {
            verifier.get().checkClientTrusted(chain, "UNKNOWN");
            // The JDK does not check the validity period of a certificate that is itself a trusted CA.
            chain[0].checkValidity();
        }
        if (!allowedNames.isEmpty() && AlternativeNames.of(chain[0]).stream().noneMatch(allowedNames::contains)) {
            throw new CertificateException("the client's certificate has none of the allowed names");
        }
    }

    /**
     * Also covers TLS 1.2, because the callers do not check the certificate of a resumed session. The JDK sends an
     * empty ticket for a session that has a bound value.
     */
    @Override
    void preventResumption(SSLSession session) {
        super.preventResumption(session);
        session.putValue(ClientTrustManager.class.getName(), true);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return verifier.map(X509ExtendedTrustManager::getAcceptedIssuers).orElse(new X509Certificate[0]);
    }
}
