package dev.quorumgate.gateway.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.cluster.alarms.HeapUsage;
import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.cluster.model.HeapBudgets;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.cluster.model.RaftStatus;
import dev.quorumgate.cluster.model.ReplicationStatistics;
import dev.quorumgate.cluster.reports.MemberReports;
import dev.quorumgate.http.JobScene;
import dev.quorumgate.http.TestServer;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.proto.admin.NodeReport.Follower;
import dev.quorumgate.state.command.TableQuota;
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
 * Goal: {@code docs/metrics.md} matches the metrics that a node exposes.
 *
 * <p>Method: the page's table is compared with a table generated from a node that has data for every metric. After
 * changing a metric, copy {@code node/target/metrics.md} to {@code docs}.
 */
class MetricsPageTest {
    private static final Path PAGE = Path.of("../docs/metrics.md");
    private static final Path GENERATED = Path.of("target/metrics.md");
    private static final Path SOURCES = Path.of("src/main/java/dev/quorumgate/gateway/telemetry");
    private static final String HEADER = "| Metric | Type | Labels | Description |\n| --- | --- | --- | --- |\n";
    private static final Pattern NAME = Pattern.compile("(?:quorumgate|pushgateway)_\\w+");

    @Test
    void listsEachMetric(@TempDir Path storage) throws IOException {
        String page = Files.readString(PAGE);
        int begin = page.indexOf(HEADER);
        StringBuilder generated = new StringBuilder(page.substring(0, begin)).append(HEADER);
        for (MetricFamily family : families(storage)) {
            generated.append(row(family));
        }
        generated.append(page, page.indexOf("\n\n", begin) + 1, page.length());
        Files.writeString(GENERATED, generated);

        assertThat(page).as("copy node/target/metrics.md to docs/").isEqualTo(generated.toString());
    }

    /** Guards against gaps in the generated table, which would silently omit a metric that has no data. */
    @Test
    void eachMetricInTheCodeHasDataHere(@TempDir Path storage) throws IOException {
        List<String> shown = families(storage).stream().map(MetricFamily::name).toList();
        List<String> named = new ArrayList<>();
        try (Stream<Path> sources = Files.list(SOURCES)) {
            for (Path source : sources.toList()) {
                NAME.matcher(Files.readString(source)).results().forEach(name -> named.add(name.group()));
            }
        }

        assertThat(named).isNotEmpty().allMatch(name -> shown.stream().anyMatch(each -> each.startsWith(name)));
    }

    private static String row(MetricFamily family) throws IOException {
        String labels = dev.quorumgate.proto.client.MetricFamily.parseFrom(family.metrics()).getMetricList().stream()
                .flatMap(metric -> metric.getLabelList().stream())
                .map(label -> "`" + label.getName() + "`")
                .distinct()
                .sorted()
                .collect(Collectors.joining(", "));
        return "| `" + family.name() + "` | " + family.type().word() + " | " + labels + " | "
                + family.metadata().help().orElseThrow() + " |\n";
    }

    private static List<MetricFamily> families(Path storage) throws IOException {
        try (JobScene scene = new JobScene(TestServer.with())) {
            TestServer server = scene.ago("9H").rules("rules: [{match: '{}', expected_every: 1h, max_groups: 9}]");
            assertThat(server.get("/ping/job/late").status()).isEqualTo(200);
            assertThat(scene.ago("1M").get("/ping/job/broken/1").status()).isEqualTo(200);
            NodeMetrics metrics = server.metrics;
            showState(server);
            showMachine(metrics, storage);
            showCluster(metrics);
            metrics.countRequest(200, "push", "put");
            metrics.observePush("put", 1, 1);
            return Stream.concat(metrics.collect().stream(), Stream.of(metrics.staleMark(false), metrics.webInfo("/")))
                    .filter(family -> NAME.matcher(family.name()).matches())
                    .sorted(Comparator.comparing(MetricFamily::name))
                    .toList();
        }
    }

    private static void showState(TestServer server) {
        server.metrics.showStore(server.log::latest);
        server.metrics.showLimits(server.log::latest, new StoreLimits(9, 99));
        server.metrics.showRules(server.log::latest, () -> TableQuota.UNLIMITED);
        server.metrics.showSenders(server.log::latest, () -> 1);
        HeapUsage heap = new HeapUsage(new HeapBudgets(64 << 20), 1 << 20);
        heap.addState(server.log::latest);
        server.metrics.showHeap(heap, () -> 0);
    }

    private static void showMachine(NodeMetrics metrics, Path storage) {
        metrics.showAlarms(
                () -> List.of(new Alarm(Alarm.Kind.NOSPACE, TestServer.NODE, Instant.EPOCH, "full")),
                () -> Optional.of(new NodeReport.Disk(1, 9, 2)));
        metrics.showCertificates(() -> Map.of("nodes", Instant.EPOCH));
        metrics.showLastBackup(new LastBackup(storage, Clock.systemUTC()));
        metrics.showDroppedLogLines(() -> 0);
        metrics.showScheduledBackups(Optional::empty);
    }

    /** Registers the metrics of both a leader and a leaderless node. */
    private static void showCluster(NodeMetrics metrics) {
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
        metrics.showReplication(
                () -> status(RaftStatus.Role.LEADER, Optional.of(TestServer.NODE)), () -> Optional.of(statistics));
        MemberReports reports = new MemberReports(() -> 0);
        reports.failed(NodeId.of("n2"), 0);
        metrics.showContacts(
                NodeId.of(TestServer.NODE), () -> status(RaftStatus.Role.FOLLOWER, Optional.empty()), reports);
    }

    private static Optional<RaftStatus> status(RaftStatus.Role role, Optional<String> leader) {
        return Optional.of(new RaftStatus(role, leader, 1, 7, 7, 7, TestServer.ADDRESSES));
    }
}
