package dev.quorumgate.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.quorumgate.cluster.model.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class NodeConfigReaderTest {
    private static final String MEMBERS = "n1=host1:9191:9292,n2=host2:9191,n3=[fd00::3]:9191";

    @Test
    void usesDefaultsWithoutFlags() throws InvalidConfigException {
        NodeConfig config = readConfig();

        assertThat(config.web().listenAddresses()).containsExactly(new ListenAddress("", 9091));
        assertThat(config.web().telemetryPath()).isEqualTo("/metrics");
        assertThat(config.web().routePrefix()).isEmpty();
        assertThat(config.storage()).isEqualTo(Path.of("./data"));
        assertThat(config.cluster().isStandalone()).isTrue();
        assertThat(config.cluster().self()).isEqualTo(new Member("n1", "127.0.0.1", 9191, 9192));
        assertThat(config.cluster().listenAddress()).isEqualTo(new ListenAddress("127.0.0.1", 9191));
        assertThat(config.cluster().adminListenAddress()).isEqualTo(new ListenAddress("127.0.0.1", 9192));
        assertThat(config.push())
                .isEqualTo(new NodeConfig.Push(true, false, false, 64 << 20, 16 << 20, Duration.ofSeconds(6)));
        assertThat(config.limits()).isEqualTo(NodeConfig.Limits.UNLIMITED);
        assertThat(config.scrape()).isEqualTo(new NodeConfig.Scrape(Duration.ofSeconds(5), Duration.ZERO));
        assertThat(config.raft()).isEqualTo(new NodeConfig.Raft(Duration.ofSeconds(1), 20_000, 64 << 20));
        assertThat(config.log())
                .isEqualTo(new NodeConfig.Log(NodeConfig.Log.Level.INFO, NodeConfig.Log.Format.LOGFMT, false));
    }

    @Test
    void initialMemberRejoinsByAddingJoinFlag() throws InvalidConfigException {
        NodeConfig.Cluster cluster = readConfig(
                        "--cluster.node-id=n2",
                        "--cluster.initial-members=" + MEMBERS,
                        "--cluster.join=host1:9292",
                        "--cluster.insecure")
                .cluster();

        assertThat(cluster.joinAddresses()).containsExactly("host1:9292");
        assertThat(cluster.self()).isEqualTo(new Member("n2", "host2", 9191, 9192));
        assertThat(cluster.listenAddress()).isEqualTo(new ListenAddress("host2", 9191));
        assertThat(cluster.initialMembers().members()).containsExactly(cluster.self());
    }

    @Test
    void schedulesBackupsOnlyIfBackupPathIsSet() throws InvalidConfigException {
        assertThat(readConfig().backups()).isEmpty();
        assertThat(readConfig("--backup.path=b").backups())
                .contains(new NodeConfig.Backups(Path.of("b"), Duration.ofHours(6), 28));
        assertThat(readConfig("--backup.path=b", "--backup.interval=1d", "--backup.keep=3")
                        .backups())
                .contains(new NodeConfig.Backups(Path.of("b"), Duration.ofDays(1), 3));
        assertThat(readConfig("--backup.keep=3").warnings())
                .containsExactly("this node takes no backups, because --backup.path is not set");
        assertThatThrownBy(() -> readConfig("--backup.keep=0"))
                .isInstanceOf(InvalidConfigException.class)
                .hasMessageContaining("--backup.keep: expected");
    }

    @Test
    void mapsFlagsToConfigValues() throws InvalidConfigException {
        NodeConfig config = readConfig(
                "--web.listen-address=:80",
                "--web.listen-address",
                "[::1]:81",
                "--web.prometheus-url=http://prometheus:9090/",
                "--storage.trash-size=0",
                "--web.telemetry-path=/m",
                "--web.route-prefix=pg/",
                "--web.external-url=https://example.org/x/",
                "--storage.path=/var/lib/q",
                "--cluster.node-id=n7",
                "--cluster.insecure",
                "--cluster.listen-address=10.0.0.7:1",
                "--cluster.advertise-address=q7.example:2",
                "--admin.listen-address=10.0.0.7:3",
                "--push.disable-consistency-check",
                "--push.max-body-size=1MiB",
                "--push.timeout=1m30s",
                "--scrape.timeout=2s",
                "--scrape.max-staleness=10m",
                "--raft.election-timeout=300ms",
                "--raft.snapshot-entries=50",
                "--raft.snapshot-log-size=1MB",
                "--log.level=debug",
                "--log.format=json",
                "--log.access",
                "--push.enable-utf8-names",
                "--web.systemd-socket",
                "--web.config.file=web.yml",
                "--web.public-health",
                "--web.trusted-proxies=10.1.0.0/16, ::1",
                "--web.cors.origin=https://shop.example",
                "--push.drop-timestamps",
                "--web.enable-lifecycle",
                "--web.enable-admin-api",
                "--persistence.file=/var/lib/prometheus/pushgateway.data",
                "--persistence.interval=10m",
                "--limit.groups=1",
                "--limit.series=2",
                "--limit.series-per-push=3",
                "--limit.labels=4",
                "--limit.label-name-length=5",
                "--limit.label-value-length=6");

        assertThat(config.web())
                .isEqualTo(new NodeConfig.Web(
                        List.of(new ListenAddress("", 80), new ListenAddress("::1", 81)),
                        true,
                        Optional.of(Path.of("web.yml")),
                        true,
                        List.of(
                                AddressRange.parse("10.1.0.0/16").orElseThrow(),
                                AddressRange.parse("::1/128").orElseThrow()),
                        Optional.of(AllowedOrigins.parse("https://shop.example")),
                        Optional.of("https://example.org/x"),
                        Optional.of("http://prometheus:9090"),
                        "/m",
                        "/pg",
                        true,
                        true));
        assertThat(config.limits()).isEqualTo(new NodeConfig.Limits(1, 2, 3, 4, 5, 6));
        assertThat(config.trashBytes()).isZero();
        assertThat(config.storage()).isEqualTo(Path.of("/var/lib/q"));
        assertThat(config.cluster().self()).isEqualTo(new Member("n7", "q7.example", 2, 3));
        assertThat(config.cluster().listenAddress()).isEqualTo(new ListenAddress("10.0.0.7", 1));
        assertThat(config.push())
                .isEqualTo(new NodeConfig.Push(false, true, true, 1 << 20, 2 << 20, Duration.ofSeconds(90)));
        assertThat(config.scrape()).isEqualTo(new NodeConfig.Scrape(Duration.ofSeconds(2), Duration.ofMinutes(10)));
        assertThat(config.raft()).isEqualTo(new NodeConfig.Raft(Duration.ofMillis(300), 50, 1_000_000));
        assertThat(config.log())
                .isEqualTo(new NodeConfig.Log(NodeConfig.Log.Level.DEBUG, NodeConfig.Log.Format.JSON, true));
    }

    @Test
    void unsetFlagsFallBackToEnvironmentVariables() throws InvalidConfigException {
        Map<String, String> environment = Map.of(
                "QUORUMGATE_WEB_LISTEN_ADDRESS", ":1,:2",
                "QUORUMGATE_PUSH_DISABLE_CONSISTENCY_CHECK", "true",
                "QUORUMGATE_STORAGE_PATH", "/from/environment",
                "QUORUMGATE_PUSH_TIMEOUT", "");

        NodeConfig config = NodeConfigReader.read(List.of("--storage.path=/from/flag"), environment);

        assertThat(config.web().listenAddresses()).containsExactly(new ListenAddress("", 1), new ListenAddress("", 2));
        assertThat(config.push().checksConsistency()).isFalse();
        assertThat(config.storage()).isEqualTo(Path.of("/from/flag"));
        assertThat(config.push().timeout()).isEqualTo(Duration.ofSeconds(6));
    }

    @Test
    void listensOnTheAddressInTheMemberList() throws InvalidConfigException {
        NodeConfig.Cluster cluster = readConfig(
                        "--cluster.insecure", "--cluster.node-id=n3", "--cluster.initial-members=" + MEMBERS)
                .cluster();

        assertThat(cluster.isStandalone()).isFalse();
        assertThat(cluster.self()).isEqualTo(new Member("n3", "fd00::3", 9191, 9192));
        assertThat(cluster.initialMembers().members()).hasSize(3);
        assertThat(cluster.initialMembers().toCanonicalString())
                .isEqualTo("n1=host1:9191:9292,n2=host2:9191:9192,n3=[fd00::3]:9191:9192");
        assertThat(cluster.listenAddress()).isEqualTo(new ListenAddress("fd00::3", 9191));
        assertThat(cluster.adminListenAddress()).isEqualTo(new ListenAddress("fd00::3", 9192));
    }

    @Test
    void ignoresTheOrderOfTheMemberList() throws InvalidConfigException {
        NodeConfig.Cluster first = readConfig("--cluster.insecure", "--cluster.initial-members=n1=a:1:2,n2=b:1:2")
                .cluster();
        NodeConfig.Cluster reordered = readConfig(
                        "--cluster.insecure", "--cluster.node-id=n2", "--cluster.initial-members=n2=b:1, n1=a:1")
                .cluster();

        assertThat(first.initialMembers().toCanonicalString())
                .isEqualTo(reordered.initialMembers().toCanonicalString());
    }

    @Test
    void adminPortUsesClusterTlsFilesByDefault() throws InvalidConfigException {
        String[] cluster = {"--cluster.tls-cert-file=c", "--cluster.tls-key-file=k", "--cluster.tls-ca-file=a"};
        NodeConfig.TlsFiles files = new NodeConfig.TlsFiles(Path.of("c"), Path.of("k"), Path.of("a"));

        NodeConfig.Cluster shared = readConfig(cluster).cluster();
        NodeConfig.Cluster separate = readConfig(Stream.concat(
                                Stream.of(cluster),
                                Stream.of("--admin.tls-cert-file=x", "--admin.tls-key-file=y", "--admin.tls-ca-file=z"))
                        .toArray(String[]::new))
                .cluster();

        assertThat(shared.tls()).contains(files);
        assertThat(shared.adminTls()).contains(files);
        assertThat(separate.tls()).contains(files);
        assertThat(separate.adminTls()).contains(new NodeConfig.TlsFiles(Path.of("x"), Path.of("y"), Path.of("z")));
        assertThat(readConfig().cluster().tls()).isEmpty();
    }

    /**
     * Empty TLS flags can result from unset variables. An operator who passes these flags does not intend to disable
     * TLS.
     */
    @Test
    void rejectsEmptyTlsFileNames() {
        assertThatThrownBy(() ->
                        readConfig("--cluster.tls-cert-file=", "--cluster.tls-key-file=", "--cluster.tls-ca-file="))
                .hasMessageContaining("--cluster.tls-cert-file: also required");
    }

    static Stream<Arguments> invalidFlagCases() {
        return Stream.of(
                arguments(
                        "--cluster.tls-cert-file=c --cluster.tls-ca-file=a",
                        "--cluster.tls-key-file: also required: TLS between nodes needs all three files"),
                arguments(
                        "--admin.tls-cert-file=c --admin.tls-key-file=k --admin.tls-ca-file=a",
                        "--admin.tls-cert-file: the other members use this port, too, so it needs"
                                + " --cluster.tls-cert-file, -key-file and -ca-file"),
                arguments("--storage.pth=x", "--storage.pth: unknown flag; did you mean --storage.path?"),
                arguments("--storage.pth x", "--storage.pth: unknown flag; did you mean --storage.path?"),
                arguments(
                        "--limit.groups=many", "--limit.groups: expected a number from 0 to 1000000000000, got 'many'"),
                arguments("--storage.path=", "--storage.path: expected a directory, got nothing; is a variable unset?"),
                arguments("--log.acess", "--log.acess: unknown flag; did you mean --log.access?"),
                arguments("--no-log.level", "--no-log.level: unknown flag; did you mean --log.level?"),
                arguments("--no-log.access=true", "--no-log.access: takes no value; write --log.access=true or =false"),
                arguments("serve", "unexpected argument 'serve'; flags begin with --"),
                arguments("--storage.path", "--storage.path: needs a value"),
                arguments("--log.level=info --log.level=warn", "--log.level: given more than once"),
                arguments("--log.level=loud", "--log.level: expected one of debug, info, warn, error, got 'loud'"),
                arguments("--log.format=xml", "--log.format: expected one of logfmt, json, got 'xml'"),
                arguments(
                        "--push.timeout=15",
                        "--push.timeout: expected a duration such as 500ms, 15s or 1m30s, from 100ms to 300s, got '15'"),
                arguments(
                        "--push.timeout=1h",
                        "--push.timeout: expected a duration such as 500ms, 15s or 1m30s, from 100ms to 300s, got '1h'"),
                arguments(
                        "--push.max-body-size=8MegaByte",
                        "--push.max-body-size: expected a size such as 512KiB or 8MiB, from 1 KiB to 256 MiB, got"
                                + " '8MegaByte'"),
                arguments(
                        "--raft.snapshot-log-size=17179869185GiB", // overflows a long, wrapping to 1 GiB
                        "--raft.snapshot-log-size: expected a size such as 512KiB or 8MiB, from 256 KiB to 64 GiB,"
                                + " got '17179869185GiB'"),
                arguments(
                        "--raft.snapshot-entries=1",
                        "--raft.snapshot-entries: expected a number from 10 to 10000000, got '1'"),
                arguments(
                        "--web.listen-address=9091",
                        "--web.listen-address: expected host:port, :port or [ipv6]:port, with a port up to 65535, got '9091'"),
                arguments(
                        "--web.listen-address=:99999",
                        "--web.listen-address: expected host:port, :port or [ipv6]:port, with a port up to 65535, got ':99999'"),
                arguments(
                        "--cluster.listen-address=127.0.0.1:0",
                        "--cluster.listen-address: expected a port from 1 to 65535, got 0"),
                arguments(
                        "--cluster.listen-address=:9192",
                        "--admin.listen-address: needs a port of its own; 9192 is used by --cluster.listen-address"),
                arguments(
                        "--web.telemetry-path=metrics",
                        "--web.telemetry-path: expected a path that begins with '/', got 'metrics'"),
                arguments(
                        "--web.external-url=10.0.0.1:9091",
                        "--web.external-url: expected a URL such as 'https://example.org/pushgateway/' or a path"
                                + " such as '/pushgateway', got '10.0.0.1:9091'"),
                arguments(
                        "--push.disable-consistency-check=maybe",
                        "--push.disable-consistency-check: expected true or false, got 'maybe'"),
                arguments(
                        "--cluster.node-id=a/b",
                        "--cluster.node-id: expected up to 63 letters, digits, '.', '_' and '-', starting with a letter"
                                + " or digit, got 'a/b'"),
                arguments(
                        "--cluster.node-id=127.0.0.1:9191", // the address of this node
                        "--cluster.node-id: expected up to 63 letters, digits, '.', '_' and '-', starting with a letter"
                                + " or digit, got '127.0.0.1:9191'"),
                arguments(
                        "--cluster.initial-members=n1=:9093",
                        "--cluster.initial-members: expected comma-separated [NAME=]HOST[:RAFTPORT[:ADMINPORT]], got"
                                + " 'n1=:9093'"),
                arguments(
                        "--cluster.initial-members=n1=a:1,n1=b:1",
                        "--cluster.initial-members: member 'n1' is listed twice in 'n1=a:1,n1=b:1'"),
                arguments(
                        "--cluster.initial-members=n1=a:1,n2=a:2",
                        "--cluster.initial-members: member 'n2' shares an address with another one in 'n1=a:1,n2=a:2'"),
                arguments(
                        "--cluster.node-id=n4 --cluster.initial-members=" + MEMBERS,
                        "--cluster.node-id: 'n4' is not in --cluster.initial-members; expected one of n1, n2, n3"),
                arguments(
                        "--cluster.advertise-address=x:1 --cluster.initial-members=" + MEMBERS,
                        "--cluster.advertise-address: 'x:1' differs from the --cluster.initial-members entry for 'n1':"
                                + " 'host1:9191'"));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("invalidFlagCases")
    void rejectsInvalidFlagWithSpecificMessage(String arguments, String problem) {
        assertThatThrownBy(() -> readConfig(arguments.split(" ", -1)))
                .isInstanceOf(InvalidConfigException.class)
                .hasMessage(problem);
    }

    @Test
    void reportsAllErrorsTogether() {
        assertThatThrownBy(() -> readConfig("--nonsense", "--log.level=loud", "--push.timeout=x"))
                .isInstanceOf(InvalidConfigException.class)
                .message()
                .hasLineCount(3);
    }

    @ParameterizedTest(name = "external URL {0}, prefix {1}: {2}")
    @CsvSource(
            delimiter = '|',
            value = {
                "'' | '' | ''",
                "http://x/pg/ | '' | /pg",
                "http://x/pg | / | ''",
                "'' | pg/ | /pg",
                "http://x | /a/b | /a/b",
            })
    void derivesRoutePrefixLikePushgateway(String externalUrl, String prefix, String expected)
            throws InvalidConfigException {
        NodeConfig config = readConfig("--web.external-url=" + externalUrl, "--web.route-prefix=" + prefix);

        assertThat(config.web().routePrefix()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "https://example.org/pg/, https://example.org/pg, /pg, 0",
        "HTTP://[fe80::1%eth0]:80/a+b, HTTP://[fe80::1%eth0]:80/a+b, /a+b, 0",
        "http://u:p@my_gateway:9091/pg, http://my_gateway:9091/pg, /pg, 0",
        "http://x/a b%21?c=d#e, http://x/a%20b%21, /a b!, 0",
        "/pg, , /pg, 0",
        "//x/pg, , /pg, 1",
        "http://:9091/pg, , /pg, 1",
        "http://$(HOST)/pg, , /pg, 1",
        "example.org/pg, , /example.org/pg, 1",
        "example.org:9091/pg, , '', 1"
    })
    void usesExternalUrlForLinksOnlyIfAbsolute(String url, String link, String prefix, int warnings)
            throws InvalidConfigException {
        NodeConfig config = readConfig("--web.external-url=" + url);

        assertThat(config.web().externalUrl()).isEqualTo(Optional.ofNullable(link));
        assertThat(config.web().routePrefix()).isEqualTo(prefix);
        assertThat(config.warnings()).hasSize(warnings).allMatch(text -> text.contains("under '" + prefix + "/'"));
    }

    @Test
    void servesTheTelemetryPathAsGivenAndNormalized() throws InvalidConfigException {
        assertThat(readConfig("--web.telemetry-path=/m/").web().scrapePaths()).containsExactly("/m/", "/m");
    }

    @Test
    void devNullMeansNoPersistenceFile() throws InvalidConfigException {
        assertThat(readConfig("--persistence.file=/dev/null").storage())
                .isEqualTo(readConfig().storage());
    }

    @Test
    void ignoresEmptyArguments() throws InvalidConfigException {
        assertThat(readConfig("", "--log.level=warn", "").log().level()).isEqualTo(NodeConfig.Log.Level.WARN);
    }

    @Test
    void advertisedAdminPortMayDifferFromListenPort() throws InvalidConfigException {
        NodeConfig.Cluster cluster = readConfig(
                        "--cluster.insecure",
                        "--cluster.advertise-address=h1:9191",
                        "--admin.listen-address=0.0.0.0:9192",
                        "--admin.advertise-address=h1:19192")
                .cluster();

        assertThat(cluster.self().adminAddress()).isEqualTo("h1:19192");
        assertThat(cluster.adminListenAddress()).hasToString("0.0.0.0:9192");
    }

    @Test
    void rejectsDifferentAdvertisedHostsForRaftAndAdmin() {
        assertThatThrownBy(() -> readConfig("--cluster.advertise-address=h1:9191", "--admin.advertise-address=h2:9192"))
                .isInstanceOf(InvalidConfigException.class)
                .hasMessage("--admin.advertise-address: expected the host of --cluster.advertise-address, 'h1', got"
                        + " 'h2:9192'");
    }

    @Test
    void describesEachFlagInTheHelp() {
        for (Flag flag : Flag.all()) {
            assertThat(FlagHelp.render()).contains(flag.flagName()).contains(flag.environmentVariable());
        }
    }

    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource(
            delimiter = '|',
            value = {
                "--log.access | true",
                "--no-log.access | false",
                "--log.access=true | true",
                "--log.access=false | false",
                "--log.access -- | true",
            })
    void acceptsAllBooleanFlagForms(String arguments, boolean access) throws InvalidConfigException {
        assertThat(readConfig(arguments.split(" ", -1)).log().accessLogEnabled())
                .isEqualTo(access);
    }

    @Test
    void readsArgumentsFromFiles(@TempDir Path directory) throws Exception {
        Path inner = Files.writeString(directory.resolve("inner"), "--log.level=warn\n");
        Path outer = Files.writeString(
                directory.resolve("outer"), "# a comment\n--storage.path\n/with a blank\n\n@" + inner);

        NodeConfig config = readConfig("@" + outer, "--log.format=json");

        assertThat(config.storage()).isEqualTo(Path.of("/with a blank"));
        assertThat(config.log())
                .isEqualTo(new NodeConfig.Log(NodeConfig.Log.Level.WARN, NodeConfig.Log.Format.JSON, false));
    }

    @Test
    void rejectsMissingOrRecursiveFlagsFile(@TempDir Path directory) throws IOException {
        Path selfIncluding = directory.resolve("endless");
        Files.writeString(selfIncluding, "@" + selfIncluding);

        assertThatThrownBy(() -> readConfig("@" + selfIncluding, "@/nowhere"))
                .hasMessageContaining("@" + selfIncluding + ": more than 100 flags files; does a file include itself?");
        assertThatThrownBy(() -> readConfig("@/nowhere")).hasMessage("@/nowhere: the flags file does not exist");
    }

    @Test
    void exposesPushgatewayCompatibleFlagValues() throws InvalidConfigException {
        Map<String, String> defaults = readConfig().displayFlags().pushgatewayFlags();
        Map<String, String> given = readConfig(
                        "--web.listen-address=:1",
                        "--web.listen-address=[::1]:2",
                        "--web.external-url=http://x/pg/",
                        "--persistence.interval=90s",
                        "--web.enable-lifecycle",
                        "--storage.path=/s")
                .displayFlags()
                .pushgatewayFlags();

        assertThat(defaults)
                .containsExactly(
                        entry("log.format", "logfmt"),
                        entry("log.level", "info"),
                        entry("persistence.file", ""),
                        entry("persistence.interval", "5m0s"),
                        entry("push.disable-consistency-check", "false"),
                        entry("push.enable-utf8-names", "false"),
                        entry("web.config.file", ""),
                        entry("web.enable-admin-api", "false"),
                        entry("web.enable-lifecycle", "false"),
                        entry("web.external-url", ""),
                        entry("web.listen-address", ":9091"),
                        entry("web.route-prefix", ""),
                        entry("web.systemd-socket", "false"),
                        entry("web.telemetry-path", "/metrics"));
        assertThat(given)
                .hasSameSizeAs(defaults)
                .containsEntry("web.listen-address", ":1,[::1]:2")
                .containsEntry("web.external-url", "http://x/pg/")
                .containsEntry("web.route-prefix", "/pg")
                .containsEntry("persistence.interval", "1m30s")
                .containsEntry("web.enable-lifecycle", "true");
    }

    @Test
    void fullFlagListIncludesExplicitAndDefaultValues() throws InvalidConfigException {
        assertThat(readConfig("--limit.groups=5", "--storage.path=/s")
                        .displayFlags()
                        .valuesByName())
                .containsEntry("limit.groups", "5")
                .containsEntry("storage.path", "/s")
                .containsEntry("push.timeout", "6s")
                .containsEntry("web.telemetry-path", "/metrics");
    }

    @Test
    void warnsThatThePersistenceIntervalHasNoEffect() throws InvalidConfigException {
        assertThat(readConfig("--persistence.file=/var/lib/p").warnings()).isEmpty();
        assertThat(readConfig("--persistence.interval=1h").warnings())
                .singleElement()
                .asString()
                .startsWith("--persistence.interval has no effect");
    }

    @Test
    void defaultStoragePathIsNextToPersistenceFile(@TempDir Path temp) throws Exception {
        Path defaultPath = temp.resolve("data");
        Path siblingPath = temp.resolve("pg.data.quorumgate");
        Map<String, String> environment = Map.of("QUORUMGATE_DEFAULT_STORAGE_PATH", defaultPath.toString());
        String flag = "--persistence.file=" + temp.resolve("pg.data");

        assertThat(NodeConfigReader.read(List.of("--persistence.file="), environment)
                        .storage())
                .isEqualTo(defaultPath);
        assertThat(NodeConfigReader.read(List.of(flag), environment).storage()).isEqualTo(siblingPath);
        assertThat(NodeConfigReader.read(List.of(flag), environment).warnings()).isEmpty();
        assertThat(NodeConfigReader.read(List.of(flag, "--storage.path=/s"), environment)
                        .storage())
                .isEqualTo(Path.of("/s"));
        assertThat(NodeConfigReader.read(List.of("--persistence.file=" + temp), environment)
                        .storage())
                .isEqualTo(temp.resolve("quorumgate"));

        Files.createFile(Files.createDirectory(defaultPath).resolve("identity"));
        assertThat(NodeConfigReader.read(List.of(flag), environment).storage())
                .as("a folder of an earlier release")
                .isEqualTo(defaultPath);
        Files.createFile(Files.createDirectory(siblingPath).resolve("identity"));
        assertThat(NodeConfigReader.read(List.of(flag), environment).storage()).isEqualTo(siblingPath);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            --metric.timetolive=120s        | match: '{}', expire_after: 120s, keep_push_time: 0s
            --metric.timetolive 1h30m       | expire_after: 1h30m,
            --metric.timetolive=$(x)        | expire_after: TIME,
            --metric.timetolive=0s          | remove the flag
            --web.local-assets=/usr/share   | remove the flag
            --web.trusted-proxies=lb.example | got 'lb.example'
            --web.trusted-proxies=10.0.0.0/33 | got '10.0.0.0/33'
            --web.trusted-proxies=10.0.0.256 | got '10.0.0.256'
            --web.cors.origin=*             | or '.*' for all
            --web.cors.origin=https://(a    | --web.cors.origin: 'https://(a' is not a valid RE2 regular expression: missing closing )
            --web.cors.origin=(?!a).*       | is not a valid RE2 regular expression
            """)
    void suggestsFixForUnsupportedOrInvalidFlag(String arguments, String advice) {
        assertThatThrownBy(() -> readConfig(arguments.split(" "))).hasMessageContaining(advice);
    }

    @Test
    void warnsAboutUnknownEnvironmentVariables() throws InvalidConfigException {
        Map<String, String> environment = Map.of(
                "QUORUMGATE_WEB_LISTEN_ADRESS", ":1",
                "QUORUMGATE_JAVA_OPTS", "-Xmx1g",
                "QUORUMGATE_ENDPOINTS", "a:1",
                "QUORUMGATE_TIMEOUT", "10s",
                "QUORUMGATE_TLS_DIR", "tls/alice",
                "QUORUMGATE_LOG_LEVEL", "warn",
                "QUORUMGATE_PORT", "tcp://10.0.0.1:9091",
                "QUORUMGATE_PORT_9091_TCP_ADDR", "10.0.0.1",
                "QUORUMGATE_NODES_SERVICE_PORT_HTTP", "9091",
                "PATH", "/bin");

        assertThat(NodeConfigReader.read(List.of(), environment).warnings())
                .containsExactly("environment variable QUORUMGATE_WEB_LISTEN_ADRESS has no effect; did you mean"
                        + " QUORUMGATE_WEB_LISTEN_ADDRESS?");
    }

    @ParameterizedTest
    @ValueSource(strings = {"true", "True", "TRUE", "1", "t", "yes", "on", "true\r"})
    void acceptsCommonSpellingsOfTrue(String text) throws InvalidConfigException {
        Map<String, String> environment =
                Map.of("QUORUMGATE_WEB_ENABLE_ADMIN_API", text, "QUORUMGATE_LOG_LEVEL", "WARN");

        NodeConfig config = NodeConfigReader.read(List.of(), environment);

        assertThat(config.web().adminApiEnabled()).isTrue();
        assertThat(config.log().level()).isEqualTo(NodeConfig.Log.Level.WARN);
    }

    private static NodeConfig readConfig(String... arguments) throws InvalidConfigException {
        return NodeConfigReader.read(Arrays.asList(arguments), Map.of());
    }

    @Test
    void stripsPasswordFromExternalUrl() throws InvalidConfigException {
        assertThat(readConfig("--web.external-url=https://ops:hunter2@example.org/pg")
                        .toString())
                .contains("https://example.org/pg")
                .doesNotContain("hunter2");
    }

    @Test
    void reportsLiteralQuotesMisspelledVariableAndMissingEquals() throws Exception {
        assertThat(NodeConfigReader.read(List.of("--backup.path=\"/backups\""), Map.of("QUORUMGATE_JAVA_OPT", "-Xmx1g"))
                        .warnings())
                .containsExactly(
                        "environment variable QUORUMGATE_JAVA_OPT has no effect; did you mean QUORUMGATE_JAVA_OPTS?",
                        "--backup.path: the quotes are part of the value");
        assertThatThrownBy(() -> NodeConfigReader.read(List.of("--push.timeout 5s"), Map.of()))
                .hasMessageContaining("write a flag as --name=value");
    }
}
