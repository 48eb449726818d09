package dev.quorumgate.admin.cli.tls;

import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.common.tls.PemFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;

/** The {@code tls list} command, which shows when the certificates in a directory expire. */
@Command(
        name = "list",
        description = "Show when the CA and its certificates expire. --dir can also be the certificate directory"
                + " of a node or operator.")
public final class TlsListCommand extends TlsCommand {
    private static final Duration EXPIRY_WARNING_PERIOD = Duration.ofDays(30);

    @Override
    protected ExitCode run() throws IOException, GeneralSecurityException {
        CertificateAuthority.requireExistsIn(directory());
        CertificateTable table = new CertificateTable();
        boolean caNeedsRenewal = false;
        List<X509Certificate> caCerts = PemFiles.readCertificates(directory().resolve(PemFiles.CA_CERTS));
        List<Path> expiringChains = new ArrayList<>();
        for (X509Certificate ca : caCerts) {
            table.add(directory(), ca, classifyExpiry(ca));
            caNeedsRenewal |= classifyExpiry(ca) != CertificateStatus.VALID;
        }
        boolean needsRenewal = caNeedsRenewal;
        SubjectDirectory root = SubjectDirectory.of(directory(), "");
        for (SubjectDirectory subject : root.hasCertificate() ? List.of(root) : SubjectDirectory.listAll(directory())) {
            X509Certificate certificate = subject.readCertificate();
            table.add(subject.path(), certificate, classifyExpiry(certificate));
            needsRenewal |= classifyExpiry(certificate) != CertificateStatus.VALID;
            for (X509Certificate intermediate : subject.readIntermediates(caCerts)) {
                table.add(subject.path(), intermediate, classifyExpiry(intermediate));
                if (classifyExpiry(intermediate) != CertificateStatus.VALID) {
                    expiringChains.add(subject.path());
                }
            }
        }
        printReport(table.report());
        expiringChains.stream()
                .distinct()
                .forEach(path ->
                        printMessage("next: get a new intermediate certificate for '" + path + "' from your CA"));
        if (needsRenewal) {
            String arguments = caNeedsRenewal ? "renew --authority" : "renew";
            printMessage(
                    root.hasCertificate()
                            ? "next, on the machine with the CA: quorumgate tls " + arguments
                            : "next: " + formatCommandLine(arguments));
        }
        return ExitCode.DONE;
    }

    private static CertificateStatus classifyExpiry(X509Certificate certificate) {
        Duration remaining =
                Duration.between(Instant.now(), certificate.getNotAfter().toInstant());
        if (remaining.isNegative()) {
            return CertificateStatus.EXPIRED;
        }
        return remaining.compareTo(EXPIRY_WARNING_PERIOD) < 0 ? CertificateStatus.EXPIRING : CertificateStatus.VALID;
    }
}
