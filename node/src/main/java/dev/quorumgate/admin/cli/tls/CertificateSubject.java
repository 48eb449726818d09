package dev.quorumgate.admin.cli.tls;

import com.google.common.net.InetAddresses;
import dev.quorumgate.admin.cli.base.CliException;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.common.tls.AlternativeNames;
import dev.quorumgate.common.tls.PemFiles;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The node or operator that a certificate identifies.
 *
 * @param name the common name, which is also the name of the subject's certificate directory
 * @param alternativeNames the subject alternative names: host names, IP addresses and email addresses
 */
record CertificateSubject(CertificateRole role, String name, List<String> alternativeNames) {
    /** The maximum length of a common name, according to RFC 5280. */
    static final int COMMON_NAME_MAX = 64;

    private static final int HOST_LENGTH_MAX = 253;
    private static final String DNS_LABEL = "[A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?";

    /** Matches a host name. A name of only digits and dots is excluded, because it is a mistyped IP address. */
    private static final Pattern HOST = Pattern.compile("(?![0-9.]+$)" + DNS_LABEL + "(\\." + DNS_LABEL + ")*");

    private static final Pattern ADDRESS = Pattern.compile("[0-9A-Fa-f:.]+");
    private static final Pattern OPERATOR = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]*(@[A-Za-z0-9.-]+)?");

    /**
     * The alternative names in every node certificate. The bundled load balancer configurations verify
     * {@code quorumgate}, because nginx uses one name for all upstream servers.
     */
    private static final List<String> DEFAULT_NODE_NAMES = List.of("quorumgate", "localhost", "127.0.0.1", "::1");

    CertificateSubject {
        if (name.equalsIgnoreCase(PemFiles.CA_CERTS) || name.equalsIgnoreCase(CertificateAuthority.KEY_FILE)) {
            throw new CliException(ExitCode.USAGE, "'" + name + "' is reserved for a CA file; use another name");
        }
        alternativeNames = alternativeNames.stream()
                .map(AlternativeNames::normalize)
                .distinct()
                .toList();
    }

    static CertificateSubject forNode(String host, List<String> extraNames) {
        requireValidHost(isHostName(host) || isIpAddress(host), host);
        extraNames.forEach(
                each -> requireValidHost(isHostName(each.replaceFirst("^\\*\\.", "")) || isIpAddress(each), each));
        return new CertificateSubject(CertificateRole.NODE, host, List.of(host))
                .withAlternativeNames(extraNames)
                .withAlternativeNames(DEFAULT_NODE_NAMES);
    }

    /**
     * Returns the subject for an operator. If possible, the name is also added as an alternative name, because
     * {@code client_allowed_sans} ignores the common name.
     */
    static CertificateSubject forOperator(String name) {
        if (name.length() > COMMON_NAME_MAX || !OPERATOR.matcher(name).matches()) {
            throw new CliException(
                    ExitCode.USAGE,
                    "expected a name such as alice or alice@example.org, of up to 64 ASCII letters, digits, dots,"
                            + " dashes and underscores, got '" + name + "'");
        }
        return new CertificateSubject(
                CertificateRole.OPERATOR, name, isHostName(name) || name.contains("@") ? List.of(name) : List.of());
    }

    static CertificateSubject of(String name, X509Certificate certificate) throws CertificateParsingException {
        return new CertificateSubject(CertificateRole.of(certificate), name, AlternativeNames.of(certificate));
    }

    CertificateSubject withAlternativeNames(List<String> extraNames) {
        return new CertificateSubject(
                role,
                name,
                Stream.concat(alternativeNames.stream(), extraNames.stream()).toList());
    }

    static boolean isIpAddress(String name) {
        return ADDRESS.matcher(name).matches() && InetAddresses.isInetAddress(name);
    }

    private static boolean isHostName(String name) {
        return name.length() <= HOST_LENGTH_MAX && HOST.matcher(name).matches();
    }

    private static void requireValidHost(boolean isValid, String name) {
        if (!isValid) {
            throw new CliException(
                    ExitCode.USAGE,
                    "expected an IP address or a host name of ASCII letters, digits, dots and dashes, without a port,"
                            + " got '" + name + "'");
        }
    }
}
