package dev.quorumgate.admin.cli.tls;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import picocli.CommandLine.Option;

/** Base class for the commands that sign node and operator certificates. */
abstract class SigningCommand extends TlsCommand {
    @Option(names = "--days", paramLabel = "N", description = DAYS_HELP)
    private int days = 365;

    final Instant requestedExpiry() {
        return computeExpiry(days);
    }

    final void issueCertificates(List<CertificateSubject> subjects) throws IOException, GeneralSecurityException {
        Instant notAfter = requestedExpiry();
        CertificateAuthority ca = CertificateAuthority.open(directory());
        CertificateTable table = new CertificateTable();
        for (CertificateSubject subject : subjects) {
            SubjectDirectory target = SubjectDirectory.of(directory(), subject.name());
            CertificateStatus status = target.issueCertificate(ca, subject, notAfter);
            table.add(target.path(), target.readCertificate(), status);
        }
        printReport(table.report());
        warnIfCaExpiresFirst(ca, notAfter);
    }

    final void warnIfCaExpiresFirst(CertificateAuthority ca, Instant notAfter) {
        if (ca.notAfter().plus(Duration.ofDays(1)).isBefore(notAfter)) {
            printMessage("warning: the CA expires on " + ca.notAfter()
                    + ", which also invalidates the certificates that it signed; extend it with: "
                    + formatCommandLine("renew --authority"));
        }
    }
}
