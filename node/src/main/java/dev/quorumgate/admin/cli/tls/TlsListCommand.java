package dev.quorumgate.admin.cli.tls;

import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.common.tls.PemFiles;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import picocli.CommandLine.Command;

/** The {@code tls list} command, which shows when the certificates in a directory expire. */
@Command(
        name = "list",
        description = "Show when the CA and its certificates expire. --dir can also be the certificate directory"
                + " of a node or operator.")
public final class TlsListCommand extends TlsCommand {
    private static final Duration SOON = Duration.ofDays(30);

    @Override
    protected ExitCode run() throws IOException, GeneralSecurityException {
        CertificateAuthority.requireIn(directory());
        CertificateTable table = new CertificateTable();
        boolean isCaDue = false;
        for (X509Certificate ca : PemFiles.certificates(directory().resolve(PemFiles.CA_CERTS))) {
            table.add(directory(), ca, state(ca));
            isCaDue |= state(ca) != CertificateStatus.VALID;
        }
        boolean isDue = isCaDue;
        SubjectDirectory itself = SubjectDirectory.in(directory(), "");
        for (SubjectDirectory each : itself.hasCertificate() ? List.of(itself) : SubjectDirectory.allIn(directory())) {
            X509Certificate certificate = each.certificate();
            table.add(each.path(), certificate, state(certificate));
            isDue |= state(certificate) != CertificateStatus.VALID;
        }
        show(table.report());
        if (isDue) {
            String words = isCaDue ? "renew --authority" : "renew";
            say(
                    itself.hasCertificate()
                            ? "next, on the machine with the CA: quorumgate tls " + words
                            : "next: " + command(words));
        }
        return ExitCode.DONE;
    }

    private static CertificateStatus state(X509Certificate certificate) {
        Duration left =
                Duration.between(Instant.now(), certificate.getNotAfter().toInstant());
        if (left.isNegative()) {
            return CertificateStatus.EXPIRED;
        }
        return left.compareTo(SOON) < 0 ? CertificateStatus.EXPIRING : CertificateStatus.VALID;
    }
}
