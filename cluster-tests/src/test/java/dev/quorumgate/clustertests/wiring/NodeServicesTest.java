package dev.quorumgate.clustertests.wiring;

import static dev.quorumgate.clustertests.wiring.Nodes.push;
import static dev.quorumgate.clustertests.wiring.Nodes.requireOk;
import static dev.quorumgate.clustertests.wiring.Nodes.scrape;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.FreePorts;
import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Build;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Exposition;
import dev.quorumgate.clustertests.harness.Program;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.common.grpc.RpcChannels;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.opentelemetry.proto.collector.metrics.v1.ExportMetricsServiceRequest;
import io.opentelemetry.proto.collector.metrics.v1.MetricsServiceGrpc;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Goal: a node starts its optional servers, its metrics and its JVM tuning.
 *
 * <p>Method: all tests share one node that has these features enabled.
 */
@ClusterTest
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class NodeServicesTest {
    private static final Pattern DOCUMENTED_METRIC =
            Pattern.compile("(?m)^\\| `((?:quorumgate|pushgateway)_\\w+)` \\|");

    /** The metrics that need a certificate, other members, an alarm or a missed run. */
    private static final String CONDITIONAL_METRICS =
            "quorumgate_(anonymous_.*|old_password_.*|certificate_.*|raft_follower_.*|raft_leaderless_.*|raft_link_broken|alarm|job_overdue_seconds)";

    private final String otlpAddress = "127.0.0.1:" + FreePorts.allocate();
    private ClusterNode node;
    private Path loadedClasses;

    @BeforeAll
    void startNode(TestRun run) throws Exception {
        loadedClasses = run.directory("jvm").resolve("classes");
        node = run.cluster()
                .program(Program.withOptions(
                        "-XX:-UseSerialGC",
                        "-XX:+UseG1GC",
                        "-Dquorumgate.warmUp=true",
                        "-Xlog:class+load:file=" + loadedClasses))
                .flags(
                        "--otlp.grpc-listen-address=" + otlpAddress,
                        "--backup.path=" + run.directory("backups"),
                        "--limit.groups=100")
                .startSingle("n1");
    }

    @Test
    void storesOtlpExportSentOverGrpc() throws Exception {
        ExportMetricsServiceRequest.Builder export = ExportMetricsServiceRequest.newBuilder();
        export.addResourceMetricsBuilder()
                .addScopeMetricsBuilder()
                .addMetricsBuilder()
                .setName("queue_size")
                .getGaugeBuilder()
                .addDataPointsBuilder()
                .setTimeUnixNano(TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis()))
                .setAsInt(7);

        try (RpcChannels channels = new RpcChannels(Optional.empty())) {
            assertThat(MetricsServiceGrpc.newBlockingStub(channels.channelTo(otlpAddress))
                            .export(export.build())
                            .hasPartialSuccess())
                    .isFalse();
        }

        assertThat(Exposition.parse(scrape(node)).valueOf("queue_size")).isEqualTo(7);
    }

    @Test
    void reportsReadinessToGrpcHealthService() {
        HealthCheckRequest request = HealthCheckRequest.newBuilder()
                .setService("quorumgate.readiness")
                .build();

        try (RpcChannels channels = new RpcChannels(Optional.empty())) {
            HealthGrpc.HealthBlockingStub health =
                    HealthGrpc.newBlockingStub(channels.channelTo(node.address().admin()));
            Await.until("the node is serving", () -> health.check(request).getStatus() == ServingStatus.SERVING);
        }
    }

    @Test
    void exposesDocumentedMetrics(TestRun run) throws Exception {
        List<String> documented = DOCUMENTED_METRIC
                .matcher(Files.readString(Build.root().resolve("docs/reference/metrics.md")))
                .results()
                .map(row -> row.group(1))
                .filter(name -> !name.matches(CONDITIONAL_METRICS))
                .toList();
        InProcessCli.of(node).applyRules(run, "rules: [{match: '{}', max_groups: 50}]");
        push(node, "/job/a", "m 1\n");
        requireOk(node.gateway().get("/ping/job/failing/1"));
        InProcessCli.of(node).runChecked("snapshot", "create");

        assertThat(documented).contains("quorumgate_build_info");
        Await.untilAsserted(
                "all metrics are exposed",
                () -> assertThat(requireOk(node.gateway().scrape()).lines())
                        .filteredOn(line -> line.startsWith("# TYPE "))
                        .map(line -> line.split(" ", -1)[2])
                        .containsAll(documented));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "connections",
                "headers",
                "pushes",
                "bodies",
                "parsing",
                "commands",
                "trash",
                "scrape_cache",
                "job_cache"
            })
    void accountsForHeapUsage(String part) throws Exception {
        assertThat(node.gateway().nodeMetrics().samples())
                .containsKey("quorumgate_heap_used_bytes{instance=\"n1\",part=\"" + part + "\"}");
    }

    @Test
    void recordsRejectedPushes() throws Exception {
        assertThat(node.gateway().push("/job/malformed", "m{ 1\n").status()).isEqualTo(400);

        assertThat(InProcessCli.of(node).runChecked("job", "refused").out()).contains("PUT /metrics/job/malformed");
    }

    @Test
    void takesScheduledBackup() {
        node.log().awaitMessage("took and verified a scheduled backup");
    }

    @Test
    void recordsFlagsInDataDirectory() {
        assertThat(node.storage().resolve("flags")).content().contains("--limit.groups=100");
    }

    /** The warm-up leaves no trace in the node's data, metrics or log, but only the warm-up uses this class. */
    @Test
    void warmsUpPushPath() {
        Await.until(
                "the warm-up sends requests",
                () -> Files.readString(loadedClasses).contains(".SampleRequests "));
    }

    @Test
    void adjustsHeapSizeOptionsOfG1() throws Exception {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();

        assertThat(Shell.runChecked(List.of(jcmd, Long.toString(node.process().pid()), "VM.flags")))
                .contains("-XX:MinHeapFreeRatio=");
    }
}
