package dev.quorumgate.common.tls;

import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import javax.net.ssl.X509ExtendedTrustManager;

/** Checks client certificates. Thread-safe. */
public final class ClientTrustManager extends TrustManagerAdapter {
    private final Optional<X509ExtendedTrustManager> verifier;
    private final Set<String> allowedNames;

    private ClientTrustManager(Optional<X509ExtendedTrustManager> verifier, Collection<String> allowedNames) {
        this.verifier = verifier;
        this.allowedNames =
                allowedNames.stream().map(AlternativeNames::canonical).collect(Collectors.toUnmodifiableSet());
    }

    /**
     * Accepts certificates that an authority has signed.
     *
     * @param caCerts those of the system if empty
     * @param allowedNames the certificate must have one of these names (DNS, e-mail, IP or URI); any if empty
     */
    public static ClientTrustManager verifying(List<X509Certificate> caCerts, Collection<String> allowedNames)
            throws GeneralSecurityException {
        return new ClientTrustManager(Optional.of(CaCertificates.trustManager(caCerts)), allowedNames);
    }

    /** Accepts any certificate with one of these names, or every certificate if empty, no matter who has signed it. */
    public static ClientTrustManager unverified(Collection<String> allowedNames) {
        return new ClientTrustManager(Optional.empty(), allowedNames);
    }

    @Override
    void check(X509Certificate[] chain, String host, Check check) throws CertificateException {
        if (verifier.isPresent()) {
            verifier.get().checkClientTrusted(chain, "UNKNOWN");
            // The JDK does not check the dates of a certificate that is itself among the authorities.
            chain[0].checkValidity();
        }
        if (!allowedNames.isEmpty() && AlternativeNames.of(chain[0]).stream().noneMatch(allowedNames::contains)) {
            throw new CertificateException("the client's certificate has none of the allowed names");
        }
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return verifier.map(X509ExtendedTrustManager::getAcceptedIssuers).orElse(new X509Certificate[0]);
    }
}
