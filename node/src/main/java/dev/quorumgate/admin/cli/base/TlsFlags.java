package dev.quorumgate.admin.cli.base;

import dev.quorumgate.common.tls.MutualTls;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The TLS flags of a command. If an authority is given, the command never connects without TLS. */
final class TlsFlags {
    @Option(
            names = "--tls-ca-file",
            paramLabel = "FILE",
            defaultValue = "${env:QUORUMGATE_TLS_CA_FILE}",
            description =
                    "Certificate authorities (PEM) of the nodes. Turns on TLS." + " Default: QUORUMGATE_TLS_CA_FILE.",
            order = 93)
    private @Nullable Path authorities;

    @Option(
            names = "--tls-cert-file",
            paramLabel = "FILE",
            defaultValue = "${env:QUORUMGATE_TLS_CERT_FILE}",
            description = "Client certificate (PEM). Default: QUORUMGATE_TLS_CERT_FILE.",
            order = 94)
    private @Nullable Path certificate;

    @Option(
            names = "--tls-key-file",
            paramLabel = "FILE",
            defaultValue = "${env:QUORUMGATE_TLS_KEY_FILE}",
            description = "Private key (PEM) of --tls-cert-file. Default: QUORUMGATE_TLS_KEY_FILE.",
            order = 95)
    private @Nullable Path key;

    /**
     * @throws CliException if the flags do not fit together, or a file is unusable
     */
    Optional<MutualTls> tls() {
        if (authorities == null) {
            if (certificate != null || key != null) {
                throw new CliException(
                        ExitCode.USAGE,
                        "--tls-cert-file and --tls-key-file need --tls-ca-file, the authority of the nodes");
            }
            return Optional.empty();
        }
        try {
            return Optional.of(MutualTls.ofClient(authorities, pair()));
        } catch (IOException e) {
            throw new CliException(ExitCode.AUTHENTICATION, String.valueOf(e.getMessage()));
        }
    }

    private Optional<MutualTls.Pair> pair() {
        if (certificate == null && key == null) {
            return Optional.empty();
        }
        if (certificate == null || key == null) {
            throw new CliException(ExitCode.USAGE, "--tls-cert-file and --tls-key-file must be used together");
        }
        return Optional.of(new MutualTls.Pair(certificate, key));
    }
}
