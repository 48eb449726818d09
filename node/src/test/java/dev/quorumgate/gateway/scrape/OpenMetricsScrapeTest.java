package dev.quorumgate.gateway.scrape;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.metrics.write.ExpositionFormat;
import dev.quorumgate.metrics.write.ExpositionFormat.Encoding;
import dev.quorumgate.state.view.StateView;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Verifies when a scrape uses OpenMetrics, and when it falls back to the text format. */
class OpenMetricsScrapeTest {
    private static final String PROMETHEUS_3 = TestGateway.OPENMETRICS + ";escaping=allow-utf-8,*/*;q=0.1";

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            a counter                              | # TYPE c_total counter;c_total 1
            a counter without the suffix           | # TYPE c counter;c -1
            a counter named by nothing else        | # TYPE _total counter;_total -1
            a gauge that is called like a counter  | # TYPE c_total gauge;c_total -1;# TYPE c gauge;c 1
            created, beside nothing                | # TYPE c_created gauge;c_created 1
            a summary                              | # TYPE s summary;s{quantile="0"} NaN;s{quantile="1"} 0;s_sum 0;s_count 1
            a histogram                            | # TYPE h histogram;h_bucket{le="0"} 1;h_bucket{le="1"} 1;h_sum 2;h_count 3
            a histogram that is empty              | # TYPE h histogram;h_sum 0;h_count 0
            untyped ones called like its parts     | h_bucket{le="x"} 1;h_sum -1;h_count -1
            """)
    void usesOpenMetricsForRepresentableMetrics(String name, String body) throws IOException {
        TestGateway gateway = new TestGateway().push("a", semicolonsToNewlines(body));

        assertThat(gateway.newScrape(TestGateway.OPENMETRICS).format().encoding())
                .isEqualTo(Encoding.OPENMETRICS);
        assertThat(gateway.scrapeText(TestGateway.OPENMETRICS)).endsWith("\n# EOF\n");
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            a counter and a gauge of its family's name | # TYPE c_total counter;c_total 1;# TYPE c gauge;c 1
            the gauges of the Python client            | # TYPE c_total counter;c_total 1;# TYPE c_created gauge;c_created 1
            created, beside a histogram                | # TYPE h histogram;h_sum 1;h_count 1;# TYPE h_created gauge;h_created 1
            created, beside a summary                  | # TYPE s summary;s_sum 1;s_count 1;s_created 1
            counters of counters                       | # TYPE c_total counter;c_total 1;# TYPE c_total_total counter;c_total_total 1
            a counter of creations beside a counter    | # TYPE c_total counter;c_total 1;# TYPE c_created_total counter;c_created_total 1
            a counter of what a summary counts         | # TYPE s summary;s_sum 1;s_count 1;# TYPE s_count_total counter;s_count_total 1
            a counter of a histogram's buckets         | # TYPE h histogram;h_sum 1;h_count 1;# TYPE h_bucket_total counter;h_bucket_total 1
            a negative counter                         | # TYPE c_total counter;c_total -1
            a counter that is no number                | # TYPE c_total counter;c_total NaN
            a quantile above 1                         | # TYPE s summary;s{quantile="2"} 1;s_sum 1;s_count 1
            a negative quantile                        | # TYPE s summary;s{quantile="-1"} 1;s_sum 1;s_count 1
            a negative value of a quantile             | # TYPE s summary;s{quantile="1"} -1;s_sum 1;s_count 1
            a negative sum of a summary                | # TYPE s summary;s_sum -1;s_count 1
            a negative sum of a histogram              | # TYPE h histogram;h_sum -1;h_count 1
            a sum that is no number                    | # TYPE h histogram;h_sum NaN;h_count 1
            buckets out of order                       | # TYPE h histogram;h_bucket{le="2"} 1;h_bucket{le="1"} 1;h_sum 1;h_count 1
            buckets that fall                          | # TYPE h histogram;h_bucket{le="1"} 2;h_bucket{le="2"} 1;h_sum 1;h_count 2
            a bucket of negative numbers               | # TYPE h histogram;h_bucket{le="-1"} 1;h_sum 1;h_count 2
            more in a bucket than in all               | # TYPE h histogram;h_bucket{le="1"} 3;h_sum 1;h_count 2
            less in all buckets than in all            | # TYPE h histogram;h_bucket{le="+Inf"} 1;h_sum 1;h_count 2
            half an observation                        | # TYPE h histogram;h_bucket{le="1"} 0.5;h_sum 1;h_count 0.5
            """)
    void fallsBackToTextForUnrepresentableMetrics(String name, String body) throws IOException {
        TestGateway gateway =
                new TestGateway().push("a", semicolonsToNewlines(body)).push("b", "fine 1\n");
        String accept = TestGateway.OPENMETRICS + ";escaping=dots";

        assertThat(gateway.newScrape(accept).format())
                .isEqualTo(ExpositionFormat.negotiate(TestGateway.TEXT + ";escaping=dots"));
        assertThat(gateway.scrape(accept)).isEqualTo(gateway.scrape(TestGateway.TEXT));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            no exemplar         | counter | # TYPE c counter;c_total 1;c_created 1
            a plain histogram   | counter | # TYPE h histogram;h_bucket{le="+Inf"} 1;h_sum 1;h_count 1
            a counter exemplar  | unknown | # TYPE c counter;c_total 1 # {id="7"} 1
            a bucket exemplar   | unknown | # TYPE h histogram;h_bucket{le="+Inf"} 1 # {id="7"} 1;h_sum 1;h_count 1
            """)
    void counterWithoutSuffixKeepsTypeUnlessExemplarsWouldBeLost(String name, String type, String otherBody)
            throws IOException {
        TestGateway gateway = new TestGateway().push("b", semicolonsToNewlines(otherBody + ";# EOF"));
        assertThat(gateway.scrapeText(PROMETHEUS_3)).endsWith("# EOF\n");

        String scrape = gateway.push("a", semicolonsToNewlines("# TYPE rows counter;rows 1"))
                .scrapeText(PROMETHEUS_3);

        assertThat(scrape).contains("# TYPE rows " + type + "\n");
        assertThat(scrape.contains("# {id=")).isEqualTo(otherBody.contains("# {id="));
        gateway.push("b", semicolonsToNewlines(otherBody.replace(" # {id=\"7\"} 1", "") + ";# EOF"));
        assertThat(gateway.scrapeText(PROMETHEUS_3)).contains("# TYPE rows counter\n");
    }

    @Test
    void fallbackCausedByAnotherJobKeepsSampleLines() throws IOException {
        TestGateway gateway = new TestGateway()
                .push(
                        "a",
                        semicolonsToNewlines("# TYPE h histogram;h_bucket{le=\"1.0\"} 1;h_sum 1;h_count 1;"
                                + "# TYPE s summary;s{quantile=\"0.0\"} 1;s_sum 1;s_count 1"));
        String openMetrics = gateway.scrapeText(PROMETHEUS_3);

        String text = gateway.push("b", semicolonsToNewlines("# TYPE rows counter;rows 1"))
                .scrapeText(PROMETHEUS_3);

        assertThat(openMetrics).contains("le=\"1\"", "quantile=\"0\"").endsWith("# EOF\n");
        assertThat(text).doesNotContain("# EOF");
        assertThat(text.lines())
                .containsAll(openMetrics
                        .lines()
                        .filter(line -> !line.startsWith("#"))
                        .toList());
    }

    @Test
    void resumesOpenMetricsOnceAllMetricsAreRepresentable() throws IOException {
        TestGateway gateway = new TestGateway().push("a", semicolonsToNewlines("# TYPE c_total counter;c_total -1"));
        Scrape before = gateway.newScrape(TestGateway.OPENMETRICS);

        gateway.push("a", semicolonsToNewlines("# TYPE c_total counter;c_total 1"));

        assertThat(before.format().encoding()).isEqualTo(Encoding.TEXT);
        assertThat(gateway.scrapeText(TestGateway.OPENMETRICS)).startsWith("""
                # TYPE c counter
                c_total{instance="",job="a"} 1
                """);
    }

    @Test
    void gaugeHistogramKeepsPushedNamesInBothTextFormats() throws IOException {
        TestGateway gateway = new TestGateway()
                .push(
                        "a",
                        semicolonsToNewlines(
                                "# TYPE w gaugehistogram;w_bucket{le=\"+Inf\"} 5;w_gcount 5;w_gsum 42;# EOF"));

        assertThat(gateway.newScrape(TestGateway.OPENMETRICS).format().encoding())
                .isEqualTo(Encoding.OPENMETRICS);
        for (String accept : List.of(TestGateway.OPENMETRICS, TestGateway.TEXT)) {
            assertThat(gateway.scrapeText(accept).lines().filter(line -> line.startsWith("w")))
                    .containsExactly(
                            "w_bucket{instance=\"\",job=\"a\",le=\"+Inf\"} 5",
                            "w_sum{instance=\"\",job=\"a\"} 42",
                            "w_count{instance=\"\",job=\"a\"} 5",
                            "w_gcount{instance=\"\",job=\"a\"} 5",
                            "w_gsum{instance=\"\",job=\"a\"} 42");
        }
    }

    @Test
    void emptyScrapeEndsWithEofMarker() throws IOException {
        Scrape scrape = new Scrape(
                StateView.EMPTY, List.of(), ExpositionFormat.negotiate(TestGateway.OPENMETRICS), new ScrapeCache(0));

        assertThat(TestGateway.scrapeText(scrape)).isEqualTo("# EOF\n");
    }

    private static String semicolonsToNewlines(String body) {
        return body.replace(';', '\n') + "\n";
    }
}
