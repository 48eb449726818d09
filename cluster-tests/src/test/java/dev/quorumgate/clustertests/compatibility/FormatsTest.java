package dev.quorumgate.clustertests.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Build;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.Response;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.programs.ClientTools;
import dev.quorumgate.clustertests.harness.programs.Prometheus;
import dev.quorumgate.clustertests.harness.programs.Prometheus.Series;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Goal: Prometheus stores the same series and values in every scrape format.
 *
 * <p>Method: push metrics that the formats encode differently, scrape them with one real Prometheus per format, and
 * compare the stored series through its API. Two strict third-party parsers, promtool and the Python client, also
 * validate the text formats.
 */
@ClusterTest
class FormatsTest {
    /**
     * The scrape protocol that yields text with UTF-8 names. The node responds in text format 0.0.4, but a client that
     * requests 0.0.4 explicitly gets only legacy names.
     */
    private static final String TEXT = "PrometheusText1.0.0";

    private static final String OPENMETRICS = "OpenMetricsText1.0.0";
    private static final String PROTOBUF = "PrometheusProto";

    /**
     * A push body with edge cases: names that look like components of other metric types, numbers that the formats
     * write differently, and types with and without their suffix.
     */
    private static final String EDGE_CASES = """
            # HELP a_total Quotes " and \\\\ and \\n.
            # TYPE a_total counter
            a_total{x="\\"\\\\\\n",le="1"} 1e+06
            # TYPE b counter
            b 3
            # TYPE c_total gauge
            c_total -1
            # TYPE d_created gauge
            d_created 1.6e9
            e_info{quantile="1"} 1
            f_bucket{le="1"} 5
            # TYPE g histogram
            g_bucket{le="0"} 0
            g_bucket{le="1"} 1
            g_bucket{le="2.50"} 2
            g_bucket{le="1000000"} 3
            g_sum 1e21
            g_count 4
            # TYPE h summary
            h{quantile="0"} NaN
            h{quantile="0.5"} 7
            h{quantile="1"} 1e-300
            h_sum 0
            h_count 0
            # TYPE i gauge_histogram
            i_bucket{le="1"} 1
            i_sum 1
            i_count 1
            # TYPE j_seconds gauge
            j_seconds NaN
            """;

    /** A counter and a histogram as the Python client pushes them in the text format. */
    private static final String PYTHON = """
            # TYPE k_total counter
            k_total 1
            # TYPE k_created gauge
            k_created 1.7e9
            # TYPE l histogram
            l_bucket{le="1.0"} 1
            l_sum -1
            l_count 1
            # TYPE l_created gauge
            l_created 1.7e9
            """;

    private static final String GAUGE_HISTOGRAM = """
            # TYPE w gaugehistogram
            w_bucket{le="10.0"} 3
            w_bucket{le="+Inf"} 5
            w_gcount 5
            w_gsum 42
            # EOF
            """;

    private static final String UTF8 = """
            # TYPE "m.n_total" counter
            {"m.n_total","o.p"="1"} 2
            m_n_total 3
            """;

    @Tag("long")
    @Test
    void prometheusStoresSameSeriesFromTextAndOpenMetrics(TestRun run) throws Exception {
        ClusterNode node =
                run.cluster().nodes(1).flags("--push.enable-utf8-names").start().leader();
        pushAll(node.gateway(), EDGE_CASES, UTF8, GAUGE_HISTOGRAM);

        Set<String> text = scrapeWithPrometheus(run, node, TEXT);

        assertThat(text).hasSizeGreaterThan(25).anyMatch(series -> series.startsWith("{__name__=m.n_total, "));
        assertThat(text).anyMatch(series -> series.matches("\\{__name__=w_gsum, .* 42(\\.0)?"));
        assertThat(node.gateway()
                        .get("/metrics", "application/openmetrics-text")
                        .header("Content-Type"))
                .startsWith("application/openmetrics-text; version=1.0.0");
        // Prometheus 3.5 requests protobuf without UTF-8 names, so the next test compares protobuf.
        assertThat(scrapeWithPrometheus(run, node, OPENMETRICS)).isEqualTo(text);
    }

    @Tag("long")
    @Test
    void prometheusStoresSameSeriesWhenOpenMetricsFallsBackToText(TestRun run) throws Exception {
        ClusterNode node = run.cluster().nodes(1).start().leader();
        pushAll(node.gateway(), EDGE_CASES, PYTHON, GAUGE_HISTOGRAM);

        Set<String> text = scrapeWithPrometheus(run, node, TEXT);

        assertThat(node.gateway()
                        .get("/metrics", "application/openmetrics-text")
                        .header("Content-Type"))
                .startsWith("text/plain");
        assertThat(text).anyMatch(series -> series.startsWith("{__name__=k_created, "));
        assertThat(scrapeWithPrometheus(run, node, OPENMETRICS)).isEqualTo(text);
        assertThat(scrapeWithPrometheus(run, node, PROTOBUF)).isEqualTo(text);
    }

    @ParameterizedTest(name = "{0}")
    @ValueSource(strings = {"underscores", "dots", "values"})
    void promtoolAndPythonClientParseGoldenFiles(String escaping) throws Exception {
        Shell.Result linted = Shell.run(
                List.of(ClientTools.fetchProgram("promtool").toString(), "check", "metrics"),
                Map.of(),
                readGoldenFile(escaping + ".txt"));
        Shell.Result parsed = ClientTools.readOpenMetrics(readGoldenFile(escaping + ".openmetrics"));

        // promtool exits with 3 for naming warnings, and with 1 for parse errors.
        assertThat(linted.exitCode()).as(linted.output()).isEqualTo(3);
        assertThat(linted.output()).doesNotContain("error");
        assertThat(parsed.exitCode()).as(parsed.output()).isZero();
        assertThat(parsed.output().strip())
                .isEqualTo(Long.toString(readGoldenFile(escaping + ".txt")
                        .lines()
                        .filter(line -> !line.startsWith("#"))
                        .count()));
    }

    @Tag("long")
    @ParameterizedTest(name = "{0}")
    @ValueSource(strings = {"pushed", "node"})
    void pythonClientParsesLiveOpenMetricsScrape(String collector, TestRun run) throws Exception {
        Gateway gateway = run.cluster().nodes(1).start().leader().gateway();
        pushAll(gateway, EDGE_CASES, GAUGE_HISTOGRAM);

        Response scrape = gateway.get("/metrics?collect%5B%5D=" + collector, "application/openmetrics-text");

        assertThat(scrape.header("Content-Type")).startsWith("application/openmetrics-text");
        Shell.Result parsed = ClientTools.readOpenMetrics(scrape.text());
        assertThat(parsed.exitCode()).as(parsed.output()).isZero();
    }

    /** Reads a golden file that the node's unit tests compare scrape responses with. */
    private static String readGoldenFile(String file) throws IOException {
        return Files.readString(Build.root()
                .resolve("node/src/test/resources/dev/quorumgate/gateway/scrape/golden")
                .resolve(file));
    }

    private static void pushAll(Gateway gateway, String... bodies) throws Exception {
        int job = 0;
        for (String body : bodies) {
            Response response = gateway.push("/job/job" + job++, body);
            assertThat(response.status()).as(response.toString()).isEqualTo(200);
        }
    }

    /**
     * Starts a Prometheus that scrapes the node with the given protocol, and returns the pushed series that it stores.
     */
    private static Set<String> scrapeWithPrometheus(TestRun run, ClusterNode node, String protocol) throws Exception {
        Prometheus prometheus = Prometheus.startWithProtocol(run, node.address().http(), protocol);
        prometheus.awaitAllTargetsUp();
        Set<String> stored = new TreeSet<>();
        for (Series series : prometheus.query("{job=~\"job.*\"}")) {
            stored.add(series.labels() + " " + series.samples().get(0).value());
        }
        assertThat(prometheus.queryValue("up")).isEqualTo(1);
        return stored;
    }
}
