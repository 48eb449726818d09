package dev.quorumgate.config;

import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The flag values that the web UI and API responses display.
 *
 * @param valuesByName the value of every flag, keyed by flag name without the leading dashes
 * @param explicitFlags the flags set on the command line or in the environment, formatted as command-line arguments
 */
public record FlagDisplayValues(SortedMap<String, String> valuesByName, List<String> explicitFlags) {
    private static final Set<String> PUSHGATEWAY_FLAGS = Set.of(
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

    /** The flags that another node must not copy, because they identify this node or its data, or depend on systemd. */
    private static final Set<String> NODE_SPECIFIC_FLAGS = Set.of(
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
        valuesByName = Collections.unmodifiableSortedMap(new TreeMap<>(valuesByName));
        explicitFlags = List.copyOf(explicitFlags);
    }

    /**
     * Returns the values of all flags, replacing defaults with the node ID, addresses and files that the node actually
     * uses.
     */
    public SortedMap<String, String> effectiveValues(NodeConfig.Web web, NodeConfig.Cluster cluster) {
        SortedMap<String, String> flags = new TreeMap<>(valuesByName);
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

    /**
     * Returns the explicitly set flags that a new member also needs, with placeholders for the new member's TLS files.
     */
    public List<String> flagsForNewMember() {
        return explicitFlags.stream()
                .filter(flag -> !NODE_SPECIFIC_FLAGS.contains(flag.split("=", 2)[0]))
                .map(flag -> flag.replaceFirst("(?s)^(--\\w+\\.tls-cert-file)=.*", "$1=ITS_CERTIFICATE")
                        .replaceFirst("(?s)^(--\\w+\\.tls-key-file)=.*", "$1=ITS_KEY")
                        .replaceFirst("(?s)^(--\\w+\\.tls-ca-file)=.*", "$1=AUTHORITIES"))
                .toList();
    }

    /**
     * Returns only the flags that the Pushgateway also has, because clients of {@code /api/v1/status} expect no others.
     */
    public SortedMap<String, String> pushgatewayFlags() {
        SortedMap<String, String> flags = new TreeMap<>(valuesByName);
        flags.keySet().retainAll(PUSHGATEWAY_FLAGS);
        return flags;
    }
}
