package dev.quorumgate.admin.cli.tls;

import dev.quorumgate.admin.cli.base.CliException;
import dev.quorumgate.admin.cli.base.ExitCode;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code tls renew} command, which reissues certificates with the same names and keys. */
@Command(name = "renew", description = "Renew certificates. They keep their names and keys.")
public final class TlsRenewCommand extends SigningCommand {
    @Parameters(paramLabel = "NAME", arity = "0..*", description = "A node or operator. Default: all.")
    private List<String> names = new ArrayList<>();

    @Option(
            names = "--authority",
            description = "First extend the CA certificate to ten years from now. Existing certificates stay valid.")
    private boolean extendsCa;

    @Override
    protected ExitCode run() throws IOException, GeneralSecurityException {
        Instant notAfter = requestedExpiry();
        CertificateAuthority ca = CertificateAuthority.open(directory());
        List<SubjectDirectory> selected = selectSubjects();
        for (SubjectDirectory subject : selected) {
            requireSignedBy(ca, subject);
        }
        CertificateTable table = new CertificateTable();
        if (extendsCa) {
            Instant defaultExpiry = computeExpiry(CertificateAuthority.VALIDITY_DAYS);
            ca = ca.extendValidity(notAfter.isAfter(defaultExpiry) ? notAfter : defaultExpiry);
            table.add(directory(), ca.certificate(), CertificateStatus.RENEWED);
        }
        for (SubjectDirectory subject : selected) {
            subject.renewCertificate(ca, notAfter);
            table.add(subject.path(), subject.readCertificate(), CertificateStatus.RENEWED);
        }
        printReport(table.report());
        warnIfCaExpiresFirst(ca, notAfter);
        if (!selected.isEmpty()) {
            printMessage(
                    "next, copy tls.crt and ca.crt of each directory over the old files, in any order; nodes need no restart, but a load balancer needs a reload");
            printMessage("this renewed only certificates in '" + directory()
                    + "'; repeat it with --dir for each other CA, such as that of the load balancer");
        }
        if (extendsCa) {
            printMessage("also give the new ca.crt to the load balancers and clients that have the old one");
        }
        return ExitCode.DONE;
    }

    private List<SubjectDirectory> selectSubjects() throws IOException {
        List<SubjectDirectory> subjects = SubjectDirectory.listAll(directory());
        List<String> existingNames =
                subjects.stream().map(SubjectDirectory::name).toList();
        for (String name : names) {
            if (!existingNames.contains(name)) {
                throw new CliException(
                        ExitCode.NOT_FOUND,
                        "there is no certificate for '" + name + "' in '" + directory() + "'; it has "
                                + (existingNames.isEmpty() ? "none" : String.join(", ", existingNames)));
            }
        }
        return subjects.stream()
                .filter(subject -> names.isEmpty() || names.contains(subject.name()))
                .toList();
    }

    /**
     * Rejects a certificate signed by another CA, because a renewal must not grant access that the certificate never
     * had.
     */
    private static void requireSignedBy(CertificateAuthority ca, SubjectDirectory subject) throws IOException {
        if (!ca.hasSigned(subject.readCertificate())) {
            throw new CliException(
                    ExitCode.REFUSED,
                    "another CA has signed the certificate in '" + subject.path()
                            + "'; move that directory away, or sign it with 'tls node' or 'tls operator'");
        }
    }
}
