package dev.quorumgate.clustertests.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.programs.ClientTools;
import dev.quorumgate.clustertests.harness.programs.Prometheus;
import dev.quorumgate.clustertests.harness.programs.Pushgateway;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Goal: Prometheus continues the same series when a cluster replaces a Pushgateway.
 *
 * <p>Method: the same pushes go to both, and a real Prometheus scrapes each, in versions that ask for different
 * formats. The test compares all series with samples, even those from a single scrape.
 */
@ClusterTest
class SameSeriesAsPushgatewayTest {
    private static final String ALL_TYPES = """
            # TYPE jobs_total counter
            jobs_total{kind="a"} 3
            # TYPE old_counter counter
            old_counter 3
            # TYPE seconds histogram
            seconds_bucket{le="0.5"} 1
            seconds_bucket{le="1"} 2
            seconds_bucket{le="1e+06"} 3
            seconds_bucket{le="+Inf"} 3
            seconds_sum 2.5
            seconds_count 3
            # TYPE size summary
            size{quantile="0"} 1
            size{quantile="1"} 2
            size_sum 3
            size_count 2
            plain{le="1"} 7
            """;

    /**
     * A counter with a {@code _created} gauge, as the Python client pushes it. OpenMetrics cannot represent this pair
     * of families.
     */
    private static final String CREATED = """
            # TYPE done_total counter
            done_total 1
            # TYPE done_created gauge
            done_created 1.7e9
            """;

    @Tag("long")
    @ParameterizedTest(name = "Prometheus {0}")
    @CsvSource({"2.42, bookworm", "3.5, sid forky trixie"})
    void prometheusStoresSameSeriesFromBothGateways(String version, String suites, TestRun run) throws Exception {
        Path program = ClientTools.fetchDebianProgram(suites, "prometheus");
        assertThat(program.toString()).contains("prometheus_" + version);
        Gateway pushgateway = Pushgateway.start(run);
        ClusterNode node = run.cluster().nodes(1).start().leader();
        List<Gateway> gateways = List.of(pushgateway, node.gateway());
        Prometheus pushgatewayScraper = Prometheus.startBinary(
                run, program, "of-pushgateway", pushgateway.url().replace("http://", ""));
        Prometheus quorumgateScraper = Prometheus.startBinary(
                run, program, "of-quorumgate", node.address().http());

        for (Gateway gateway : gateways) {
            assertThat(gateway.push("/job/job1", ALL_TYPES).status()).isEqualTo(200);
        }
        assertSameSeries(pushgatewayScraper, quorumgateScraper, "size_count");
        for (Gateway gateway : gateways) {
            assertThat(gateway.push("/job/job2", CREATED).status()).isEqualTo(200);
        }
        assertSameSeries(pushgatewayScraper, quorumgateScraper, "done_created");
        for (Gateway gateway : gateways) {
            assertThat(gateway.delete("/job/job2").status()).isEqualTo(202);
            assertThat(gateway.push("/job/job3", "late 1\n").status()).isEqualTo(200);
        }
        assertSameSeries(pushgatewayScraper, quorumgateScraper, "late");
    }

    /**
     * Waits until both Prometheus servers have stored the given metric from the latest push, and asserts that they hold
     * the same series.
     */
    private static void assertSameSeries(
            Prometheus pushgatewayScraper, Prometheus quorumgateScraper, String latestMetric) {
        for (Prometheus prometheus : List.of(pushgatewayScraper, quorumgateScraper)) {
            Await.until(
                    latestMetric + " is stored",
                    () -> !prometheus.query(latestMetric).isEmpty());
        }
        assertThat(queryStoredSeries(quorumgateScraper))
                .isEqualTo(queryStoredSeries(pushgatewayScraper))
                .hasSizeGreaterThan(12);
    }

    private static Set<String> queryStoredSeries(Prometheus prometheus) {
        return prometheus.queryHistory("{job=~\"job.*\",__name__!~\"push_.*\"}").stream()
                .map(series -> series.labels() + " "
                        + series.samples().get(series.samples().size() - 1).value())
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
