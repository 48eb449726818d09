package dev.quorumgate.config;

import dev.quorumgate.cluster.model.InitialMembers;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.common.tls.AllowedNames;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The configuration of a node, created by {@link NodeConfigReader}. Each component receives only the section that it
 * needs.
 *
 * @param storage the data directory
 * @param pushgatewayFile the Pushgateway persistence file to import if the data directory is new
 * @param storageReserveBytes the minimum free space on the data directory's disk
 * @param trashBytes the maximum size of the trash, which holds deleted groups
 * @param backups the scheduled backup settings, or empty if scheduled backups are disabled
 * @param shutdownDelay how long the node keeps serving after a shutdown request
 * @param displayFlags the flag values for the web UI and API responses
 * @param warnings messages about settings that are valid but probably unintended
 */
public record NodeConfig(
        Web web,
        Path storage,
        Optional<Path> pushgatewayFile,
        Optional<Path> rulesFile,
        long storageReserveBytes,
        long trashBytes,
        Optional<Backups> backups,
        Optional<Path> restoreFrom,
        Duration shutdownDelay,
        Cluster cluster,
        Push push,
        Otlp otlp,
        Limits limits,
        Scrape scrape,
        Raft raft,
        Log log,
        FlagDisplayValues displayFlags,
        List<String> warnings) {
    /**
     * The HTTP server settings.
     *
     * @param listenAddresses the addresses to listen on, ignored if {@code systemdSocket} is true
     * @param systemdSocket true to use systemd socket activation
     * @param configFile the web configuration file, for settings such as TLS and basic auth, in the Prometheus exporter
     *     format
     * @param publicHealth true if health checks need no authentication
     * @param trustedProxies the proxies whose {@code X-Forwarded-For} header is trusted
     * @param corsOrigins the origins that may push from a browser, or empty if push responses have no CORS headers
     * @param externalUrl the URL at which users reach this node, without a trailing slash, or empty to use the listen
     *     address
     * @param prometheusUrl the base URL for links to Prometheus graphs, without a trailing slash
     * @param telemetryPath the scrape path, without the route prefix
     * @param routePrefix the prefix of all HTTP paths, with a leading slash and no trailing slash, or an empty string
     * @param lifecycleEnabled true if HTTP requests may stop the node
     * @param adminApiEnabled true if HTTP requests may delete all groups
     */
    public record Web(
            List<ListenAddress> listenAddresses,
            boolean systemdSocket,
            Optional<Path> configFile,
            boolean publicHealth,
            List<AddressRange> trustedProxies,
            Optional<AllowedOrigins> corsOrigins,
            Optional<String> externalUrl,
            Optional<String> prometheusUrl,
            String telemetryPath,
            String routePrefix,
            boolean lifecycleEnabled,
            boolean adminApiEnabled) {
        /**
         * Returns the telemetry path both as configured and as the Pushgateway normalizes it. For example, {@code /m/}
         * is also served at {@code /m}.
         */
        public List<String> scrapePaths() {
            Deque<String> segments = new ArrayDeque<>();
            for (String segment : telemetryPath.split("/", -1)) {
                switch (segment) {
                    case "", "." -> {}
                    case ".." -> segments.pollLast();
                    default -> segments.add(segment);
                }
            }
            return Stream.of(telemetryPath, "/" + String.join("/", segments))
                    .distinct()
                    .toList();
        }

        /**
         * Returns default HTTP settings for the given listen addresses, except that health checks require
         * authentication.
         */
        public static Web withDefaults(List<ListenAddress> listenAddresses) {
            return new Web(
                    listenAddresses,
                    false,
                    Optional.empty(),
                    false,
                    List.of(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    "/metrics",
                    "",
                    false,
                    false);
        }
    }

    /**
     * The cluster membership and network settings.
     *
     * @param self this node's name and advertised addresses
     * @param initialMembers the members of a new cluster, including {@code self}
     * @param isStandalone true if the flags specify neither a member list nor a cluster to join
     * @param joinAddresses the admin addresses ({@code host:port}) of the cluster to join, or empty if the node is not
     *     joining
     * @param listenAddress the listen address for Raft traffic
     * @param adminListenAddress the listen address for the admin API, used by operators and other nodes
     * @param tls the TLS files for connections between nodes, or empty if TLS is disabled
     * @param adminTls the TLS files for the admin port, or empty if TLS is disabled
     */
    public record Cluster(
            Member self,
            InitialMembers initialMembers,
            boolean isStandalone,
            List<String> joinAddresses,
            boolean autoJoins,
            ListenAddress listenAddress,
            ListenAddress adminListenAddress,
            Optional<TlsFiles> tls,
            Optional<TlsFiles> adminTls,
            AllowedNames allowedNames) {
        public Cluster {
            joinAddresses = List.copyOf(joinAddresses);
        }
    }

    /**
     * The settings for scheduled backups.
     *
     * @param keepCount the number of this node's backups to keep in the directory
     */
    public record Backups(Path directory, Duration interval, int keepCount) {}

    /** PEM files for mutual TLS. */
    public record TlsFiles(Path certificate, Path key, Path caCerts) {}

    /**
     * The settings for accepting pushes.
     *
     * @param checksConsistency true if pushes are checked for conflicts with other groups
     * @param utf8Names true if metric and label names may contain any UTF-8 characters
     * @param dropsTimestamps true to strip sample timestamps instead of rejecting the push
     * @param bodyBytesMax the maximum body size, both before and after decompression
     * @param commandBytesMax the maximum command size in the Raft log, where large pushes are compressed
     * @param timeout how long a push may wait for a leader
     */
    public record Push(
            boolean checksConsistency,
            boolean utf8Names,
            boolean dropsTimestamps,
            int bodyBytesMax,
            int commandBytesMax,
            Duration timeout) {
        /**
         * Returns the maximum size of a group. A group can be larger than the push body, because the grouping labels
         * are added to each metric.
         */
        public int groupBytesMax() {
            return Math.multiplyExact(2, bodyBytesMax);
        }
    }

    /**
     * The settings for receiving OpenTelemetry (OTLP) exports.
     *
     * @param grpcAddress the gRPC listen address, or empty if exports are accepted only over HTTP
     * @param senderBytes the memory budget for tracking OTLP senders
     */
    public record Otlp(Optional<ListenAddress> grpcAddress, long senderBytes) {}

    /**
     * The limits on stored data and pushes. The value {@link #NONE} means unlimited.
     *
     * @param groups the maximum number of stored groups
     * @param series the maximum number of series across all groups, as counted by {@code StateView.seriesCount}
     * @param seriesPerPush the maximum number of series in one push
     * @param labels the maximum number of labels per series, including grouping labels
     * @param labelNameBytes the maximum length of a label name, in UTF-8 bytes
     * @param labelValueBytes the maximum length of a label value, in UTF-8 bytes
     */
    public record Limits(
            long groups, long series, long seriesPerPush, long labels, long labelNameBytes, long labelValueBytes) {
        public static final long NONE = Long.MAX_VALUE;

        public static final Limits UNLIMITED = new Limits(NONE, NONE, NONE, NONE, NONE, NONE);
    }

    /**
     * The settings for serving scrapes.
     *
     * @param timeout how long a scrape may wait for a quorum
     * @param maxStaleness the maximum age of a state view served without a quorum, or zero to never serve stale data
     */
    public record Scrape(Duration timeout, Duration maxStaleness) {}

    /** The Raft election timeout and snapshot thresholds. */
    public record Raft(Duration electionTimeout, long snapshotEntries, long snapshotLogBytes) {}

    /**
     * The logging settings.
     *
     * @param accessLogEnabled true if each HTTP request is logged
     */
    public record Log(Level level, Format format, boolean accessLogEnabled) {
        public enum Level {
            DEBUG,
            INFO,
            WARN,
            ERROR
        }

        public enum Format {
            LOGFMT,
            JSON
        }
    }
}
