package dev.quorumgate.app.wiring;

import com.google.common.collect.Maps;
import com.google.common.hash.Hashing;
import com.sun.management.UnixOperatingSystemMXBean;
import dev.quorumgate.admin.service.HostDiagnostics;
import dev.quorumgate.admin.service.JavaRuntime;
import dev.quorumgate.cluster.alarms.HeapUsage;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.common.tls.AlternativeNames;
import dev.quorumgate.common.tls.CertificateChain;
import dev.quorumgate.common.tls.PemFiles;
import dev.quorumgate.config.ListenAddress;
import dev.quorumgate.config.NodeConfig;
import dev.quorumgate.gateway.rules.AuthenticationConfig;
import dev.quorumgate.http.webconfig.ClientAuth;
import dev.quorumgate.http.webconfig.Secret;
import dev.quorumgate.http.webconfig.TlsMaterial;
import dev.quorumgate.http.webconfig.WebConfig;
import dev.quorumgate.http.webconfig.WebConfigFile;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects diagnostics about this node's host and configuration, such as open files, heap usage and certificates.
 * Thread-safe.
 */
public final class HostDiagnosticsCollector implements Supplier<HostDiagnostics> {
    private static final Logger logger = LoggerFactory.getLogger(HostDiagnosticsCollector.class);

    private final NodeConfig config;
    private final WebConfigFile webConfig;
    private final Optional<ScheduledBackups> backups;
    private final HeapUsage heap;

    public HostDiagnosticsCollector(
            NodeConfig config, WebConfigFile webConfig, Optional<ScheduledBackups> backups, HeapUsage heap) {
        this.config = config;
        this.webConfig = webConfig;
        this.backups = backups;
        this.heap = heap;
    }

    @Override
    public HostDiagnostics get() {
        Optional<UnixOperatingSystemMXBean> system =
                ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                        ? Optional.of(unix)
                        : Optional.empty();
        Path storage = config.storage().toAbsolutePath().normalize();
        return new HostDiagnostics(
                system.map(UnixOperatingSystemMXBean::getMaxFileDescriptorCount).orElse(0L),
                system.map(HostDiagnosticsCollector::countOpenFiles).orElse(0L),
                JavaRuntime.ofThisProcess(),
                storage,
                fileSystemType(storage),
                collectCertificates(),
                toAuthenticationConfig(webConfig.state().config()),
                Stream.concat(HeapFlagsCheck.allConfigWarnings(config).stream(), unsecuredAdminPortWarning().stream())
                        .toList(),
                heap.describe(),
                backups.map(ScheduledBackups::status));
    }

    private Optional<String> unsecuredAdminPortWarning() {
        WebConfig web = webConfig.state().config();
        ListenAddress address = config.cluster().adminListenAddress();
        boolean hasUsers = web.requiresLogin() || web.verifiesClients();
        if (!hasUsers || address.isLoopback() || config.cluster().tls().isPresent()) {
            return Optional.empty();
        }
        return Optional.of("HTTP clients must authenticate, but anyone who can reach the admin port " + address
                + " can read and change everything; unless a firewall restricts it, set --cluster.tls-dir on all members;"
                + " see docs/security.md#nodes-and-operators");
    }

    static AuthenticationConfig toAuthenticationConfig(WebConfig web) {
        ClientAuth clientAuth = web.tls().map(tls -> tls.clientAuth()).orElse(ClientAuth.NONE);
        return new AuthenticationConfig(
                List.copyOf(web.passwords().keySet()),
                Maps.transformValues(web.passwords(), HostDiagnosticsCollector::digest),
                !web.authProxies().isEmpty(),
                clientAuth.requestsCertificate(),
                web.verifiesClients(),
                clientAuth.requestsCertificate() && !clientAuth.requiresCertificate(),
                clientAuth.requestsCertificate()
                        && web.tls().orElseThrow().clientAllowedNames().isEmpty(),
                web.isLocked());
    }

    /** Returns a digest that is too short to identify a password. */
    private static int digest(List<Secret> hashes) {
        return Hashing.sha256()
                .hashString(hashes.stream().map(Secret::text).collect(Collectors.joining()), StandardCharsets.UTF_8)
                .asInt();
    }

    private static String fileSystemType(Path storage) {
        try {
            return Files.getFileStore(storage).type();
        } catch (IOException e) {
            logger.debug("cannot determine the file system type of '{}': {}", storage, e.getMessage());
            return "";
        }
    }

    /**
     * Describes the HTTP certificate in use, and the node and operator certificates on disk, which the node reloads
     * when they change.
     */
    private List<HostDiagnostics.Certificate> collectCertificates() {
        List<HostDiagnostics.Certificate> certificates = new ArrayList<>();
        Optional<TlsMaterial> web = webConfig.state().tls();
        web.ifPresent(material -> certificates.add(describeCertificate(
                "clients", config.web().configFile().map(Path::toString).orElse(""), material.certificateChain(), "")));
        config.cluster().tls().ifPresent(files -> addCertificateFromFile("nodes", files, certificates));
        if (!config.cluster().adminTls().equals(config.cluster().tls())) {
            config.cluster().adminTls().ifPresent(files -> addCertificateFromFile("operators", files, certificates));
        }
        return certificates;
    }

    private void addCertificateFromFile(
            String audience, NodeConfig.TlsFiles files, List<HostDiagnostics.Certificate> certificates) {
        Path file = files.certificate();
        try {
            CertificateChain chain =
                    CertificateChain.of(PemFiles.readCertificates(file), PemFiles.readCertificates(files.caCerts()));
            String host = config.cluster().self().host();
            boolean isForHost = Member.isLoopback(host) || AlternativeNames.isValidForHost(chain.leaf(), host);
            certificates.add(describeCertificate(audience, file.toString(), chain, isForHost ? "" : host));
        } catch (IOException e) {
            logger.warn("cannot read the certificate in '{}': {}", file, e.getMessage());
        }
    }

    private static HostDiagnostics.Certificate describeCertificate(
            String audience, String file, CertificateChain chain, String missingHost) {
        return new HostDiagnostics.Certificate(
                audience, file, chain.firstToExpire().getSubjectX500Principal().getName(), chain.expiry(), missingHost);
    }

    /**
     * Returns the number of open file descriptors. Returns the limit if counting fails, because the JVM needs a free
     * descriptor to count them.
     */
    private static long countOpenFiles(UnixOperatingSystemMXBean system) {
        try {
            return system.getOpenFileDescriptorCount();
        } catch (InternalError e) {
            return system.getMaxFileDescriptorCount();
        }
    }
}
