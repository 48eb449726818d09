package dev.quorumgate.common.tls;

import com.google.common.net.InetAddresses;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Reads and matches a certificate's subject alternative names (RFC 5280, section 4.2.1.6). */
public final class AlternativeNames {
    /** The {@code GeneralName} tags for email addresses, DNS names, URIs and IP addresses. */
    private static final Set<Integer> NAME_TYPES = Set.of(1, 2, 6, 7);

    private AlternativeNames() {}

    /** Returns whether a certificate is valid for a host name or IP address. */
    public static boolean isValidForHost(X509Certificate certificate, String host) {
        try {
            return matchesHost(of(certificate), host);
        } catch (CertificateParsingException e) {
            return false;
        }
    }

    /** Returns the certificate's alternative names of type email, DNS, URI or IP address. */
    public static List<String> of(X509Certificate certificate) throws CertificateParsingException {
        List<String> names = new ArrayList<>();
        Collection<List<?>> entries = certificate.getSubjectAlternativeNames();
        if (entries == null) {
            return names;
        }
        for (List<?> name : entries) {
            if (NAME_TYPES.contains(name.get(0)) && name.get(1) instanceof String text) {
                names.add(normalize(text));
            }
        }
        return names;
    }

    /**
     * Returns whether any of the names matches the host. A wildcard matches the first label (RFC 6125, section 6.4).
     */
    static boolean matchesHost(List<String> names, String host) {
        String normalizedHost = normalize(host).toLowerCase(Locale.ROOT);
        int dot = normalizedHost.indexOf('.');
        String wildcard = dot < 0 ? normalizedHost : "*" + normalizedHost.substring(dot);
        return names.stream()
                .map(name -> name.toLowerCase(Locale.ROOT))
                .anyMatch(name -> name.equals(normalizedHost) || name.equals(wildcard));
    }

    /** Normalizes IPv6 addresses, which have many spellings. Other names stay unchanged. */
    public static String normalize(String name) {
        boolean isIpv6 = name.contains(":") && !name.contains("%") && InetAddresses.isInetAddress(name);
        return isIpv6 ? InetAddresses.forString(name).getHostAddress() : name;
    }
}
