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
 * A certificate with the intermediates that lead to a trusted CA. It is valid only while all of them are, which defines
 * expiry for metrics, logs, reloads and {@code doctor}. Other certificates in the same file, such as an unneeded
 * cross-certificate, do not count. Issuers are matched by name, and no signature is verified.
 *
 * @param certificates the leaf first
 */
public record CertificateChain(List<X509Certificate> certificates) {
    /**
     * The best path at this moment. Another one may take over when it expires.
     *
     * @param caCerts the trusted CAs; those of the system if empty
     */
    public static CertificateChain of(List<X509Certificate> chain, List<X509Certificate> caCerts) {
        // Loading the system's CAs takes time, and a lone certificate does not need them.
        List<X509Certificate> trusted =
                caCerts.isEmpty() && chain.size() > 1 ? CaCertificates.OF_SYSTEM.get() : caCerts;
        return to(trusted.stream().map(X509Certificate::getSubjectX500Principal).toList(), chain);
    }

    /** Follows the chain until it reaches one of these CAs, a root, or its end. */
    public static CertificateChain to(List<X500Principal> caCerts, List<X509Certificate> chain) {
        Set<X500Principal> anchors = new HashSet<>(caCerts);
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

    /** The CA at which the path ends. */
    public X500Principal ca() {
        return certificates.get(certificates.size() - 1).getIssuerX500Principal();
    }

    public X509Certificate firstToExpire() {
        return Collections.min(certificates, Comparator.comparing(X509Certificate::getNotAfter));
    }

    private X509Certificate lastToStart() {
        return Collections.max(certificates, Comparator.comparing(X509Certificate::getNotBefore));
    }

    public Instant expiry() {
        return firstToExpire().getNotAfter().toInstant();
    }

    public Instant start() {
        return lastToStart().getNotBefore().toInstant();
    }

    public boolean isValidAt(Instant time) {
        return problemAt(time).isEmpty();
    }

    /** Names the certificate that has expired or is not valid yet, if there is one. */
    public Optional<String> problemAt(Instant time) {
        if (time.isAfter(expiry())) {
            return Optional.of(CertificateErrors.expired(firstToExpire()));
        }
        return time.isBefore(start()) ? Optional.of(CertificateErrors.notYetValid(lastToStart())) : Optional.empty();
    }
}
