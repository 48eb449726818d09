package dev.quorumgate.common.tls;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;

/** Extracts the names by which a certificate identifies a client. */
public final class CertificateNames {
    private CertificateNames() {}

    /**
     * Returns the certificate's common name followed by its alternative names, or an empty list if any name is
     * malformed.
     */
    public static List<String> of(X509Certificate certificate) {
        try {
            List<String> names = new ArrayList<>();
            for (Rdn rdn : new LdapName(certificate.getSubjectX500Principal().getName()).getRdns()) {
                if (rdn.getType().equals("CN") && rdn.getValue() instanceof String name) {
                    names.add(name);
                }
            }
            names.addAll(AlternativeNames.of(certificate));
            return names;
        } catch (InvalidNameException | CertificateParsingException e) {
            return List.of();
        }
    }
}
