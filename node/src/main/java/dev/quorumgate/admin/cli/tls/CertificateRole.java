package dev.quorumgate.admin.cli.tls;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Locale;

/** What a certificate is for. */
enum CertificateRole {
    AUTHORITY,
    NODE,
    OPERATOR;

    private static final String SERVER_AUTH = "1.3.6.1.5.5.7.3.1";

    static CertificateRole of(X509Certificate certificate) throws CertificateParsingException {
        if (certificate.getBasicConstraints() >= 0) {
            return AUTHORITY;
        }
        List<String> usages = certificate.getExtendedKeyUsage();
        return usages == null || usages.contains(SERVER_AUTH) ? NODE : OPERATOR;
    }

    String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
