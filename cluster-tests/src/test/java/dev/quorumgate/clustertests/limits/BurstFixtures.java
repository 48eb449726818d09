package dev.quorumgate.clustertests.limits;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Build;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.RequestBurst;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.machine.MemoryLimit;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;

/** Cluster configurations and requests for tests in which many jobs report at the same time. */
final class BurstFixtures {
    /**
     * Selects the heap that the launcher chooses under a 256 MiB memory limit. {@code _JAVA_OPTIONS} overrides the
     * command line.
     */
    static final List<String> SMALL_HEAP = List.of("env", "_JAVA_OPTIONS=-Xmx51m -XX:NewRatio=6");

    private BurstFixtures() {}

    /** Returns a builder for nodes that start through the launcher script with default flags, as in the README. */
    static TestCluster.Builder clusterBuilder(TestRun run, int nodes) {
        Build.publishNodeJar(); // or the launcher would build within the memory limit
        return run.cluster()
                .nodes(nodes)
                .program(temporary ->
                        List.of(Build.root().resolve("scripts/quorumgate").toString(), "serve"))
                .useProductionDefaults();
    }

    /** Returns a builder for nodes that start through the launcher script, each in its own 256 MiB cgroup. */
    static TestCluster.Builder clusterBuilderWith256Mib(TestRun run, int nodes) {
        TestCluster.Builder builder = clusterBuilder(run, nodes);
        for (int node = 1; node <= nodes; node++) {
            builder.commandPrefix(
                    "n" + node, MemoryLimit.of(run, "n" + node, 256).commandPrefix());
        }
        return builder;
    }

    static List<InetSocketAddress> addresses(List<ClusterNode> nodes) {
        return nodes.stream().map(node -> address(node.gateway())).toList();
    }

    static InetSocketAddress address(Gateway gateway) {
        URI url = URI.create(gateway.url());
        return new InetSocketAddress(url.getHost(), url.getPort());
    }

    static void assertAllGet200(TestRun run, List<InetSocketAddress> servers, int clients, IntFunction<byte[]> requests)
            throws IOException {
        RequestBurst burst = RequestBurst.run(servers, clients, requests);
        run.logNote("a burst: " + burst);
        assertThat(burst.responseCounts()).isEqualTo(Map.of("200", clients));
    }

    /** Returns a push, ping or OTLP export request, depending on the client number. */
    static byte[] pushPingOrExportRequest(int client) {
        return switch (client % 3) {
            case 0 -> RequestBurst.buildPush(client);
            case 1 -> RequestBurst.buildRequest("GET", "/ping/job/cron/instance/host-" + client + "/0", "");
            default -> exportRequest(client, 1);
        };
    }

    /** Returns an OTLP export request with the given number of counter series, each with the value 1. */
    static byte[] exportRequest(int process, int series) {
        long nowNanos = System.currentTimeMillis() * 1_000_000;
        StringBuilder points = new StringBuilder();
        for (int i = 0; i < series; i++) {
            points.append(i == 0 ? "" : ",").append("""
                    {"asInt":"1","startTimeUnixNano":"%d","timeUnixNano":"%d",\
                    "attributes":[{"key":"table","value":{"stringValue":"t%d"}}]}\
                    """.formatted(nowNanos, nowNanos + 1000, i));
        }
        return RequestBurst.buildRequest(
                "POST", "/v1/metrics", """
                {"resourceMetrics":[{"resource":{"attributes":[{"key":"service.name","value":{"stringValue":"etl"}},
                {"key":"service.instance.id","value":{"stringValue":"%d"}}]},"scopeMetrics":[{"metrics":[{"name":"rows",
                "sum":{"aggregationTemporality":2,"isMonotonic":true,"dataPoints":[%s]}}]}]}]}
                """.formatted(process, points), "Content-Type: application/json");
    }
}
