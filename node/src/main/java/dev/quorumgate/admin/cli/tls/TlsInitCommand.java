package dev.quorumgate.admin.cli.tls;

import dev.quorumgate.admin.cli.base.CliException;
import dev.quorumgate.admin.cli.base.ExitCode;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Instant;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code tls init} command, which creates a CA. */
@Command(name = "init", description = "Create a certificate authority (CA): ca.crt and ca.key. An existing CA is kept.")
public final class TlsInitCommand extends TlsCommand {
    @Option(names = "--days", paramLabel = "N", description = DAYS_HELP)
    private int days = CertificateAuthority.VALIDITY_DAYS;

    @Override
    protected ExitCode run() throws IOException, GeneralSecurityException {
        Instant notAfter = computeExpiry(days);
        boolean exists = CertificateAuthority.existsIn(directory());
        CertificateAuthority ca = exists ? openExistingCa() : CertificateAuthority.create(directory(), notAfter);
        CertificateTable table = new CertificateTable();
        table.add(directory(), ca.certificate(), exists ? CertificateStatus.UNCHANGED : CertificateStatus.CREATED);
        printReport(table.report());
        printMessage("keep " + directory().resolve(CertificateAuthority.KEY_FILE)
                + " secret, and back it up; the nodes do not need it");
        printMessage("next, create the node certificates: " + formatCommandLine("node HOST..."));
        return ExitCode.DONE;
    }

    private CertificateAuthority openExistingCa() {
        try {
            return CertificateAuthority.open(directory());
        } catch (IOException e) {
            throw new CliException(
                    ExitCode.REFUSED,
                    "'" + directory() + "' already has a CA, but " + e.getMessage()
                            + "; restore the file, or use another --dir");
        }
    }
}
