package dev.quorumgate.admin.cli.base;

import dev.quorumgate.common.tls.MutualTls;
import dev.quorumgate.common.tls.PemFiles;
import dev.quorumgate.config.LocalService;
import dev.quorumgate.config.NodeConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The TLS flags of a command. If a CA certificate is given, the command never connects without TLS. */
final class TlsFlags {
    @Option(
            names = "--tls-dir",
            paramLabel = "DIR",
            description =
                    "Directory with ca.crt, tls.crt and tls.key, as created by 'quorumgate tls operator'. Enables TLS."
                            + " Default: QUORUMGATE_TLS_DIR.",
            order = 92)
    private @Nullable Path directory;

    @Option(
            names = "--tls-ca-file",
            paramLabel = "FILE",
            description =
                    "CA certificates (PEM) for verifying the nodes. Enables TLS. Default: QUORUMGATE_TLS_CA_FILE.",
            order = 93)
    private @Nullable Path caCertsFlag;

    @Option(
            names = "--tls-cert-file",
            paramLabel = "FILE",
            description = "Client certificate (PEM). Default: QUORUMGATE_TLS_CERT_FILE.",
            order = 94)
    private @Nullable Path certificateFlag;

    @Option(
            names = "--tls-key-file",
            paramLabel = "FILE",
            description = "Private key (PEM) of --tls-cert-file. Default: QUORUMGATE_TLS_KEY_FILE.",
            order = 95)
    private @Nullable Path keyFlag;

    /**
     * Loads the client's TLS configuration, or returns empty if TLS is not configured.
     *
     * @param service the local systemd service, whose certificate is used if no flag or environment variable specifies
     *     one
     * @throws CliException if the flags are inconsistent, or a file is unusable
     */
    Optional<MutualTls> loadTls(Optional<LocalService> service) {
        Path caCerts = resolvePemFile(caCertsFlag, "QUORUMGATE_TLS_CA_FILE", PemFiles::caCerts);
        Path certificate = resolvePemFile(certificateFlag, "QUORUMGATE_TLS_CERT_FILE", PemFiles::certificate);
        Path key = resolvePemFile(keyFlag, "QUORUMGATE_TLS_KEY_FILE", PemFiles::key);
        if (caCerts == null) {
            if (certificate != null || key != null) {
                throw new CliException(
                        ExitCode.USAGE,
                        "--tls-cert-file and --tls-key-file need --tls-ca-file, the nodes' CA certificate");
            }
            return service.flatMap(LocalService::tlsFiles).map(TlsFlags::loadServiceTls);
        }
        try {
            return Optional.of(MutualTls.loadForClient(caCerts, pairCertificateAndKey(certificate, key)));
        } catch (IOException e) {
            throw new CliException(ExitCode.AUTHENTICATION, String.valueOf(e.getMessage()));
        }
    }

    private static MutualTls loadServiceTls(NodeConfig.TlsFiles files) {
        try {
            return MutualTls.loadForClient(files.caCerts(), pairCertificateAndKey(files.certificate(), files.key()));
        } catch (IOException e) {
            throw new CliException(
                    ExitCode.AUTHENTICATION,
                    "cannot use the certificate of this machine's service: " + e.getMessage()
                            + "\nrun the command with sudo, or specify your own certificate with --tls-dir");
        }
    }

    /**
     * Returns the path of a PEM file, or null if none is configured. The order of precedence is the file's flag,
     * {@code --tls-dir}, the file's environment variable, and {@code QUORUMGATE_TLS_DIR}. Empty values are skipped.
     */
    private @Nullable Path resolvePemFile(@Nullable Path flag, String variable, Function<PemFiles, Path> inDirectory) {
        if (flag != null && !flag.toString().isEmpty()) {
            return flag;
        }
        if (directory != null && !directory.toString().isEmpty()) {
            return inDirectory.apply(PemFiles.inDirectory(directory));
        }
        String file = System.getenv(variable);
        if (file != null && !file.isEmpty()) {
            return Path.of(file);
        }
        String defaultDirectory = System.getenv().getOrDefault("QUORUMGATE_TLS_DIR", "");
        return defaultDirectory.isEmpty() ? null : inDirectory.apply(PemFiles.inDirectory(Path.of(defaultDirectory)));
    }

    private static Optional<MutualTls.KeyPairFiles> pairCertificateAndKey(
            @Nullable Path certificate, @Nullable Path key) {
        if (certificate == null && key == null) {
            return Optional.empty();
        }
        if (certificate == null || key == null) {
            throw new CliException(ExitCode.USAGE, "--tls-cert-file and --tls-key-file must be used together");
        }
        return Optional.of(new MutualTls.KeyPairFiles(certificate, key));
    }
}
