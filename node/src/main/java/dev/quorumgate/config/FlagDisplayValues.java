package dev.quorumgate.config;

import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The values of flags for pages and responses.
 *
 * @param all the value of each flag by its name without dashes
 * @param given the flags from the command line and the environment, as arguments of a command line
 */
public record FlagDisplayValues(SortedMap<String, String> all, List<String> given) {
    private static final Set<String> OF_THE_ORIGINAL = Set.of(
            "log.format",
            "log.level",
            "persistence.file",
            "persistence.interval",
            "push.disable-consistency-check",
            "push.enable-utf8-names",
            "web.config.file",
            "web.enable-admin-api",
            "web.enable-lifecycle",
            "web.external-url",
            "web.listen-address",
            "web.route-prefix",
            "web.systemd-socket",
            "web.telemetry-path");

    /** The flags that identify a node or its data, or need its service manager. Another node cannot copy them. */
    private static final Set<String> OF_ONE_NODE = Set.of(
            "--admin.advertise-address",
            "--admin.listen-address",
            "--backup.restore-from",
            "--cluster.advertise-address",
            "--cluster.auto-join",
            "--cluster.initial-members",
            "--cluster.join",
            "--cluster.listen-address",
            "--cluster.node-id",
            "--persistence.file",
            "--persistence.interval",
            "--storage.path",
            "--web.systemd-socket");

    public FlagDisplayValues {
        all = Collections.unmodifiableSortedMap(new TreeMap<>(all));
        given = List.copyOf(given);
    }

    /** The values of all flags, with the addresses and files that the node uses in place of defaults that do not apply. */
    public SortedMap<String, String> inEffect(NodeConfig.Web web, NodeConfig.Cluster cluster) {
        SortedMap<String, String> flags = new TreeMap<>(all);
        flags.put(
                Flag.CLUSTER_LISTEN_ADDRESS.flagName(), cluster.listenAddress().toString());
        flags.put(Flag.CLUSTER_NODE_ID.flagName(), cluster.self().name());
        flags.put(Flag.CLUSTER_ADVERTISE_ADDRESS.flagName(), cluster.self().raftAddress());
        flags.put(
                Flag.ADMIN_LISTEN_ADDRESS.flagName(),
                cluster.adminListenAddress().toString());
        flags.put(Flag.ADMIN_ADVERTISE_ADDRESS.flagName(), cluster.self().adminAddress());
        cluster.adminTls().ifPresent(files -> {
            flags.put(Flag.ADMIN_TLS_CERT_FILE.flagName(), files.certificate().toString());
            flags.put(Flag.ADMIN_TLS_KEY_FILE.flagName(), files.key().toString());
            flags.put(Flag.ADMIN_TLS_CA_FILE.flagName(), files.caCerts().toString());
        });
        if (web.systemdSocket()) {
            flags.put(Flag.WEB_LISTEN_ADDRESS.flagName(), "");
        }
        return flags;
    }

    /** The given flags that a new member needs as well, with placeholders for its own certificates. */
    public List<String> ofNewNodes() {
        return given.stream()
                .filter(flag -> !OF_ONE_NODE.contains(flag.split("=", 2)[0]))
                .map(flag -> flag.replaceFirst("(?s)^(--\\w+\\.tls-cert-file)=.*", "$1=ITS_CERTIFICATE")
                        .replaceFirst("(?s)^(--\\w+\\.tls-key-file)=.*", "$1=ITS_KEY")
                        .replaceFirst("(?s)^(--\\w+\\.tls-ca-file)=.*", "$1=AUTHORITIES"))
                .toList();
    }

    /** The flags that the Pushgateway has, too. Its {@code /api/v1/status} shows them, and clients expect no others there. */
    public SortedMap<String, String> ofTheOriginal() {
        SortedMap<String, String> flags = new TreeMap<>(all);
        flags.keySet().retainAll(OF_THE_ORIGINAL);
        return flags;
    }
}
