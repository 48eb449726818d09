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

    final Instant end() {
        return endAfter(days);
    }

    final void issue(List<CertificateSubject> subjects) throws IOException, GeneralSecurityException {
        Instant end = end();
        CertificateAuthority ca = CertificateAuthority.open(directory());
        CertificateTable table = new CertificateTable();
        for (CertificateSubject subject : subjects) {
            SubjectDirectory target = SubjectDirectory.in(directory(), subject.name());
            CertificateStatus result = target.issue(ca, subject, end);
            table.add(target.path(), target.certificate(), result);
        }
        show(table.report());
        warnIfShortened(ca, end);
    }

    final void warnIfShortened(CertificateAuthority ca, Instant end) {
        if (ca.end().plus(Duration.ofDays(1)).isBefore(end)) {
            say("warning: the CA expires on " + ca.end()
                    + ", which also invalidates the certificates that it signed; extend it with: "
                    + command("renew --authority"));
        }
    }
}
