package dev.quorumgate.config;

import dev.quorumgate.cluster.model.InitialMembers;
import dev.quorumgate.cluster.model.Member;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The configuration of a node, created by {@link NodeConfigReader}. Each part of the program gets its own part of it.
 *
 * @param storage the data directory
 * @param pushgatewayFile the file whose groups a node with a new data directory takes over
 * @param storageReserveBytes space to keep free on its disk
 * @param trashBytes room for deleted groups
 * @param backups empty if the node takes none by itself
 * @param shutdownDelay how long a stopping node keeps serving
 * @param shownFlags the flags for pages and responses
 * @param warnings about these settings, a sentence each
 */
public record NodeConfig(
        Web web,
        Path storage,
        Optional<Path> pushgatewayFile,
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
        FlagDisplayValues shownFlags,
        List<String> warnings) {
    /**
     * HTTP.
     *
     * @param listenAddresses without effect with {@code systemdSocket}
     * @param systemdSocket whether to serve on the socket that systemd passes
     * @param configFile TLS, passwords and so on, in the format of the Prometheus exporters
     * @param publicHealth whether health checks need no password
     * @param trustedProxies the peers whose {@code X-Forwarded-For} is believed
     * @param corsOrigins of the web pages that may push; empty if pushes get no CORS headers
     * @param externalUrl URL of this node for users, without a slash at the end; empty for the address that it listens on
     * @param prometheusUrl for links to graphs, without a slash at the end
     * @param telemetryPath of the scrape, without the prefix
     * @param routePrefix empty, or with a leading and without a trailing slash
     * @param lifecycle whether HTTP requests may stop the node
     * @param adminApi whether HTTP requests may delete everything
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
            boolean lifecycle,
            boolean adminApi) {
        /** The telemetry path as given, and as the Pushgateway normalizes it: {@code /m/} is served at {@code /m}. */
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

        /** A configuration with these addresses, and defaults for everything else, except that health checks need a password. */
        public static Web on(List<ListenAddress> listenAddresses) {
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
     * The cluster.
     *
     * @param self this node
     * @param initialMembers including {@code self}
     * @param isAlone whether there is neither a member list nor a cluster to join
     * @param join admin addresses, {@code host:port}, of members of the cluster to join; empty for none
     * @param listenAddress for Raft
     * @param adminListenAddress for operators and other nodes
     * @param tls for connections between nodes; empty for none
     * @param adminTls for the admin port; empty for none
     */
    public record Cluster(
            Member self,
            InitialMembers initialMembers,
            boolean isAlone,
            List<String> join,
            boolean autoJoins,
            ListenAddress listenAddress,
            ListenAddress adminListenAddress,
            Optional<TlsFiles> tls,
            Optional<TlsFiles> adminTls) {
        public Cluster {
            join = List.copyOf(join);
        }
    }

    /**
     * Scheduled backups.
     *
     * @param keep how many backups of this node stay in the directory
     */
    public record Backups(Path directory, Duration interval, int keep) {}

    /** PEM files for mutual TLS. */
    public record TlsFiles(Path certificate, Path key, Path caCerts) {}

    /**
     * Pushes.
     *
     * @param checked whether they are compared with other groups
     * @param utf8Names whether names may have any characters
     * @param dropsTimestamps whether the timestamps of samples are removed instead of refused
     * @param bodyBytesMax before and after decompression
     * @param commandBytesMax in the log, where large pushes are packed
     * @param timeout how long they may wait for a leader
     */
    public record Push(
            boolean checked,
            boolean utf8Names,
            boolean dropsTimestamps,
            int bodyBytesMax,
            int commandBytesMax,
            Duration timeout) {
        /** Each metric gets the grouping labels, so a group may become larger than its body. */
        public int groupBytesMax() {
            return Math.multiplyExact(2, bodyBytesMax);
        }
    }

    /**
     * Exports of OpenTelemetry.
     *
     * @param grpcAddress empty if they are accepted only over HTTP
     * @param senderBytes room for all that the cluster remembers about their senders
     */
    public record Otlp(Optional<ListenAddress> grpcAddress, long senderBytes) {}

    /**
     * Limits for stored data and pushes; {@link #NONE} has none.
     *
     * @param groups stored groups
     * @param series stored series in all groups, as counted by {@code StateView.seriesCount}
     * @param seriesPerPush series in one push
     * @param labels labels of a series, including grouping labels
     * @param labelNameBytes in UTF-8
     * @param labelValueBytes in UTF-8
     */
    public record Limits(
            long groups, long series, long seriesPerPush, long labels, long labelNameBytes, long labelValueBytes) {
        public static final long NONE = Long.MAX_VALUE;

        public static final Limits UNLIMITED = new Limits(NONE, NONE, NONE, NONE, NONE, NONE);
    }

    /**
     * Scrapes.
     *
     * @param timeout how long they may wait for a majority
     * @param maxStaleness maximum age of a view without a majority; zero for never
     */
    public record Scrape(Duration timeout, Duration maxStaleness) {}

    /** Replication. */
    public record Raft(Duration electionTimeout, long snapshotEntries, long snapshotLogBytes) {}

    /**
     * Logs.
     *
     * @param access whether each HTTP request is logged
     */
    public record Log(Level level, Format format, boolean access) {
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
