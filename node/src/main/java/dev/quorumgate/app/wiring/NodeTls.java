package dev.quorumgate.app.wiring;

import dev.quorumgate.common.grpc.RpcTls;
import dev.quorumgate.common.tls.MutualTls;
import dev.quorumgate.common.tls.PemFiles;
import dev.quorumgate.common.tls.ReloadingTls;
import dev.quorumgate.config.NodeConfig;
import java.io.Closeable;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A node's TLS certificates for node-to-node connections and for the admin port, which may use separate files. */
public final class NodeTls implements Closeable {
    private static final Logger logger = LoggerFactory.getLogger(NodeTls.class);

    private final List<ReloadingTls> reloaders;
    private final RpcTls rpcTls;
    private final ReloadingTls members;
    private final ReloadingTls operators;

    private NodeTls(ReloadingTls members, ReloadingTls operators) {
        this.members = members;
        this.operators = operators;
        boolean isShared = members.equals(operators);
        this.reloaders = isShared ? List.of(members) : List.of(members, operators);
        MutualTls memberManagers = members.mutualTls();
        this.rpcTls = new RpcTls(memberManagers, isShared ? memberManagers : operators.mutualTls());
    }

    /**
     * Loads the certificate files, and reloads them whenever they change. Returns empty if TLS is not configured.
     *
     * @throws IOException if the files are unreadable or invalid
     */
    public static Optional<NodeTls> open(NodeConfig.Cluster flags) throws IOException {
        if (flags.tls().isEmpty()) {
            return Optional.empty();
        }
        NodeConfig.TlsFiles files = flags.tls().get();
        ReloadingTls members = loadCertificates("--cluster.tls-cert-file", files, flags);
        NodeConfig.TlsFiles adminFiles = flags.adminTls().orElse(files);
        ReloadingTls operators =
                adminFiles.equals(files) ? members : loadCertificates("--admin.tls-cert-file", adminFiles, flags);
        NodeTls tls = new NodeTls(members, operators);
        tls.reloaders.forEach(ReloadingTls::startWatching);
        return Optional.of(tls);
    }

    private static ReloadingTls loadCertificates(String flag, NodeConfig.TlsFiles files, NodeConfig.Cluster flags)
            throws IOException {
        String host = flags.self().host();
        ReloadingTls tls;
        try {
            tls = ReloadingTls.open(
                    new PemFiles(files.certificate(), files.key(), files.caCerts()), flags.allowedNames());
        } catch (IOException e) {
            throw new IOException(flag + ": " + e.getMessage(), e);
        }
        tls.keepValidForHost(host);
        if (!tls.isValidForHost(host)) {
            logger.warn(
                    "{}: the certificate in '{}' is not valid for '{}', this node's advertised host: other nodes will reject it",
                    flag,
                    files.certificate(),
                    host);
        }
        return tls;
    }

    /** Returns the expiry times of the certificates in use, keyed by audience: "nodes" or "operators". */
    public Map<String, Instant> certificateExpiries() {
        return Map.of("nodes", members.expiry(), "operators", operators.expiry());
    }

    /** Returns the expiry time of the node-to-node certificate. */
    public Instant memberCertificateExpiry() {
        return members.expiry();
    }

    /** Returns why the certificate files on disk cannot be used, or empty if they are valid. */
    public Optional<String> certificateProblem() {
        return reloaders.stream()
                .map(ReloadingTls::reloadError)
                .flatMap(Optional::stream)
                .findFirst();
    }

    /** Returns the TLS configuration for connections between members. */
    public MutualTls memberTls() {
        return rpcTls.members();
    }

    /** Returns the TLS configuration for the admin port, and for calls to other members' admin ports. */
    public RpcTls rpcTls() {
        return rpcTls;
    }

    @Override
    public void close() {
        reloaders.forEach(ReloadingTls::close);
    }
}
