package dev.quorumgate.admin.cli.tls;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Locale;

/** The kind of entity that a certificate identifies: a CA, a node or an operator. */
enum CertificateRole {
    AUTHORITY,
    NODE,
    OPERATOR;

    private static final String SERVER_AUTH_OID = "1.3.6.1.5.5.7.3.1";

    static CertificateRole of(X509Certificate certificate) throws CertificateParsingException {
        if (certificate.getBasicConstraints() >= 0) {
            return AUTHORITY;
        }
        List<String> usages = certificate.getExtendedKeyUsage();
        return usages == null || usages.contains(SERVER_AUTH_OID) ? NODE : OPERATOR;
    }

    String displayName() {
        return name().toLowerCase(Locale.ROOT);
    }
}
