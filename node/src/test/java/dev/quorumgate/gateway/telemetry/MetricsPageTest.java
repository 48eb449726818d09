package dev.quorumgate.gateway.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.cluster.alarms.HeapUsage;
import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.cluster.model.ClusterView;
import dev.quorumgate.cluster.model.HeapBudgets;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.cluster.model.RaftStatus;
import dev.quorumgate.cluster.model.ReplicationStatistics;
import dev.quorumgate.cluster.model.SampleReport;
import dev.quorumgate.cluster.reports.MemberReports;
import dev.quorumgate.http.JobFixture;
import dev.quorumgate.http.TestServer;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.proto.admin.NodeReport.Follower;
import dev.quorumgate.state.command.TableQuota;
import dev.quorumgate.state.rules.Grant;
import dev.quorumgate.state.rules.StoreLimits;
import dev.quorumgate.storage.directory.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Goal: {@code docs/reference/metrics.md} matches the metrics that a node exposes.
 *
 * <p>Method: the page's table is compared with a table generated from a node that has data for every metric. After
 * changing a metric, copy {@code node/target/metrics.md} to {@code docs/reference}.
 */
class MetricsPageTest {
    private static final Path PAGE = Path.of("../docs/reference/metrics.md");
    private static final Path GENERATED = Path.of("target/metrics.md");
    private static final Path SOURCES = Path.of("src/main/java/dev/quorumgate/gateway/telemetry");
    private static final String HEADER = "| Metric | Type | Labels | Description |\n| --- | --- | --- | --- |\n";
    private static final Pattern NAME = Pattern.compile("(?:quorumgate|pushgateway)_\\w+");

    @Test
    void documentsEveryMetric(@TempDir Path storage) throws IOException {
        String page = Files.readString(PAGE);
        int tableStart = page.indexOf(HEADER);
        StringBuilder generated = new StringBuilder(page.substring(0, tableStart)).append(HEADER);
        for (MetricFamily family : collectFamilies(storage)) {
            generated.append(formatRow(family));
        }
        generated.append(page, page.indexOf("\n\n", tableStart) + 1, page.length());
        Files.writeString(GENERATED, generated);

        assertThat(page).as("copy node/target/metrics.md to docs/reference/").isEqualTo(generated.toString());
    }

    /** Guards against gaps in the generated table, which would silently omit a metric that has no data. */
    @Test
    void fixtureExposesEveryMetricInSourceCode(@TempDir Path storage) throws IOException {
        List<String> exposedNames =
                collectFamilies(storage).stream().map(MetricFamily::name).toList();
        List<String> declaredNames = new ArrayList<>();
        try (Stream<Path> sources = Files.list(SOURCES)) {
            for (Path source : sources.toList()) {
                NAME.matcher(Files.readString(source)).results().forEach(name -> declaredNames.add(name.group()));
            }
        }

        assertThat(declaredNames)
                .isNotEmpty()
                .allMatch(name -> exposedNames.stream().anyMatch(each -> each.startsWith(name)));
    }

    private static String formatRow(MetricFamily family) throws IOException {
        String labels = dev.quorumgate.proto.client.MetricFamily.parseFrom(family.metrics()).getMetricList().stream()
                .flatMap(metric -> metric.getLabelList().stream())
                .map(label -> "`" + label.getName() + "`")
                .distinct()
                .sorted()
                .collect(Collectors.joining(", "));
        return "| `" + family.name() + "` | " + family.type().lowerCaseName() + " | " + labels + " | "
                + family.metadata().help().orElseThrow() + " |\n";
    }

    private static List<MetricFamily> collectFamilies(Path storage) throws IOException {
        try (JobFixture scene = new JobFixture(TestServer.builder())) {
            TestServer server =
                    scene.backdate("9H").applyRules("rules: [{match: '{}', expected_every: 1h, max_groups: 9}]");
            assertThat(server.get("/ping/job/late").status()).isEqualTo(200);
            assertThat(scene.backdate("1M").get("/ping/job/broken/1").status()).isEqualTo(200);
            NodeMetrics metrics = server.metrics;
            registerStateMetrics(server);
            registerHostMetrics(metrics, storage);
            registerClusterMetrics(metrics);
            metrics.recordRequest(200, "push", "put");
            metrics.observePush("put", 1, 1);
            metrics.outdatedLogins().recordPush(Grant.ANONYMOUS, GroupingKey.ofJob("a"));
            metrics.outdatedLogins().recordRequest("a");
            return Stream.concat(
                            metrics.collect().stream(),
                            Stream.of(metrics.buildStalenessGauge(false), metrics.buildWebInfoGauge("/")))
                    .filter(family -> NAME.matcher(family.name()).matches())
                    .sorted(Comparator.comparing(MetricFamily::name))
                    .toList();
        }
    }

    private static void registerStateMetrics(TestServer server) {
        server.metrics.registerStoreMetrics(server.log::latestView);
        server.metrics.registerLimitMetrics(server.log::latestView, new StoreLimits(9, 99));
        server.metrics.registerRuleMetrics(server.log::latestView, () -> TableQuota.UNLIMITED);
        server.metrics.registerSenderMetrics(server.log::latestView, () -> 1);
        HeapUsage heap = new HeapUsage(new HeapBudgets(64 << 20), 1 << 20);
        heap.registerState(server.log::latestView);
        server.metrics.registerHeapMetrics(heap, () -> 0);
    }

    private static void registerHostMetrics(NodeMetrics metrics, Path storage) {
        metrics.registerAlarmMetrics(
                () -> List.of(new Alarm(Alarm.Kind.NOSPACE, TestServer.NODE, Instant.EPOCH, "full")),
                () -> Optional.of(new NodeReport.Disk(1, 9, 2)));
        metrics.registerCertificateExpiry(() -> Map.of("nodes", Instant.EPOCH));
        metrics.registerLastBackupTime(new LastBackup(storage, Clock.systemUTC()));
        metrics.registerDroppedLogLines(() -> 0);
        metrics.registerBackupStatus(Optional::empty);
    }

    /** Registers the metrics of both a leader and a leaderless node. */
    private static void registerClusterMetrics(NodeMetrics metrics) {
        ReplicationStatistics statistics = new ReplicationStatistics(
                1,
                List.of(Follower.newBuilder().setPeerId("n2").build()),
                0,
                Duration.ZERO,
                Duration.ZERO,
                0,
                Duration.ZERO,
                Duration.ZERO,
                OptionalLong.of(1),
                0);
        metrics.registerReplicationMetrics(
                () -> raftStatus(RaftStatus.Role.LEADER, Optional.of(TestServer.NODE)), () -> Optional.of(statistics));
        metrics.registerMemberHealthMetrics(() -> Optional.of(ClusterView.of(
                SampleReport.MEMBERS,
                Stream.of(
                        SampleReport.of("n1").withUnreachablePeer("n2").build(),
                        SampleReport.of("n2").build()))));
        MemberReports reports = new MemberReports(() -> 0);
        reports.recordFailedRequest(NodeId.of("n2"), 0);
        metrics.registerLeaderlessMetrics(
                NodeId.of(TestServer.NODE), () -> raftStatus(RaftStatus.Role.FOLLOWER, Optional.empty()), reports);
    }

    private static Optional<RaftStatus> raftStatus(RaftStatus.Role role, Optional<String> leader) {
        return Optional.of(new RaftStatus(role, leader, 1, 7, 7, 7, TestServer.RAFT_CONFIGURATION));
    }
}
