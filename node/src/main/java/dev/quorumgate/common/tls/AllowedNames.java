package dev.quorumgate.common.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The certificate names that may use the Raft and admin ports. Without such a list, a CA that also serves other
 * purposes would make each of its certificates an operator's.
 *
 * @param names common or alternative names, where {@code *} stands for the first label of a name, or alone for any name
 */
public record AllowedNames(List<String> names) {
    public static final AllowedNames UNSET = new AllowedNames(List.of());
    public static final AllowedNames ANY = new AllowedNames(List.of("*"));

    /** Begins the common name of each CA that {@code quorumgate tls} creates. Eight hexadecimal digits follow. */
    public static final String OWN_CA_PREFIX = "Quorumgate authority ";

    private static final Pattern OWN_CA = Pattern.compile("CN=" + OWN_CA_PREFIX + "[0-9a-f]{8}");
    private static final Pattern DNS_NAME = Pattern.compile("[\\w*.-]+");
    private static final String FLAG = "--cluster.tls-allowed-names";

    public AllowedNames {
        names = names.stream().map(AlternativeNames::normalize).toList();
    }

    /** Throws if there is no list, and the file has a CA that may not be dedicated to this cluster. */
    void requireSetUnlessOwn(X509Certificate[] caCerts, Path file) throws IOException {
        for (X509Certificate ca : caCerts) {
            String subject = ca.getSubjectX500Principal().getName();
            if (names.isEmpty() && !OWN_CA.matcher(subject).matches()) {
                throw new IOException("'quorumgate tls init' did not create the CA " + subject + " in '" + file
                        + "', and each of its certificates could read and wipe all groups. Set " + FLAG
                        + " to the names of all members and operators, or to * if the CA serves only this cluster");
            }
        }
    }

    void check(X509Certificate certificate) throws CertificateException {
        List<String> own = CertificateNames.of(certificate);
        if (!names.isEmpty() && !names.contains("*") && own.stream().noneMatch(this::contains)) {
            throw new CertificateException(
                    "none of the certificate's names " + own.stream().distinct().toList() + " is in " + FLAG);
        }
    }

    private boolean contains(String name) {
        return DNS_NAME.matcher(name).matches()
                ? AlternativeNames.matchesHost(names, name)
                : names.stream().anyMatch(name::equalsIgnoreCase);
    }
}
