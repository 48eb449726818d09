package dev.quorumgate.admin.cli.tls;

import com.google.common.net.HostAndPort;
import dev.quorumgate.admin.cli.base.CliCommand;
import dev.quorumgate.admin.cli.base.CliException;
import dev.quorumgate.admin.cli.base.ExitCode;
import dev.quorumgate.common.tls.PemFiles;
import dev.quorumgate.config.Machine;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The {@code tls kubernetes} command, which gives all pods of a cluster the same certificate. It is never
 * renewed, so it has the longest validity. The CA's key is discarded, so the CA never signs another one.
 */
@Command(
        name = "kubernetes",
        description = "Copy ca.crt, tls.crt and tls.key from a Kubernetes Secret. If the Secret is empty, first fill"
                + " it with a new certificate, valid for 100 years. The Helm chart runs this in an init container.")
public final class TlsKubernetesCommand extends CliCommand {
    private static final String CERTIFICATE = "tls.crt";
    private static final String KEY = "tls.key";
    private static final List<String> FILES = List.of(PemFiles.CA_CERTS, CERTIFICATE, KEY);
    private static final int ATTEMPTS = 5;

    /** Longer than a mesh proxy tries to reach its target, which is 10 seconds in Istio. */
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(15);

    @Parameters(paramLabel = "HOST", arity = "1..*", description = "Host names of all pods, including future ones.")
    private List<String> hosts = new ArrayList<>();

    @Option(names = "--secret", paramLabel = "NAME", required = true, description = "Secret in the pod's namespace.")
    private String secretName = "";

    @Option(names = "--dir", paramLabel = "DIR", description = "Directory for the files. Default: ./tls.")
    private Path directory = Path.of("tls");

    @Option(
            names = "--admin-port",
            paramLabel = "PORT",
            description = "Create no certificate while a server responds on this port of one of the hosts.")
    private @Nullable Integer adminPort;

    @Option(
            names = "--server",
            paramLabel = "URL",
            description = "Kubernetes API server. Default: from KUBERNETES_SERVICE_HOST and KUBERNETES_SERVICE_PORT.")
    private @Nullable URI server;

    @Option(
            names = "--service-account-dir",
            paramLabel = "DIR",
            description = "Directory with token, ca.crt and namespace. Default: ${DEFAULT-VALUE}.")
    private Path account = Path.of("/var/run/secrets/kubernetes.io/serviceaccount");

    @Override
    protected ExitCode run() throws IOException, GeneralSecurityException, InterruptedException {
        if (!secretName.matches("[a-z0-9][a-z0-9.-]{0,252}")) {
            throw usageError("--secret: expected lowercase letters, digits, dots and dashes, got '" + secretName + "'");
        }
        CertificateSubject subject = CertificateSubject.forNode(hosts.get(0), hosts);
        KubernetesSecret secret = new KubernetesSecret(findServer(), account, secretName);
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            KubernetesSecret.Content content = secret.read();
            Optional<String> running = content.files().isEmpty() ? findRunningHost() : Optional.empty();
            if (running.isPresent()) {
                content = secret.read(); // that pod may have filled it just now
            }
            if (!content.files().isEmpty()) {
                return install(content.files(), CertificateStatus.UNCHANGED);
            }
            if (running.isPresent()) {
                throw new CliException(
                        ExitCode.REFUSED,
                        "the Secret " + secretName + " is empty, but " + running.get() + " is running, and would reject"
                                + " a new certificate; see 'Restore a lost Secret' in"
                                + " docs/reference/kubernetes.md");
            }
            // The pods start at the same time. One succeeds, and the others read its files.
            Map<String, String> files = createFiles(subject);
            if (secret.fill(new KubernetesSecret.Content(content.version(), files))) {
                return install(files, CertificateStatus.CREATED);
            }
        }
        throw new CliException(ExitCode.FAILED, "another program keeps changing the empty Secret " + secretName);
    }

    private Optional<String> findRunningHost() throws IOException, GeneralSecurityException {
        Integer port = adminPort;
        if (port == null) {
            return Optional.empty();
        }
        ServerProbe probe = new ServerProbe(RESPONSE_TIMEOUT);
        // This pod may have no DNS record yet, and a failed lookup would be cached for 30 seconds.
        String self = Machine.LOCAL.hostName() + ".";
        return hosts.stream()
                .filter(host -> !host.startsWith(self) && probe.hasServer(host, port))
                .findFirst();
    }

    private URI findServer() {
        if (server != null) {
            if (!"https".equals(server.getScheme()) || server.getHost() == null) {
                throw usageError("--server: expected https://HOST:PORT");
            }
            return server;
        }
        String host = System.getenv("KUBERNETES_SERVICE_HOST");
        if (host == null) {
            throw usageError("KUBERNETES_SERVICE_HOST is not set; run this command in a pod, or pass --server");
        }
        return URI.create("https://" + HostAndPort.fromHost(host) + ":"
                + System.getenv().getOrDefault("KUBERNETES_SERVICE_PORT", "443"));
    }

    private static Map<String, String> createFiles(CertificateSubject subject)
            throws IOException, GeneralSecurityException {
        Instant notAfter = Instant.now().plus(Duration.ofDays(TlsCommand.DAYS_MAX));
        KeyPair caKeys = CertificateBuilder.generateKeyPair();
        X509Certificate ca = CertificateBuilder.buildCa(caKeys, notAfter);
        KeyPair keys = CertificateBuilder.generateKeyPair();
        X509Certificate leaf =
                CertificateBuilder.buildLeaf(subject, keys.getPublic(), notAfter, ca, caKeys.getPrivate());
        return Map.of(
                PemFiles.CA_CERTS,
                PemFileWriter.encode(ca),
                CERTIFICATE,
                PemFileWriter.encode(leaf),
                KEY,
                PemFileWriter.encode(keys.getPrivate()));
    }

    private ExitCode install(Map<String, String> files, CertificateStatus status)
            throws IOException, GeneralSecurityException {
        if (!files.keySet().containsAll(FILES)) {
            throw new CliException(
                    ExitCode.REFUSED,
                    "the Secret " + secretName + " must be empty or have " + FILES + ", but has " + files.keySet());
        }
        for (String name : FILES) {
            PemFileWriter.replacePrivateFile(directory.resolve(name), files.getOrDefault(name, ""));
        }
        CertificateTable table = new CertificateTable();
        table.add(
                directory,
                PemFiles.readCertificates(directory.resolve(CERTIFICATE)).get(0),
                status);
        printReport(table.report());
        return ExitCode.DONE;
    }
}
