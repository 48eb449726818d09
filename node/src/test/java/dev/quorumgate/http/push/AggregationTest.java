package dev.quorumgate.http.push;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.http.Reply;
import dev.quorumgate.http.SharedServer;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.apply.TestRules;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.rules.StoreLimits;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Goal: pushes are aggregated as {@code docs/aggregation.md} describes. In the test data, a semicolon stands for a
 * newline.
 */
class AggregationTest extends SharedServer {
    private static final String GROUP = "/metrics/job/functions";

    @BeforeEach
    void enableAggregation() {
        server.applyRules("rules: [{match: '{}', aggregate: true, gauges: {high: max, low: min, all: sum}}]");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            counter   | m 1;m{a="2"} 2                         | m{a="1"} 4;m{a="2"} 0.5     | m 1;m{a="1"} 4;m{a="2"} 2.5
            counter   | m 1;# TYPE m_created gauge;m_created 2e9 | m 1                       | m 2
            gauge     | m 5;high 5;low 5;all 5                 | m 3;high 3;low 3;all 3      | all 8;high 5;low 3;m 3
            gauge     | high NaN;low 1                         | high 2;low NaN              | high 2;low 1
            untyped   | m 5;n_total 5;other 1                  | m 3;n_total 3               | m 3;n_total 8;other 1
            summary   | m{quantile="0.5"} 1;m_sum 1;m_count 1  | m_sum 2;m_count 3           | m_sum 3;m_count 4
            histogram | m_bucket{le="1"} 1;m_bucket{le="+Inf"} 2;m_count 2 | m_bucket{le="1.0"} 1;m_count 3;m_sum 9 | m_bucket{le="1"} 2;m_bucket{le="+Inf"} 5;m_sum 9;m_count 5
            """)
    void aggregatesEachMetricType(String type, String first, String second, String total) throws IOException {
        push("# TYPE m " + type + ";" + first);
        push("# TYPE m " + type + ";" + second);

        assertThat(scrapeTotals()).isEqualTo(total);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "# TYPE c gauge;c 1 | pushed as gauge and stored as counter",
                "c -1 | a counter cannot go down",
                "b_total -1 | a counter cannot go down",
                "# TYPE b_total gauge;b_total 1 | stored as counter",
                "c NaN | would be NaN",
                "all +Inf | would be Infinity",
                "c{clearmode=\"replace\"} 1 | clearmode is not supported"
            })
    void rejectsWholePushWithInvalidIncrement(String body, String reason) throws IOException {
        push("a_total 1;b_total 1;# TYPE c counter;c 1;# TYPE h histogram;h_bucket{le=\"1\"} 1;h_count 1");
        String before = scrapeTotals();

        Reply refused = push("a_total 1;" + body);

        assertThat(refused.status()).isEqualTo(400);
        assertThat(refused.text()).contains(reason);
        assertThat(scrapeTotals()).isEqualTo(before);
    }

    @Test
    void undoAddsPartsOfUntypedSummaryButNotLoneCount() throws IOException {
        push("m{quantile=\"0.5\"} 1;m_sum 40;m_count 20;file_count 9");
        server.delete(GROUP);
        push("m{quantile=\"0.5\"} 2;m_sum 10;m_count 5;file_count 3");

        server.log
                .append(new Command.Restore(List.of(GroupingKey.ofJob("functions")), true, StoreLimits.UNLIMITED))
                .join();

        assertThat(scrapeTotals()).isEqualTo("file_count 3;m{quantile=\"0.5\"} 2;m_count 25;m_sum 50");
    }

    @Test
    void mergesHistogramsWithDifferentBucketBounds() throws IOException {
        push("# TYPE h histogram;h_bucket{le=\"1\"} 1;h_count 1");

        assertThat(push("# TYPE h histogram;h_bucket{le=\"2\"} 1;h_count 1").status())
                .isEqualTo(200);
        assertThat(scrapeTotals()).contains("le=\"1\"} 1", "le=\"2\"} 2");
    }

    @Test
    void largeMetricAtSeriesLimitAcceptsOnlyExistingSeries() throws IOException {
        server.applyRules("rules: [{match: '{}', aggregate: true, max_series: 2}]");
        String series = "c_total{a=\"" + "x".repeat(600_000);
        assertThat(push(series + "1\"} 1").status()).isEqualTo(200);

        assertThat(push(series + "2\"} 1").status()).isEqualTo(200);
        assertThat(push(series + "3\"} 1").status()).isEqualTo(413);
        assertThat(push(series + "1\"} 1").status()).isEqualTo(200);
    }

    @Test
    void retryCountsOnceAndDeletionResetsTotal() throws IOException {
        server.applyRules(TestRules.readManualExample("aggregation.md", "Aggregation"));
        String key = "Idempotency-Key: run-1";
        assertThat(push("c_total NaN", key).status()).isEqualTo(400);
        push("c_total 5", key);

        assertThat(push("c_total 5", key).header("Quorumgate-Hint")).contains("was added before");
        assertThat(push("c_total 6", key).status()).isEqualTo(422);
        assertThat(scrapeTotals()).isEqualTo("c_total 5");
        server.delete(GROUP);
        push("c_total 5", key);
        push("c_total 1");
        assertThat(scrapeTotals()).isEqualTo("c_total 1");
    }

    @ParameterizedTest
    @CsvSource({"prom-aggregation-gateway, other 2;queued_items 2", "Gravel Gateway, other 1;queued_items 2"})
    void documentedRulesEmulateOtherGateways(String gateway, String total) throws IOException {
        server.applyRules(TestRules.readManualExample("reference/aggregation.md", gateway)
                .replaceAll("\\b(web|queue)\\b", "functions"));
        push("other 1;queued_items 1");
        push("other 1;queued_items 1");

        assertThat(scrapeTotals()).isEqualTo(total);
    }

    @ParameterizedTest
    @CsvSource({
        "/metrics, /metrics/job/JOB",
        "/metrics/, /metrics/job/JOB",
        "/metrics/domain/a, /metrics/job/JOB/domain/a",
        "/metrics/domain/a/job/b, /metrics/job/b/domain/a"
    })
    void suggestsCorrectPathForPathsOfOtherGateways(String path, String suggestedPath) throws IOException {
        assertThat(server.post(path, "m 1\n").text()).contains(suggestedPath);
    }

    private static Reply push(String lines, String... headers) throws IOException {
        return server.put(GROUP, lines.replace(';', '\n') + "\n", headers);
    }

    private static String scrapeTotals() throws IOException {
        return server.get("/metrics?collect[]=pushed")
                .text()
                .lines()
                .filter(line -> !line.startsWith("#") && !line.startsWith("push_"))
                .map(line -> line.replaceAll(",?instance=\"\",job=\"functions\",?", "")
                        .replace("{}", ""))
                .collect(Collectors.joining(";"));
    }
}
