package dev.quorumgate.admin.cli.tls;

import dev.quorumgate.admin.cli.base.ExitCode;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code tls node} command, which creates node certificates. */
@Command(
        name = "node",
        description = "Create a directory with ca.crt, tls.crt and tls.key for each node. A valid certificate is kept.")
public final class TlsNodeCommand extends SigningCommand {
    @Parameters(
            paramLabel = "HOST",
            arity = "1..*",
            description = "Host name or IP address that other nodes and clients use to reach the node."
                    + " The certificate is also valid for quorumgate, localhost, 127.0.0.1 and ::1.")
    private List<String> hosts = new ArrayList<>();

    @Option(
            names = "--san",
            paramLabel = "NAME",
            split = ",",
            description = "Add a host name or IP address to each of these certificates. Can be repeated.")
    private List<String> extraNames = new ArrayList<>();

    @Override
    protected ExitCode run() throws IOException, GeneralSecurityException {
        issueCertificates(hosts.stream()
                .distinct()
                .map(host -> CertificateSubject.forNode(host, extraNames))
                .toList());
        printMessage("next, copy each directory to its machine, make the node's user its owner,"
                + " and start the node with --cluster.tls-dir=DIR");
        printMessage("create a certificate for the command line with: " + formatCommandLine("operator NAME"));
        return ExitCode.DONE;
    }
}
