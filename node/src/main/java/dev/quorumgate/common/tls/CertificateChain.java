package dev.quorumgate.common.tls;

import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import javax.security.auth.x500.X500Principal;

/**
 * A leaf certificate with the intermediates that lead to a trusted CA. The chain is valid only while all its
 * certificates are, which defines expiry for metrics, logs, reloads and {@code doctor}. Other certificates in the same
 * file, such as an unneeded cross-certificate, are ignored. Issuers are matched by name, and signatures are not
 * verified.
 *
 * @param certificates the chain, leaf first
 */
public record CertificateChain(List<X509Certificate> certificates) {
    /**
     * Builds the currently best path from the leaf to a trusted CA. When this path expires, a different path may still
     * be valid.
     *
     * @param caCerts the trusted CAs, or an empty list for the system's CAs
     */
    public static CertificateChain of(List<X509Certificate> chain, List<X509Certificate> caCerts) {
        // Loading the system's CAs takes time, and a lone certificate does not need them.
        List<X509Certificate> trusted =
                caCerts.isEmpty() && chain.size() > 1 ? CaCertificates.SYSTEM_CAS.get() : caCerts;
        return buildPathTo(
                trusted.stream().map(X509Certificate::getSubjectX500Principal).toList(), chain);
    }

    /**
     * Builds a path by following issuers from the leaf until it reaches one of the given CAs, a root, or the end of the
     * chain.
     */
    public static CertificateChain buildPathTo(List<X500Principal> caNames, List<X509Certificate> chain) {
        Set<X500Principal> anchors = new HashSet<>(caNames);
        Instant now = Instant.now();
        Comparator<X509Certificate> preference = Comparator.comparing(
                        (X509Certificate each) -> new CertificateChain(List.of(each)).isValidAt(now))
                .thenComparing(each -> anchors.contains(each.getIssuerX500Principal()))
                .thenComparing(X509Certificate::getNotAfter);
        Map<X500Principal, X509Certificate> bySubject = new HashMap<>();
        chain.stream()
                .skip(1)
                .forEach(each ->
                        bySubject.merge(each.getSubjectX500Principal(), each, BinaryOperator.maxBy(preference)));
        bySubject.keySet().removeAll(anchors);

        List<X509Certificate> path = new ArrayList<>();
        for (X509Certificate next = chain.get(0);
                next != null;
                next = bySubject.remove(next.getIssuerX500Principal())) {
            path.add(next);
        }
        return new CertificateChain(List.copyOf(path));
    }

    public X509Certificate leaf() {
        return certificates.get(0);
    }

    /** Returns the name of the CA that issued the last certificate in the chain. */
    public X500Principal caName() {
        return certificates.get(certificates.size() - 1).getIssuerX500Principal();
    }

    public X509Certificate firstToExpire() {
        return Collections.min(certificates, Comparator.comparing(X509Certificate::getNotAfter));
    }

    private X509Certificate lastToBecomeValid() {
        return Collections.max(certificates, Comparator.comparing(X509Certificate::getNotBefore));
    }

    public Instant expiry() {
        return firstToExpire().getNotAfter().toInstant();
    }

    public Instant validFrom() {
        return lastToBecomeValid().getNotBefore().toInstant();
    }

    public boolean isValidAt(Instant time) {
        return validityErrorAt(time).isEmpty();
    }

    /**
     * Returns a message naming the certificate that is expired or not yet valid at the given time, or empty if the
     * chain is valid.
     */
    public Optional<String> validityErrorAt(Instant time) {
        if (time.isAfter(expiry())) {
            return Optional.of(CertificateErrors.expiredMessage(firstToExpire()));
        }
        return time.isBefore(validFrom())
                ? Optional.of(CertificateErrors.notYetValidMessage(lastToBecomeValid()))
                : Optional.empty();
    }
}
