package dev.quorumgate.admin.cli.tls;

import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.common.text.ShellQuoting;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The {@code tls operator} command, which creates operator certificates. */
@Command(
        name = "operator",
        description = "Create a directory with ca.crt, tls.crt and tls.key for each operator."
                + " A node cannot use an operator certificate. A valid certificate is kept.")
public final class TlsOperatorCommand extends SigningCommand {
    @Parameters(paramLabel = "NAME", arity = "1..*", description = "The name for the audit log.")
    private List<String> names = new ArrayList<>();

    @Override
    protected ExitCode run() throws IOException, GeneralSecurityException {
        issueCertificates(
                names.stream().distinct().map(CertificateSubject::forOperator).toList());
        printMessage("next, pass the directory to each command with --tls-dir, or: export QUORUMGATE_TLS_DIR="
                + ShellQuoting.quote(
                        directory().resolve(names.get(0)).toAbsolutePath().toString()));
        return ExitCode.DONE;
    }
}
