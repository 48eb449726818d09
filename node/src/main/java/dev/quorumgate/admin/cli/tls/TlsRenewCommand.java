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
        Instant end = end();
        CertificateAuthority ca = CertificateAuthority.open(directory());
        List<SubjectDirectory> selected = selected();
        for (SubjectDirectory each : selected) {
            requireKnownIssuer(ca, each);
        }
        CertificateTable table = new CertificateTable();
        if (extendsCa) {
            Instant usual = endAfter(CertificateAuthority.DAYS);
            ca = ca.extendTo(end.isAfter(usual) ? end : usual);
            table.add(directory(), ca.certificate(), CertificateStatus.RENEWED);
        }
        for (SubjectDirectory each : selected) {
            each.renew(ca, end);
            table.add(each.path(), each.certificate(), CertificateStatus.RENEWED);
        }
        show(table.report());
        warnIfShortened(ca, end);
        if (!selected.isEmpty()) {
            say(
                    "next, copy tls.crt and ca.crt of each directory over the old files, in any order; nodes need no restart, but a load balancer needs a reload");
            say("this renewed only certificates in '" + directory()
                    + "'; repeat it with --dir for each other CA, such as that of the load balancer");
        }
        if (extendsCa) {
            say("also give the new ca.crt to the load balancers and clients that have the old one");
        }
        return ExitCode.DONE;
    }

    private List<SubjectDirectory> selected() throws IOException {
        List<SubjectDirectory> all = SubjectDirectory.allIn(directory());
        List<String> known = all.stream().map(SubjectDirectory::name).toList();
        for (String name : names) {
            if (!known.contains(name)) {
                throw new CliException(
                        ExitCode.NOT_FOUND,
                        "there is no certificate for '" + name + "' in '" + directory() + "'; it has "
                                + (known.isEmpty() ? "none" : String.join(", ", known)));
            }
        }
        return all.stream()
                .filter(each -> names.isEmpty() || names.contains(each.name()))
                .toList();
    }

    /**
     * Rejects a certificate signed by another CA, because a renewal must not grant access that the certificate never
     * had.
     */
    private static void requireKnownIssuer(CertificateAuthority ca, SubjectDirectory subject) throws IOException {
        if (!ca.hasSigned(subject.certificate())) {
            throw new CliException(
                    ExitCode.REFUSED,
                    "another CA has signed the certificate in '" + subject.path()
                            + "'; move that directory away, or sign it with 'tls node' or 'tls operator'");
        }
    }
}
