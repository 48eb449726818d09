package dev.quorumgate.common.tls;

import java.nio.file.Path;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Date;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Builds error messages that say which certificate was rejected and why. The JDK reports neither. */
final class CertificateErrors {
    private CertificateErrors() {}

    /**
     * Returns a message that explains why a certificate chain was rejected.
     *
     * @param chain the rejected chain, leaf first
     * @param host the host that the certificate must be valid for, or empty for any host
     * @param caCerts the file with the trusted CAs
     */
    static String describeRejection(X509Certificate[] chain, CertificateException failure, String host, Path caCerts) {
        String name = subjectName(chain[0]);
        Instant now = Instant.now();
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof CertificateExpiredException) {
                return expiredMessage(firstMatchOrLeaf(
                        chain, each -> truncateToSeconds(each.getNotAfter()).isBefore(now)));
            }
            if (cause instanceof CertificateNotYetValidException) {
                return notYetValidMessage(firstMatchOrLeaf(
                                chain,
                                each -> truncateToSeconds(each.getNotBefore()).isAfter(now)))
                        + "; wait until then, or check the clocks";
            }
            if (cause instanceof CertPathBuilderException) {
                return "the certificate of " + name + ", issued by "
                        + chain[chain.length - 1].getIssuerX500Principal().getName() + ", is not signed by a CA in '"
                        + caCerts + "'";
            }
        }
        String message = String.valueOf(failure.getMessage());
        if (!host.isEmpty() && (message.contains("subject alternative") || message.contains("No name matching"))) {
            return "the certificate of " + name + " is not valid for " + host + ": it has the names "
                    + describeAlternativeNames(chain[0]);
        }
        if (message.contains("xtended key usage")) {
            return "the certificate of " + name
                    + " has the wrong extendedKeyUsage: an operator's needs clientAuth, and a node's needs "
                    + "serverAuth and clientAuth, like one from 'quorumgate tls node'";
        }
        return "the certificate of " + name + " is invalid: " + message;
    }

    static String expiredMessage(X509Certificate certificate) {
        return "the certificate of " + subjectName(certificate) + " expired on "
                + truncateToSeconds(certificate.getNotAfter());
    }

    static String notYetValidMessage(X509Certificate certificate) {
        return "the certificate of " + subjectName(certificate) + " is not valid before "
                + truncateToSeconds(certificate.getNotBefore());
    }

    static String subjectName(X509Certificate certificate) {
        return certificate.getSubjectX500Principal().getName();
    }

    static Object describeAlternativeNames(X509Certificate certificate) {
        try {
            return AlternativeNames.of(certificate);
        } catch (CertificateParsingException e) {
            return "that cannot be read";
        }
    }

    static Instant truncateToSeconds(Date date) {
        return date.toInstant().truncatedTo(ChronoUnit.SECONDS);
    }

    private static X509Certificate firstMatchOrLeaf(X509Certificate[] chain, Predicate<X509Certificate> test) {
        return Stream.of(chain).filter(test).findFirst().orElse(chain[0]);
    }
}
