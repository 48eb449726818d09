package dev.quorumgate.config;

import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The flags of {@code quorumgate serve}, with their defaults and help texts. Flags shared with the Pushgateway have the
 * same names, defaults and meaning.
 *
 * <p>To add a flag, declare it here and read its value in {@link NodeConfigReader}. A flag whose default is
 * {@code true} or {@code false} is a switch. The environment variable, help and man page are generated from the
 * declaration. {@code ConfigurationPageTest} generates the table for {@code docs/reference/configuration.md}.
 */
enum Flag {
    WEB_LISTEN_ADDRESS("--web.listen-address=:9091", "HTTP listen address. Repeat the flag for multiple addresses."),
    WEB_SYSTEMD_SOCKET(
            "--web.systemd-socket=false",
            "Use systemd socket activation instead of --web.listen-address. Only one socket is supported."),
    WEB_CONFIG_FILE(
            "--web.config.file=",
            "Web configuration file for TLS, basic auth, extra headers and rate limiting, in the"
                    + " Prometheus exporter format."),
    WEB_PUBLIC_HEALTH(
            "--web.public-health=true",
            "Serve /-/healthy, /-/ready and /-/leader without authentication, for load balancer health" + " checks."),
    WEB_TRUSTED_PROXIES(
            "--web.trusted-proxies=",
            "Load balancer addresses or networks, such as 10.0.0.5,10.1.0.0/16. For requests from these"
                    + " addresses, the client address is read from X-Forwarded-For."),
    WEB_CORS_ORIGIN(
            "--web.cors.origin=",
            "Fully anchored regular expression for the origins that may push and read /api/v1 from a browser, such as"
                    + " https://shop.example. If set, pushes from other origins are rejected."),
    WEB_TELEMETRY_PATH("--web.telemetry-path=/metrics", "Path under which to expose metrics."),
    WEB_EXTERNAL_URL(
            "--web.external-url=",
            "URL at which clients reach this node through a proxy. Its path is the default for"
                    + " --web.route-prefix."),
    WEB_PROMETHEUS_URL(
            "--web.prometheus-url=",
            "URL at which browsers reach Prometheus. If set, the web UI links each metric to its graph."),
    WEB_ROUTE_PREFIX("--web.route-prefix=", "Prefix for all HTTP paths. Defaults to the path of --web.external-url."),
    WEB_ENABLE_LIFECYCLE("--web.enable-lifecycle=false", "Allow PUT and POST /-/quit, which stop this node."),
    WEB_ENABLE_ADMIN_API(
            "--web.enable-admin-api=false",
            "Allow requests that delete all groups: PUT /api/v1/admin/wipe and DELETE /api/v2/groups?all=true."),
    PERSISTENCE_FILE(
            "--persistence.file=",
            "Pushgateway persistence file to migrate. The node imports it once, when the data directory"
                    + " is new, and never modifies it."),
    PERSISTENCE_INTERVAL(
            "--persistence.interval=5m",
            "Ignored; accepted for Pushgateway compatibility. Every push is written to disk before it is"
                    + " acknowledged."),
    RULES_FILE(
            "--rules.file=",
            "YAML file, or directory of such files, with the rules for TTL, limits, schedules, aggregation and access."
                    + " The cluster uses the text that a majority of its voters have, and reloads it when it changes."),
    STORAGE_PATH(
            "--storage.path=./data",
            "Data directory. With --persistence.file=FILE, the default is FILE.quorumgate, unless ./data"
                    + " is in use."),
    STORAGE_RESERVE(
            "--storage.reserve=256MiB",
            "Minimum free disk space. Below this value, the node raises the NOSPACE alarm. Pushes are"
                    + " rejected unless a majority of members have enough space."),
    STORAGE_TRASH_SIZE(
            "--storage.trash-size=256MiB",
            "Maximum size of the trash, which keeps deleted groups restorable for a day. The trash is"
                    + " held in memory, and also limited to 1/16 of the smallest member's heap. 0 disables it. The"
                    + " leader's value applies."),
    BACKUP_PATH(
            "--backup.path=",
            "Directory for scheduled backups. It must exist, and nodes may share it. If unset, scheduled"
                    + " backups are disabled."),
    BACKUP_INTERVAL("--backup.interval=6h", "Time between scheduled backups, such as 1h or 1d."),
    BACKUP_KEEP("--backup.keep=28", "Number of this node's scheduled backups to keep in --backup.path."),
    BACKUP_RESTORE_FROM(
            "--backup.restore-from=",
            "Backup file from which to bootstrap a new cluster. Use the same backup on all members."
                    + " Ignored if the node already has data or is joining a cluster."),
    CLUSTER_NODE_ID(
            "--cluster.node-id=n1",
            "Name of this node. With --cluster.initial-members, defaults to the entry that matches this"
                    + " machine. With --cluster.join, defaults to this node's host, unless a flag sets the node's"
                    + " address as HOST:PORT."),
    CLUSTER_INITIAL_MEMBERS(
            "--cluster.initial-members=",
            "Members of a new cluster, such as host1,host2,host3. Use the same list on every node. Each"
                    + " entry is [NAME=]HOST[:RAFTPORT[:ADMINPORT]]. NAME defaults to HOST, RAFTPORT to 9191, and"
                    + " ADMINPORT to RAFTPORT+1. If unset, the node bootstraps a single-node cluster. After the"
                    + " first start, the list only provides this node's name and address."),
    CLUSTER_JOIN(
            "--cluster.join=",
            "Members of a running cluster to join, as a comma-separated list of HOST[:ADMINPORT]. The"
                    + " node waits until it is added. With this flag, --cluster.initial-members only provides this"
                    + " node's address. Keep the flag after the node has joined."),
    CLUSTER_AUTO_JOIN(
            "--cluster.auto-join=false",
            "Join instead of bootstrapping if a node in --cluster.initial-members already belongs to a"
                    + " cluster that was formed without this data directory. On every node,"
                    + " --cluster.initial-members must list all current members."),
    CLUSTER_LISTEN_ADDRESS(
            "--cluster.listen-address=127.0.0.1:9191",
            "Listen address for Raft traffic. In a cluster, defaults to this node's advertised address,"
                    + " or to all interfaces if that address resolves to loopback locally or is behind NAT."),
    CLUSTER_ADVERTISE_ADDRESS(
            "--cluster.advertise-address=",
            "Raft address advertised to other nodes, as HOST[:PORT]. Set it on a single node to let new"
                    + " members connect. Defaults to this node's entry in --cluster.initial-members, or to this"
                    + " machine with --cluster.join."),
    CLUSTER_INSECURE(
            "--cluster.insecure=false",
            "Let the Raft and admin ports listen on a network address without certificates. Whoever can"
                    + " reach them can then read and wipe all groups, despite passwords and access rules."),
    CLUSTER_TLS_DIR(
            "--cluster.tls-dir=",
            "Directory containing tls.crt, tls.key and ca.crt, as created by 'quorumgate tls node'."
                    + " Enables mutual TLS, and provides the defaults for --cluster.tls-cert-file,"
                    + " --cluster.tls-key-file and --cluster.tls-ca-file."),
    CLUSTER_TLS_CERT_FILE(
            "--cluster.tls-cert-file=",
            "Certificate chain (PEM) for mutual TLS between nodes. Requires --cluster.tls-key-file and"
                    + " --cluster.tls-ca-file."),
    CLUSTER_TLS_KEY_FILE("--cluster.tls-key-file=", "Private key (PEM) for --cluster.tls-cert-file."),
    CLUSTER_TLS_CA_FILE(
            "--cluster.tls-ca-file=",
            "CA certificates (PEM) for verifying members. The node reloads the certificate, key and CA"
                    + " files when they change."),
    CLUSTER_TLS_ALLOWED_NAMES(
            "--cluster.tls-allowed-names=",
            "Comma-separated certificate names of the members and operators that may use the Raft and admin ports,"
                    + " or * for any. Required unless 'quorumgate tls init' created the CA."),
    ADMIN_LISTEN_ADDRESS(
            "--admin.listen-address=127.0.0.1:9192",
            "Listen address for the admin API, used by operators and other nodes. In a cluster, the"
                    + " default is chosen as for --cluster.listen-address."),
    ADMIN_ADVERTISE_ADDRESS(
            "--admin.advertise-address=",
            "Admin address advertised to other nodes. Its host must match --cluster.advertise-address."
                    + " The port defaults to the one in --cluster.initial-members, or else in"
                    + " --admin.listen-address."),
    ADMIN_TLS_CERT_FILE(
            "--admin.tls-cert-file=",
            "Certificate chain (PEM) for the admin port. By default, the admin port uses the"
                    + " --cluster.tls-* files."),
    ADMIN_TLS_KEY_FILE("--admin.tls-key-file=", "Private key (PEM) for --admin.tls-cert-file."),
    ADMIN_TLS_CA_FILE("--admin.tls-ca-file=", "CA certificates (PEM) for verifying operators."),
    SHUTDOWN_DELAY(
            "--shutdown.delay=3s",
            "How long a node keeps serving after a shutdown request. Meanwhile, /-/ready returns 503 so"
                    + " that load balancers fail over. A single node stops immediately."),
    PUSH_DISABLE_CONSISTENCY_CHECK(
            "--push.disable-consistency-check=false",
            "Do not check pushes for conflicts with other groups, and return 202 instead of 200."
                    + " Conflicting metrics are stored, but omitted from scrapes."),
    PUSH_ENABLE_UTF8_NAMES(
            "--push.enable-utf8-names=false",
            "Accept any UTF-8 characters in metric and label names. In URL paths, names can also use U__"
                    + " escaping. Protobuf bodies do not need this flag."),
    PUSH_DROP_TIMESTAMPS(
            "--push.drop-timestamps=false", "Strip timestamps from pushed samples instead of rejecting the push."),
    PUSH_MAX_BODY_SIZE(
            "--push.max-body-size=64MiB",
            "Maximum push size, before and after decompression. A small heap lowers the limit. If you set"
                    + " this flag, use the same value on all nodes. Each node then reserves twice this size for its"
                    + " Raft log buffer."),
    PUSH_TIMEOUT(
            "--push.timeout=6s",
            "How long a push waits while the cluster cannot commit, as during an election, before it"
                    + " fails with 503 or 504. Once there has been no leader for this long, new pushes wait only 1"
                    + " s."),
    OTLP_GRPC_LISTEN_ADDRESS(
            "--otlp.grpc-listen-address=",
            "Listen address for OTLP over gRPC, such as :4317. Uses the authentication and TLS settings"
                    + " in --web.config.file. If unset, OTLP is accepted only over HTTP."),
    OTLP_SENDER_MEMORY(
            "--otlp.sender-memory=16MiB",
            "Memory reserved for the last values that each process exported over OTLP. Processes that are still"
                    + " exporting also use heap that the groups leave free. A small heap lowers the value. Use the same value on all nodes."),
    LIMIT_GROUPS("--limit.groups=0", "Maximum number of stored groups. 0 means no limit."),
    LIMIT_SERIES(
            "--limit.series=0",
            "Maximum number of stored series, including each group's push_time_seconds and"
                    + " push_failure_time_seconds. 0 means no limit."),
    LIMIT_SERIES_PER_PUSH("--limit.series-per-push=0", "Maximum number of series in one push. 0 means no limit."),
    LIMIT_LABELS(
            "--limit.labels=0",
            "Maximum number of labels per series, including the grouping labels. 0 means no limit."),
    LIMIT_LABEL_NAME_LENGTH(
            "--limit.label-name-length=0", "Maximum length of a label name in bytes. 0 means no limit."),
    LIMIT_LABEL_VALUE_LENGTH(
            "--limit.label-value-length=0", "Maximum length of a label value in bytes. 0 means no limit."),
    SCRAPE_TIMEOUT(
            "--scrape.timeout=5s", "How long a scrape may wait for a quorum to confirm that this node is up to date."),
    SCRAPE_MAX_STALENESS(
            "--scrape.max-staleness=0s",
            "How long a node keeps serving its last state, marked as stale, after loss of quorum. With"
                    + " 0s, scrapes fail with 503 without quorum."),
    RAFT_ELECTION_TIMEOUT(
            "--raft.election-timeout=1s",
            "Maximum time without a message from the leader before a follower starts an election. Lower it"
                    + " only on hosts with little load."),
    RAFT_SNAPSHOT_ENTRIES("--raft.snapshot-entries=20000", "Number of new Raft log entries that triggers a snapshot."),
    RAFT_SNAPSHOT_LOG_SIZE(
            "--raft.snapshot-log-size=64MiB", "Total size of new Raft log entries that triggers a snapshot."),
    LOG_LEVEL("--log.level=info", "Log level: debug, info, warn or error."),
    LOG_FORMAT("--log.format=logfmt", "Log format: logfmt or json."),
    LOG_ACCESS("--log.access=false", "Log each HTTP request at info level.");

    static final String ENVIRONMENT_PREFIX = "QUORUMGATE_";

    private final String flagName;
    private final String defaultValue;
    private final String help;

    /**
     * Declares a flag.
     *
     * @param nameAndDefault the flag name and default value, as {@code --name=default}
     */
    Flag(String nameAndDefault, String help) {
        int separatorIndex = nameAndDefault.indexOf('=');
        this.flagName = nameAndDefault.substring("--".length(), separatorIndex);
        this.defaultValue = nameAndDefault.substring(separatorIndex + 1);
        this.help = help;
    }

    static List<Flag> all() {
        return List.of(values());
    }

    /** Looks up a flag by its name, given without the leading dashes. */
    static Optional<Flag> findByName(String name) {
        return all().stream().filter(flag -> flag.flagName.equals(name)).findFirst();
    }

    /** Returns the flag name without the leading dashes. */
    String flagName() {
        return flagName;
    }

    String defaultValue() {
        return defaultValue;
    }

    String help() {
        return help;
    }

    /** Returns whether this is a boolean flag, which needs no value and can be negated as {@code --no-FLAG}. */
    boolean isSwitch() {
        return defaultValue.equals("true") || defaultValue.equals("false");
    }

    /** Returns whether the flag's value is a file or directory path. */
    boolean isPath() {
        return this == BACKUP_RESTORE_FROM || flagName.matches(".*(\\.path|file|dir)");
    }

    /**
     * Returns whether the flag can be repeated. The environment variable of a repeatable flag takes comma-separated
     * values.
     */
    boolean isRepeatable() {
        return this == WEB_LISTEN_ADDRESS;
    }

    String environmentVariable() {
        return ENVIRONMENT_PREFIX + flagName.replace('.', '_').replace('-', '_').toUpperCase(Locale.ROOT);
    }

    @Override
    public String toString() {
        return "--" + flagName;
    }
}
