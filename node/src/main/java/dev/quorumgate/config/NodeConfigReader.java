package dev.quorumgate.config;

import com.google.re2j.PatternSyntaxException;
import dev.quorumgate.common.text.ByteCount;
import dev.quorumgate.common.text.Quantities;
import dev.quorumgate.common.text.ValidationErrors;
import dev.quorumgate.common.tls.PemFiles;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Builds a {@link NodeConfig} from flags and environment variables. After an invalid value, the reader continues with a
 * fallback, so that all errors are reported together.
 */
public final class NodeConfigReader {
    private static final int DEFAULT_COMMAND_BYTES = 16 << 20;

    /** The accepted spellings of a true flag value, as used by the Pushgateway, Ansible and shell scripts. */
    private static final Set<String> ON = Set.of("true", "t", "1", "yes", "on");

    private static final Set<String> OFF = Set.of("false", "f", "0", "no", "off");

    private static final String ORIGINS =
            "write origins as in 'https://shop\\.example|https://.*\\.example\\.org', or '.*' for all";

    private static final String URL_FORMS =
            "a URL such as 'https://example.org/pushgateway/' or a path such as '/pushgateway'";

    private final ValidationErrors<Flag> problems = new ValidationErrors<>();
    private final FlagValues values;
    private final ClusterFlags clusterFlags;

    NodeConfigReader(List<String> arguments, Map<String, String> environment, Machine machine) {
        this.values = new FlagValues(arguments, environment, problems);
        this.clusterFlags = new ClusterFlags(values, problems, machine);
    }

    /**
     * Parses and validates the node configuration.
     *
     * @param arguments the command-line arguments after {@code serve}
     * @throws InvalidConfigException if any setting is invalid; the message lists all errors
     */
    public static NodeConfig read(List<String> arguments, Map<String, String> environment)
            throws InvalidConfigException {
        return read(arguments, environment, Machine.LOCAL);
    }

    static NodeConfig read(List<String> arguments, Map<String, String> environment, Machine machine)
            throws InvalidConfigException {
        NodeConfigReader reader = new NodeConfigReader(arguments, environment, machine);
        NodeConfig config = reader.read(environment);
        if (!reader.problems.isEmpty()) {
            throw new InvalidConfigException(reader.problems);
        }
        return config;
    }

    int readAdminPort() {
        return clusterFlags.adminListenPort();
    }

    Optional<NodeConfig.TlsFiles> readServiceTls() {
        // A systemd service resolves relative paths against the root directory.
        Path root = Path.of("/");
        return memberTls()
                .map(own -> new NodeConfig.TlsFiles(
                        root.resolve(own.certificate()),
                        root.resolve(own.key()),
                        root.resolve(adminTls().orElse(own).caCerts())));
    }

    LocalService.MemberSettings readServiceMember() {
        Path storage = Path.of("/").resolve(storage());
        NodeConfig.Cluster cluster = cluster(storage);
        return new LocalService.MemberSettings(
                storage,
                cluster.self().name(),
                Optional.of(values.get(Flag.CLUSTER_INITIAL_MEMBERS)).filter(list -> !list.isEmpty()),
                !values.get(Flag.CLUSTER_JOIN).isEmpty(),
                values.asArguments().stream()
                        .filter(flag -> flag.matches("--(web\\.config\\.file|(cluster|admin)\\.tls-).*"))
                        .toList(),
                problems.isEmpty()
                        ? Optional.empty()
                        : Optional.ofNullable(new InvalidConfigException(problems).getMessage()));
    }

    private NodeConfig read(Map<String, String> environment) {
        NodeConfig.Web web = web();
        Optional<Path> pushgatewayFile =
                optionalPath(Flag.PERSISTENCE_FILE).filter(file -> !DefaultStorage.meansNoFile(file));
        Path storage = values.isGiven(Flag.STORAGE_PATH) ? storage() : DefaultStorage.of(environment, pushgatewayFile);
        NodeConfig.Cluster cluster = cluster(storage);
        return new NodeConfig(
                web,
                storage,
                pushgatewayFile,
                bytes(Flag.STORAGE_RESERVE, 16 << 20, 1L << 50),
                bytes(Flag.STORAGE_TRASH_SIZE, 0, 1L << 40),
                backups(),
                optionalPath(Flag.BACKUP_RESTORE_FROM),
                duration(Flag.SHUTDOWN_DELAY, Duration.ZERO, Duration.ofMinutes(1)),
                cluster,
                push(),
                new NodeConfig.Otlp(
                        Optional.of(values.get(Flag.OTLP_GRPC_LISTEN_ADDRESS))
                                .filter(text -> !text.isEmpty())
                                .map(text -> values.address(Flag.OTLP_GRPC_LISTEN_ADDRESS, text)),
                        bytes(Flag.OTLP_SENDER_MEMORY, 64 << 10, 16L << 30)),
                new NodeConfig.Limits(
                        limit(Flag.LIMIT_GROUPS),
                        limit(Flag.LIMIT_SERIES),
                        limit(Flag.LIMIT_SERIES_PER_PUSH),
                        limit(Flag.LIMIT_LABELS),
                        limit(Flag.LIMIT_LABEL_NAME_LENGTH),
                        limit(Flag.LIMIT_LABEL_VALUE_LENGTH)),
                new NodeConfig.Scrape(
                        duration(Flag.SCRAPE_TIMEOUT, Duration.ofSeconds(1), Duration.ofMinutes(5)),
                        duration(Flag.SCRAPE_MAX_STALENESS, Duration.ZERO, Duration.ofDays(365))),
                new NodeConfig.Raft(
                        duration(Flag.RAFT_ELECTION_TIMEOUT, Duration.ofMillis(100), Duration.ofMinutes(1)),
                        number(Flag.RAFT_SNAPSHOT_ENTRIES, 10, 10_000_000),
                        bytes(Flag.RAFT_SNAPSHOT_LOG_SIZE, 256 << 10, 64L << 30)),
                new NodeConfig.Log(
                        choice(Flag.LOG_LEVEL, NodeConfig.Log.Level.values()),
                        choice(Flag.LOG_FORMAT, NodeConfig.Log.Format.values()),
                        bool(Flag.LOG_ACCESS)),
                shownFlags(web.routePrefix(), storage),
                warnings(EnvironmentCheck.warnings(environment, values), web, cluster));
    }

    /**
     * Builds the flag values for display. The route prefix and persistence interval are normalized as in the
     * Pushgateway.
     */
    private FlagDisplayValues shownFlags(String routePrefix, Path storage) {
        SortedMap<String, String> shown = new TreeMap<>();
        Flag.all().forEach(flag -> shown.put(flag.flagName(), String.join(",", values.getAll(flag))));
        shown.put(Flag.WEB_ROUTE_PREFIX.flagName(), routePrefix);
        shown.put(Flag.STORAGE_PATH.flagName(), storage.toString());
        shown.put(Flag.PERSISTENCE_INTERVAL.flagName(), persistenceInterval());
        String url = values.get(Flag.WEB_EXTERNAL_URL);
        shown.put(Flag.WEB_EXTERNAL_URL.flagName(), withoutPassword(url));
        return new FlagDisplayValues(
                shown,
                values.asArguments().stream()
                        .map(flag -> flag.replace(url, withoutPassword(url)))
                        .toList());
    }

    private List<String> warnings(List<String> ofEnvironment, NodeConfig.Web web, NodeConfig.Cluster cluster) {
        List<String> warnings = new ArrayList<>(ofEnvironment);
        if (values.isGiven(Flag.PERSISTENCE_INTERVAL)) {
            warnings.add(Flag.PERSISTENCE_INTERVAL + " has no effect: every push is on disk before it is acknowledged");
        }
        if (web.externalUrl().isEmpty() && !values.get(Flag.WEB_EXTERNAL_URL).matches("|/(?!/).*")) {
            warnings.add(Flag.WEB_EXTERNAL_URL
                    + " lacks a scheme or a valid host, so links do not use it. The node serves under '"
                    + web.routePrefix() + "/'; expected " + URL_FORMS);
        }
        for (String argument : values.asArguments()) {
            String[] flag = argument.split("=", 2);
            if (flag[1].matches("\".*\"|'.*'")) {
                warnings.add(flag[0] + ": the quotes are part of the value");
            } else if (FlagsLine.looksUnsplit(flag[1])) {
                warnings.add(flag[0] + ": the value includes what looks like a comment or another flag: '"
                        + withoutPassword(flag[1]) + "'");
            }
        }
        warnings.addAll(clusterFlags.warnings(cluster));
        if (values.get(Flag.BACKUP_PATH).isEmpty()
                && (values.isGiven(Flag.BACKUP_INTERVAL) || values.isGiven(Flag.BACKUP_KEEP))) {
            warnings.add("this node takes no backups, because " + Flag.BACKUP_PATH + " is not set");
        }
        if (AllowedOrigins.looksMistaken(values.get(Flag.WEB_CORS_ORIGIN))) {
            warnings.add(Flag.WEB_CORS_ORIGIN + " is a regular expression for the scheme, host and port of a page, so '"
                    + values.get(Flag.WEB_CORS_ORIGIN) + "' may not match your pages; " + ORIGINS);
        }
        return List.copyOf(warnings);
    }

    private NodeConfig.Web web() {
        ExternalUrl externalUrl = externalUrl();
        String routePrefix = routePrefix(externalUrl);
        return new NodeConfig.Web(
                values.getAll(Flag.WEB_LISTEN_ADDRESS).stream()
                        .map(text -> values.address(Flag.WEB_LISTEN_ADDRESS, text))
                        .toList(),
                bool(Flag.WEB_SYSTEMD_SOCKET),
                optionalPath(Flag.WEB_CONFIG_FILE),
                bool(Flag.WEB_PUBLIC_HEALTH),
                trustedProxies(),
                corsOrigins(),
                externalUrl.base(),
                prometheusUrl(),
                telemetryPath(routePrefix),
                routePrefix,
                bool(Flag.WEB_ENABLE_LIFECYCLE),
                bool(Flag.WEB_ENABLE_ADMIN_API));
    }

    /**
     * Returns {@code --web.route-prefix}, which defaults to the external URL's path as in the Pushgateway. A non-empty
     * prefix has a leading slash and no trailing slash.
     */
    private String routePrefix(ExternalUrl externalUrl) {
        String prefix = values.get(Flag.WEB_ROUTE_PREFIX);
        if (prefix.isEmpty()) {
            prefix = externalUrl.path();
        }
        prefix = prefix.replaceFirst("/$", "");
        return prefix.isEmpty() || prefix.startsWith("/") ? prefix : "/" + prefix;
    }

    /** Removes the credentials from a URL, because the URL is exposed in the web UI, in logs and to other members. */
    private static String withoutPassword(String url) {
        return url.replaceFirst("//[^/]*@", "//");
    }

    private ExternalUrl externalUrl() {
        String text = withoutPassword(values.get(Flag.WEB_EXTERNAL_URL));
        return ExternalUrl.parse(text).orElseGet(() -> {
            problems.add(Flag.WEB_EXTERNAL_URL, "expected " + URL_FORMS + ", got '" + text + "'");
            return ExternalUrl.NONE;
        });
    }

    /**
     * Reads {@code --web.telemetry-path}. As in the Pushgateway, the path is appended to the route prefix, so a leading
     * slash is required only if the prefix is empty.
     */
    private String telemetryPath(String routePrefix) {
        String path = values.get(Flag.WEB_TELEMETRY_PATH);
        if (!(routePrefix + path).startsWith("/")) {
            problems.add(Flag.WEB_TELEMETRY_PATH, "expected a path that begins with '/', got '" + path + "'");
        }
        return path.replaceFirst("^/*", "/");
    }

    /**
     * Reads and normalizes {@code --persistence.interval}. The value is only displayed, so its range is not checked.
     */
    private String persistenceInterval() {
        String text = values.get(Flag.PERSISTENCE_INTERVAL);
        Optional<String> shown = Quantities.duration(text.replaceFirst("^[+-]", ""))
                .map(length -> (text.startsWith("-") && !length.isZero() ? "-" : "") + Quantities.text(length));
        return valid(Flag.PERSISTENCE_INTERVAL, "a duration such as 500ms, 15s or 1m30s", shown, text);
    }

    private List<AddressRange> trustedProxies() {
        List<AddressRange> ranges = new ArrayList<>();
        for (String text : values.get(Flag.WEB_TRUSTED_PROXIES).split("[,\\s]+", -1)) {
            Optional<AddressRange> range = AddressRange.parse(text);
            range.ifPresent(ranges::add);
            if (range.isEmpty() && !text.isEmpty()) {
                problems.add(
                        Flag.WEB_TRUSTED_PROXIES,
                        "expected an IP address or a network, such as 10.0.0.5 or 10.1.0.0/16, got '" + text + "'");
            }
        }
        return List.copyOf(ranges);
    }

    private Optional<AllowedOrigins> corsOrigins() {
        String text = values.get(Flag.WEB_CORS_ORIGIN);
        try {
            return text.isEmpty() ? Optional.empty() : Optional.of(AllowedOrigins.parse(text));
        } catch (PatternSyntaxException e) {
            problems.add(
                    Flag.WEB_CORS_ORIGIN,
                    "'" + text + "' is not a valid RE2 regular expression: " + e.getDescription() + "; " + ORIGINS);
            return Optional.empty();
        }
    }

    private Optional<String> prometheusUrl() {
        String text = values.get(Flag.WEB_PROMETHEUS_URL);
        if (!text.isEmpty() && !text.matches("https?://[^/@?#\\s]+(/[^?#\\s]*)?")) {
            problems.add(
                    Flag.WEB_PROMETHEUS_URL,
                    "expected a URL such as 'https://prometheus.example.org', without a password or a query");
        }
        return Optional.of(text.replaceFirst("/$", "")).filter(url -> !url.isEmpty());
    }

    private Path storage() {
        if (values.get(Flag.STORAGE_PATH).isBlank()) {
            problems.add(Flag.STORAGE_PATH, "expected a directory, got nothing; is a variable unset?");
        }
        return path(Flag.STORAGE_PATH);
    }

    private Optional<NodeConfig.Backups> backups() {
        Duration interval = within(
                Duration.ofSeconds(1),
                Duration.ofDays(365),
                Flag.BACKUP_INTERVAL,
                "a duration such as 30m, 6h or 1d, from 1s to 365d",
                Quantities.duration(values.get(Flag.BACKUP_INTERVAL)));
        int keep = (int) number(Flag.BACKUP_KEEP, 1, 10_000);
        return optionalPath(Flag.BACKUP_PATH).map(directory -> new NodeConfig.Backups(directory, interval, keep));
    }

    private NodeConfig.Cluster cluster(Path storage) {
        Optional<NodeConfig.TlsFiles> tls = memberTls();
        Optional<NodeConfig.TlsFiles> adminTls = adminTls();
        if (tls.isEmpty() && adminTls.isPresent()) {
            problems.add(
                    Flag.ADMIN_TLS_CERT_FILE,
                    "the other members use this port, too, so it needs --cluster.tls-cert-file, -key-file and -ca-file");
        }
        return clusterFlags.read(storage, bool(Flag.CLUSTER_AUTO_JOIN), tls, adminTls.or(() -> tls));
    }

    private Optional<NodeConfig.TlsFiles> adminTls() {
        return tlsFiles(Flag.ADMIN_TLS_CERT_FILE, Flag.ADMIN_TLS_KEY_FILE, Flag.ADMIN_TLS_CA_FILE);
    }

    private Optional<NodeConfig.TlsFiles> memberTls() {
        if (!values.isGiven(Flag.CLUSTER_TLS_DIR)) {
            return tlsFiles(Flag.CLUSTER_TLS_CERT_FILE, Flag.CLUSTER_TLS_KEY_FILE, Flag.CLUSTER_TLS_CA_FILE);
        }
        if (values.get(Flag.CLUSTER_TLS_DIR).isBlank()) {
            problems.add(Flag.CLUSTER_TLS_DIR, "expected a directory, got nothing; is a variable unset?");
        }
        PemFiles directory = PemFiles.in(path(Flag.CLUSTER_TLS_DIR));
        return Optional.of(new NodeConfig.TlsFiles(
                optionalPath(Flag.CLUSTER_TLS_CERT_FILE).orElse(directory.certificate()),
                optionalPath(Flag.CLUSTER_TLS_KEY_FILE).orElse(directory.key()),
                optionalPath(Flag.CLUSTER_TLS_CA_FILE).orElse(directory.caCerts())));
    }

    /**
     * Reads the certificate, key and CA flags, which must be set together. Returns empty if none is set. An empty
     * value, for example from an unset shell variable, is an error.
     */
    private Optional<NodeConfig.TlsFiles> tlsFiles(Flag certificate, Flag key, Flag caCerts) {
        List<Flag> flags = List.of(certificate, key, caCerts);
        if (flags.stream().noneMatch(values::isGiven)) {
            return Optional.empty();
        }
        flags.stream()
                .filter(flag -> values.get(flag).isEmpty())
                .forEach(flag -> problems.add(flag, "also required: TLS between nodes needs all three files"));
        return Optional.of(new NodeConfig.TlsFiles(path(certificate), path(key), path(caCerts)));
    }

    private Optional<Path> optionalPath(Flag flag) {
        return Optional.of(path(flag)).filter(path -> !path.toString().isEmpty());
    }

    private Path path(Flag flag) {
        String text = values.get(flag);
        try {
            return Path.of(text);
        } catch (InvalidPathException e) {
            problems.add(flag, "not a path: '" + text + "': " + e.getReason());
            return Path.of(".");
        }
    }

    private boolean bool(Flag flag) {
        String text = values.get(flag).toLowerCase(Locale.ROOT);
        boolean isOn = ON.contains(text);
        return valid(flag, "true or false", isOn || OFF.contains(text) ? Optional.of(isOn) : Optional.empty(), false);
    }

    private Duration duration(Flag flag, Duration min, Duration max) {
        String range = min.toMillis() + "ms to " + max.toSeconds() + "s";
        Optional<Duration> value = Quantities.duration(values.get(flag));
        return within(min, max, flag, "a duration such as 500ms, 15s or 1m30s, from " + range, value);
    }

    private long bytes(Flag flag, long min, long max) {
        String range = ByteCount.text(min) + " to " + ByteCount.text(max);
        Optional<Long> value = Quantities.bytes(values.get(flag));
        return within(min, max, flag, "a size such as 512KiB or 8MiB, from " + range, value);
    }

    private long number(Flag flag, long min, long max) {
        String text = values.get(flag);
        Optional<Long> value = text.matches("\\d{1,18}") ? Optional.of(Long.valueOf(text)) : Optional.empty();
        return within(min, max, flag, "a number from " + min + " to " + max, value);
    }

    private long limit(Flag flag) {
        long number = number(flag, 0, 1_000_000_000_000L);
        return number == 0 ? NodeConfig.Limits.NONE : number;
    }

    private <E extends Enum<E>> E choice(Flag flag, E[] choices) {
        List<String> words = Arrays.stream(choices)
                .map(each -> each.name().toLowerCase(Locale.ROOT))
                .toList();
        int at = words.indexOf(values.get(flag).toLowerCase(Locale.ROOT));
        Optional<E> choice = at < 0 ? Optional.empty() : Optional.of(choices[at]);
        return valid(flag, "one of " + String.join(", ", words), choice, choices[0]);
    }

    private <T extends Comparable<T>> T within(T min, T max, Flag flag, String expected, Optional<T> value) {
        return valid(flag, expected, value.filter(any -> any.compareTo(min) >= 0 && any.compareTo(max) <= 0), min);
    }

    /**
     * Returns the parsed flag value if present. Otherwise records an error that quotes the raw value, and returns the
     * fallback.
     */
    private <T> T valid(Flag flag, String expected, Optional<T> value, T otherwise) {
        if (value.isEmpty()) {
            problems.add(flag, "expected " + expected + ", got '" + values.get(flag) + "'");
        }
        return value.orElse(otherwise);
    }

    private NodeConfig.Push push() {
        int bodyBytesMax = (int) bytes(Flag.PUSH_MAX_BODY_SIZE, 1 << 10, 256L << 20);
        return new NodeConfig.Push(
                !bool(Flag.PUSH_DISABLE_CONSISTENCY_CHECK),
                bool(Flag.PUSH_ENABLE_UTF8_NAMES),
                bool(Flag.PUSH_DROP_TIMESTAMPS),
                bodyBytesMax,
                // Ratis keeps a buffer of this size even while idle. The default relies on compression, but an
                // explicitly configured body size must fit uncompressed.
                values.isGiven(Flag.PUSH_MAX_BODY_SIZE) ? 2 * bodyBytesMax : DEFAULT_COMMAND_BYTES,
                duration(Flag.PUSH_TIMEOUT, Duration.ofMillis(100), Duration.ofMinutes(5)));
    }
}
