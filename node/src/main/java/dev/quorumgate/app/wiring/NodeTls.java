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

/** The certificates of a node: for connections between members, and for its admin port, which may have different ones. */
public final class NodeTls implements Closeable {
    private static final Logger logger = LoggerFactory.getLogger(NodeTls.class);

    private final List<ReloadingTls> all;
    private final RpcTls rpc;
    private final ReloadingTls members;
    private final ReloadingTls operators;

    private NodeTls(ReloadingTls members, ReloadingTls operators) {
        this.members = members;
        this.operators = operators;
        boolean isOne = members.equals(operators);
        this.all = isOne ? List.of(members) : List.of(members, operators);
        MutualTls ofMembers = members.managers();
        this.rpc = new RpcTls(ofMembers, isOne ? ofMembers : operators.managers());
    }

    /**
     * Reads the files, and watches them from now on; empty without TLS.
     *
     * @throws IOException if they are unusable
     */
    public static Optional<NodeTls> open(NodeConfig.Cluster flags) throws IOException {
        if (flags.tls().isEmpty()) {
            return Optional.empty();
        }
        NodeConfig.TlsFiles files = flags.tls().get();
        ReloadingTls members =
                opened("--cluster.tls-cert-file", files, flags.self().host());
        NodeConfig.TlsFiles adminFiles = flags.adminTls().orElse(files);
        ReloadingTls operators = adminFiles.equals(files)
                ? members
                : opened("--admin.tls-cert-file", adminFiles, flags.self().host());
        NodeTls tls = new NodeTls(members, operators);
        tls.all.forEach(ReloadingTls::follow);
        return Optional.of(tls);
    }

    private static ReloadingTls opened(String flag, NodeConfig.TlsFiles files, String host) throws IOException {
        ReloadingTls tls;
        try {
            tls = ReloadingTls.open(new PemFiles(files.certificate(), files.key(), files.caCerts()));
        } catch (IOException e) {
            throw new IOException(flag + ": " + e.getMessage(), e);
        }
        if (!tls.isFor(host)) {
            logger.warn(
                    "{}: the certificate in '{}' is not valid for '{}', this node's advertised host: other nodes will reject it",
                    flag,
                    files.certificate(),
                    host);
        }
        return tls;
    }

    /** When the certificates in use expire, by who sees them. */
    public Map<String, Instant> ends() {
        return Map.of("nodes", members.expiry(), "operators", operators.expiry());
    }

    /** When the certificate for other members expires. */
    public Instant endForMembers() {
        return members.expiry();
    }

    /** The problem of the current files; empty if there is none. */
    public Optional<String> problem() {
        return all.stream().map(ReloadingTls::problem).flatMap(Optional::stream).findFirst();
    }

    /** For connections between members. */
    public MutualTls members() {
        return rpc.members();
    }

    /** For the admin port, and for calls to other admin ports. */
    public RpcTls rpc() {
        return rpc;
    }

    @Override
    public void close() {
        all.forEach(ReloadingTls::close);
    }
}
