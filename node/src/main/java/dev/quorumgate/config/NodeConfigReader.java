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
    private static final Set<String> TRUE_VALUES = Set.of("true", "t", "1", "yes", "on");

    private static final Set<String> FALSE_VALUES = Set.of("false", "f", "0", "no", "off");

    private static final String ORIGIN_SYNTAX_HINT =
            "write origins as in 'https://shop\\.example|https://.*\\.example\\.org', or '.*' for all";

    private static final String URL_SYNTAX_HINT =
            "a URL such as 'https://example.org/pushgateway/' or a path such as '/pushgateway'";

    private final ValidationErrors<Flag> errors = new ValidationErrors<>();
    private final FlagValues values;
    private final ClusterFlags clusterFlags;

    NodeConfigReader(List<String> arguments, Map<String, String> environment, Machine machine) {
        this.values = new FlagValues(arguments, environment, errors);
        this.clusterFlags = new ClusterFlags(values, errors, machine);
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
        if (!reader.errors.isEmpty()) {
            throw new InvalidConfigException(reader.errors);
        }
        return config;
    }

    int readAdminPort() {
        return clusterFlags.adminListenPort();
    }

    Optional<NodeConfig.TlsFiles> readServiceTls() {
        // A systemd service resolves relative paths against the root directory.
        Path root = Path.of("/");
        return readClusterTls()
                .map(files -> new NodeConfig.TlsFiles(
                        root.resolve(files.certificate()),
                        root.resolve(files.key()),
                        root.resolve(readAdminTls().orElse(files).caCerts())));
    }

    LocalService.MemberSettings readServiceMember() {
        Path storage = Path.of("/").resolve(readStoragePath());
        NodeConfig.Cluster cluster = readClusterConfig(storage);
        return new LocalService.MemberSettings(
                storage,
                cluster.self().name(),
                Optional.of(values.get(Flag.CLUSTER_INITIAL_MEMBERS)).filter(list -> !list.isEmpty()),
                !values.get(Flag.CLUSTER_JOIN).isEmpty(),
                values.asArguments().stream()
                        .filter(flag ->
                                flag.matches("--(web\\.config\\.file|cluster\\.insecure|(cluster|admin)\\.tls-).*"))
                        .toList(),
                errors.isEmpty()
                        ? Optional.empty()
                        : Optional.ofNullable(new InvalidConfigException(errors).getMessage()));
    }

    private NodeConfig read(Map<String, String> environment) {
        NodeConfig.Web web = readWebConfig();
        Optional<Path> pushgatewayFile =
                readOptionalPath(Flag.PERSISTENCE_FILE).filter(file -> !DefaultStorage.disablesPersistence(file));
        Path storage = values.isSet(Flag.STORAGE_PATH)
                ? readStoragePath()
                : DefaultStorage.resolve(environment, pushgatewayFile);
        NodeConfig.Cluster cluster = readClusterConfig(storage);
        return new NodeConfig(
                web,
                storage,
                pushgatewayFile,
                readOptionalPath(Flag.RULES_FILE),
                readByteSize(Flag.STORAGE_RESERVE, 16 << 20, 1L << 50),
                readByteSize(Flag.STORAGE_TRASH_SIZE, 0, 1L << 40),
                readBackupConfig(),
                readOptionalPath(Flag.BACKUP_RESTORE_FROM),
                readDuration(Flag.SHUTDOWN_DELAY, Duration.ZERO, Duration.ofMinutes(1)),
                cluster,
                readPushConfig(),
                new NodeConfig.Otlp(
                        Optional.of(values.get(Flag.OTLP_GRPC_LISTEN_ADDRESS))
                                .filter(text -> !text.isEmpty())
                                .map(text -> values.parseAddress(Flag.OTLP_GRPC_LISTEN_ADDRESS, text)),
                        readByteSize(Flag.OTLP_SENDER_MEMORY, 64 << 10, 16L << 30)),
                new NodeConfig.Limits(
                        readLimit(Flag.LIMIT_GROUPS),
                        readLimit(Flag.LIMIT_SERIES),
                        readLimit(Flag.LIMIT_SERIES_PER_PUSH),
                        readLimit(Flag.LIMIT_LABELS),
                        readLimit(Flag.LIMIT_LABEL_NAME_LENGTH),
                        readLimit(Flag.LIMIT_LABEL_VALUE_LENGTH)),
                new NodeConfig.Scrape(
                        readDuration(Flag.SCRAPE_TIMEOUT, Duration.ofSeconds(1), Duration.ofMinutes(5)),
                        readDuration(Flag.SCRAPE_MAX_STALENESS, Duration.ZERO, Duration.ofDays(365))),
                new NodeConfig.Raft(
                        readDuration(Flag.RAFT_ELECTION_TIMEOUT, Duration.ofMillis(100), Duration.ofMinutes(1)),
                        readLong(Flag.RAFT_SNAPSHOT_ENTRIES, 10, 10_000_000),
                        readByteSize(Flag.RAFT_SNAPSHOT_LOG_SIZE, 256 << 10, 64L << 30)),
                new NodeConfig.Log(
                        readEnum(Flag.LOG_LEVEL, NodeConfig.Log.Level.values()),
                        readEnum(Flag.LOG_FORMAT, NodeConfig.Log.Format.values()),
                        readBoolean(Flag.LOG_ACCESS)),
                buildDisplayFlags(web.routePrefix(), storage),
                collectWarnings(EnvironmentCheck.collectWarnings(environment, values), web, cluster));
    }

    /**
     * Builds the flag values for display. The route prefix and persistence interval are normalized as in the
     * Pushgateway.
     */
    private FlagDisplayValues buildDisplayFlags(String routePrefix, Path storage) {
        SortedMap<String, String> displayValues = new TreeMap<>();
        Flag.all().forEach(flag -> displayValues.put(flag.flagName(), String.join(",", values.getAll(flag))));
        displayValues.put(Flag.WEB_ROUTE_PREFIX.flagName(), routePrefix);
        displayValues.put(Flag.STORAGE_PATH.flagName(), storage.toString());
        displayValues.put(Flag.PERSISTENCE_INTERVAL.flagName(), readPersistenceInterval());
        String url = values.get(Flag.WEB_EXTERNAL_URL);
        displayValues.put(Flag.WEB_EXTERNAL_URL.flagName(), stripCredentials(url));
        return new FlagDisplayValues(
                displayValues,
                values.asArguments().stream()
                        .map(flag -> flag.replace(url, stripCredentials(url)))
                        .toList());
    }

    private List<String> collectWarnings(
            List<String> environmentWarnings, NodeConfig.Web web, NodeConfig.Cluster cluster) {
        List<String> warnings = new ArrayList<>(environmentWarnings);
        if (values.isSet(Flag.PERSISTENCE_INTERVAL)) {
            warnings.add(Flag.PERSISTENCE_INTERVAL + " has no effect: every push is on disk before it is acknowledged");
        }
        if (web.externalUrl().isEmpty() && !values.get(Flag.WEB_EXTERNAL_URL).matches("|/(?!/).*")) {
            warnings.add(Flag.WEB_EXTERNAL_URL
                    + " lacks a scheme or a valid host, so links do not use it. The node serves under '"
                    + web.routePrefix() + "/'; expected " + URL_SYNTAX_HINT);
        }
        for (String argument : values.asArguments()) {
            String[] nameAndValue = argument.split("=", 2);
            if (nameAndValue[1].matches("\".*\"|'.*'")) {
                warnings.add(nameAndValue[0] + ": the quotes are part of the value");
            } else if (FlagsLine.hasEmbeddedFlagOrComment(nameAndValue[1])) {
                warnings.add(nameAndValue[0] + ": the value includes what looks like a comment or another flag: '"
                        + stripCredentials(nameAndValue[1]) + "'");
            }
        }
        warnings.addAll(clusterFlags.collectWarnings(cluster));
        if (values.get(Flag.BACKUP_PATH).isEmpty()
                && (values.isSet(Flag.BACKUP_INTERVAL) || values.isSet(Flag.BACKUP_KEEP))) {
            warnings.add("this node takes no backups, because " + Flag.BACKUP_PATH + " is not set");
        }
        if (AllowedOrigins.isSuspiciousPattern(values.get(Flag.WEB_CORS_ORIGIN))) {
            warnings.add(Flag.WEB_CORS_ORIGIN + " is a regular expression for the scheme, host and port of a page, so '"
                    + values.get(Flag.WEB_CORS_ORIGIN) + "' may not match your pages; " + ORIGIN_SYNTAX_HINT);
        }
        return List.copyOf(warnings);
    }

    private NodeConfig.Web readWebConfig() {
        ExternalUrl externalUrl = readExternalUrl();
        String routePrefix = readRoutePrefix(externalUrl);
        return new NodeConfig.Web(
                values.getAll(Flag.WEB_LISTEN_ADDRESS).stream()
                        .map(text -> values.parseAddress(Flag.WEB_LISTEN_ADDRESS, text))
                        .toList(),
                readBoolean(Flag.WEB_SYSTEMD_SOCKET),
                readOptionalPath(Flag.WEB_CONFIG_FILE),
                readBoolean(Flag.WEB_PUBLIC_HEALTH),
                readTrustedProxies(),
                readCorsOrigins(),
                externalUrl.base(),
                readPrometheusUrl(),
                readTelemetryPath(routePrefix),
                routePrefix,
                readBoolean(Flag.WEB_ENABLE_LIFECYCLE),
                readBoolean(Flag.WEB_ENABLE_ADMIN_API));
    }

    /**
     * Returns {@code --web.route-prefix}, which defaults to the external URL's path as in the Pushgateway. A non-empty
     * prefix has a leading slash and no trailing slash.
     */
    private String readRoutePrefix(ExternalUrl externalUrl) {
        String prefix = values.get(Flag.WEB_ROUTE_PREFIX);
        if (prefix.isEmpty()) {
            prefix = externalUrl.path();
        }
        prefix = prefix.replaceFirst("/$", "");
        return prefix.isEmpty() || prefix.startsWith("/") ? prefix : "/" + prefix;
    }

    /** Removes the credentials from a URL, because the URL is exposed in the web UI, in logs and to other members. */
    private static String stripCredentials(String url) {
        return url.replaceFirst("//[^/]*@", "//");
    }

    private ExternalUrl readExternalUrl() {
        String text = stripCredentials(values.get(Flag.WEB_EXTERNAL_URL));
        return ExternalUrl.parse(text).orElseGet(() -> {
            errors.add(Flag.WEB_EXTERNAL_URL, "expected " + URL_SYNTAX_HINT + ", got '" + text + "'");
            return ExternalUrl.NONE;
        });
    }

    /**
     * Reads {@code --web.telemetry-path}. As in the Pushgateway, the path is appended to the route prefix, so a leading
     * slash is required only if the prefix is empty.
     */
    private String readTelemetryPath(String routePrefix) {
        String path = values.get(Flag.WEB_TELEMETRY_PATH);
        if (!(routePrefix + path).startsWith("/")) {
            errors.add(Flag.WEB_TELEMETRY_PATH, "expected a path that begins with '/', got '" + path + "'");
        }
        return path.replaceFirst("^/*", "/");
    }

    /**
     * Reads and normalizes {@code --persistence.interval}. The value is only displayed, so its range is not checked.
     */
    private String readPersistenceInterval() {
        String text = values.get(Flag.PERSISTENCE_INTERVAL);
        Optional<String> normalized = Quantities.parseDuration(text.replaceFirst("^[+-]", ""))
                .map(duration -> (text.startsWith("-") && !duration.isZero() ? "-" : "")
                        + Quantities.formatGoDuration(duration));
        return valueOrRecordError(
                Flag.PERSISTENCE_INTERVAL, "a duration such as 500ms, 15s or 1m30s", normalized, text);
    }

    private List<AddressRange> readTrustedProxies() {
        List<AddressRange> ranges = new ArrayList<>();
        for (String text : values.get(Flag.WEB_TRUSTED_PROXIES).split("[,\\s]+", -1)) {
            Optional<AddressRange> range = AddressRange.parse(text);
            range.ifPresent(ranges::add);
            if (range.isEmpty() && !text.isEmpty()) {
                errors.add(
                        Flag.WEB_TRUSTED_PROXIES,
                        "expected an IP address or a network, such as 10.0.0.5 or 10.1.0.0/16, got '" + text + "'");
            }
        }
        return List.copyOf(ranges);
    }

    private Optional<AllowedOrigins> readCorsOrigins() {
        String text = values.get(Flag.WEB_CORS_ORIGIN);
        try {
            return text.isEmpty() ? Optional.empty() : Optional.of(AllowedOrigins.parse(text));
        } catch (PatternSyntaxException e) {
            errors.add(
                    Flag.WEB_CORS_ORIGIN,
                    "'" + text + "' is not a valid RE2 regular expression: " + e.getDescription() + "; "
                            + ORIGIN_SYNTAX_HINT);
            return Optional.empty();
        }
    }

    private Optional<String> readPrometheusUrl() {
        String text = values.get(Flag.WEB_PROMETHEUS_URL);
        if (!text.isEmpty() && !text.matches("https?://[^/@?#\\s]+(/[^?#\\s]*)?")) {
            errors.add(
                    Flag.WEB_PROMETHEUS_URL,
                    "expected a URL such as 'https://prometheus.example.org', without a password or a query");
        }
        return Optional.of(text.replaceFirst("/$", "")).filter(url -> !url.isEmpty());
    }

    private Path readStoragePath() {
        if (values.get(Flag.STORAGE_PATH).isBlank()) {
            errors.add(Flag.STORAGE_PATH, "expected a directory, got nothing; is a variable unset?");
        }
        return readPath(Flag.STORAGE_PATH);
    }

    private Optional<NodeConfig.Backups> readBackupConfig() {
        Duration interval = validateRange(
                Duration.ofSeconds(1),
                Duration.ofDays(365),
                Flag.BACKUP_INTERVAL,
                "a duration such as 30m, 6h or 1d, from 1s to 365d",
                Quantities.parseDuration(values.get(Flag.BACKUP_INTERVAL)));
        int keepCount = (int) readLong(Flag.BACKUP_KEEP, 1, 10_000);
        return readOptionalPath(Flag.BACKUP_PATH)
                .map(directory -> new NodeConfig.Backups(directory, interval, keepCount));
    }

    private NodeConfig.Cluster readClusterConfig(Path storage) {
        Optional<NodeConfig.TlsFiles> tls = readClusterTls();
        Optional<NodeConfig.TlsFiles> adminTls = readAdminTls();
        if (tls.isEmpty() && adminTls.isPresent()) {
            errors.add(
                    Flag.ADMIN_TLS_CERT_FILE,
                    "the other members use this port, too, so it needs --cluster.tls-cert-file, -key-file and -ca-file");
        }
        return clusterFlags.read(
                storage,
                readBoolean(Flag.CLUSTER_AUTO_JOIN),
                tls,
                adminTls.or(() -> tls),
                readBoolean(Flag.CLUSTER_INSECURE));
    }

    private Optional<NodeConfig.TlsFiles> readAdminTls() {
        return readTlsFiles(Flag.ADMIN_TLS_CERT_FILE, Flag.ADMIN_TLS_KEY_FILE, Flag.ADMIN_TLS_CA_FILE);
    }

    private Optional<NodeConfig.TlsFiles> readClusterTls() {
        if (!values.isSet(Flag.CLUSTER_TLS_DIR)) {
            return readTlsFiles(Flag.CLUSTER_TLS_CERT_FILE, Flag.CLUSTER_TLS_KEY_FILE, Flag.CLUSTER_TLS_CA_FILE);
        }
        if (values.get(Flag.CLUSTER_TLS_DIR).isBlank()) {
            errors.add(Flag.CLUSTER_TLS_DIR, "expected a directory, got nothing; is a variable unset?");
        }
        PemFiles directory = PemFiles.inDirectory(readPath(Flag.CLUSTER_TLS_DIR));
        return Optional.of(new NodeConfig.TlsFiles(
                readOptionalPath(Flag.CLUSTER_TLS_CERT_FILE).orElse(directory.certificate()),
                readOptionalPath(Flag.CLUSTER_TLS_KEY_FILE).orElse(directory.key()),
                readOptionalPath(Flag.CLUSTER_TLS_CA_FILE).orElse(directory.caCerts())));
    }

    /**
     * Reads the certificate, key and CA flags, which must be set together. Returns empty if none is set. An empty
     * value, for example from an unset shell variable, is an error.
     */
    private Optional<NodeConfig.TlsFiles> readTlsFiles(Flag certificate, Flag key, Flag caCerts) {
        List<Flag> flags = List.of(certificate, key, caCerts);
        if (flags.stream().noneMatch(values::isSet)) {
            return Optional.empty();
        }
        flags.stream()
                .filter(flag -> values.get(flag).isEmpty())
                .forEach(flag -> errors.add(flag, "also required: TLS between nodes needs all three files"));
        return Optional.of(new NodeConfig.TlsFiles(readPath(certificate), readPath(key), readPath(caCerts)));
    }

    private Optional<Path> readOptionalPath(Flag flag) {
        return Optional.of(readPath(flag)).filter(path -> !path.toString().isEmpty());
    }

    private Path readPath(Flag flag) {
        String text = values.get(flag);
        try {
            return Path.of(text);
        } catch (InvalidPathException e) {
            errors.add(flag, "not a path: '" + text + "': " + e.getReason());
            return Path.of(".");
        }
    }

    private boolean readBoolean(Flag flag) {
        String text = values.get(flag).toLowerCase(Locale.ROOT);
        boolean isTrue = TRUE_VALUES.contains(text);
        return valueOrRecordError(
                flag,
                "true or false",
                isTrue || FALSE_VALUES.contains(text) ? Optional.of(isTrue) : Optional.empty(),
                false);
    }

    private Duration readDuration(Flag flag, Duration min, Duration max) {
        String range = min.toMillis() + "ms to " + max.toSeconds() + "s";
        Optional<Duration> value = Quantities.parseDuration(values.get(flag));
        return validateRange(min, max, flag, "a duration such as 500ms, 15s or 1m30s, from " + range, value);
    }

    private long readByteSize(Flag flag, long min, long max) {
        String range = ByteCount.format(min) + " to " + ByteCount.format(max);
        Optional<Long> value = Quantities.parseBytes(values.get(flag));
        return validateRange(min, max, flag, "a size such as 512KiB or 8MiB, from " + range, value);
    }

    private long readLong(Flag flag, long min, long max) {
        String text = values.get(flag);
        Optional<Long> value = text.matches("\\d{1,18}") ? Optional.of(Long.valueOf(text)) : Optional.empty();
        return validateRange(min, max, flag, "a number from " + min + " to " + max, value);
    }

    private long readLimit(Flag flag) {
        long number = readLong(flag, 0, 1_000_000_000_000L);
        return number == 0 ? NodeConfig.Limits.NONE : number;
    }

    private <E extends Enum<E>> E readEnum(Flag flag, E[] choices) {
        List<String> names = Arrays.stream(choices)
                .map(each -> each.name().toLowerCase(Locale.ROOT))
                .toList();
        int index = names.indexOf(values.get(flag).toLowerCase(Locale.ROOT));
        Optional<E> choice = index < 0 ? Optional.empty() : Optional.of(choices[index]);
        return valueOrRecordError(flag, "one of " + String.join(", ", names), choice, choices[0]);
    }

    private <T extends Comparable<T>> T validateRange(T min, T max, Flag flag, String expected, Optional<T> value) {
        return valueOrRecordError(
                flag, expected, value.filter(parsed -> parsed.compareTo(min) >= 0 && parsed.compareTo(max) <= 0), min);
    }

    /**
     * Returns the parsed flag value if present. Otherwise records an error that quotes the raw value, and returns the
     * fallback.
     */
    private <T> T valueOrRecordError(Flag flag, String expected, Optional<T> value, T fallback) {
        if (value.isEmpty()) {
            errors.add(flag, "expected " + expected + ", got '" + values.get(flag) + "'");
        }
        return value.orElse(fallback);
    }

    private NodeConfig.Push readPushConfig() {
        int bodyBytesMax = (int) readByteSize(Flag.PUSH_MAX_BODY_SIZE, 1 << 10, 256L << 20);
        return new NodeConfig.Push(
                !readBoolean(Flag.PUSH_DISABLE_CONSISTENCY_CHECK),
                readBoolean(Flag.PUSH_ENABLE_UTF8_NAMES),
                readBoolean(Flag.PUSH_DROP_TIMESTAMPS),
                bodyBytesMax,
                // Ratis keeps a buffer of this size even while idle. The default relies on compression, but an
                // explicitly configured body size must fit uncompressed.
                values.isSet(Flag.PUSH_MAX_BODY_SIZE) ? 2 * bodyBytesMax : DEFAULT_COMMAND_BYTES,
                readDuration(Flag.PUSH_TIMEOUT, Duration.ofMillis(100), Duration.ofMinutes(5)));
    }
}
