package dev.quorumgate.http.query;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.quorumgate.http.Reply;
import dev.quorumgate.http.TestServer;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Goal: a selector deletes exactly the matching series from one group, and a restore undoes the deletion. Each test
 * series has a unique value, which identifies it in assertions.
 */
class SeriesApiTest {
    private static final String GROUP = "/job/web";
    private static final String METRICS = """
            # TYPE views_total counter
            views_total{release="0.9"} 1
            views_total{release="1.0"} 2
            views_total{page="a",release="1.0"} 3
            a:b{release="1.0"} 4
            {"my.metric","my.label"="x"} 5
            # TYPE h histogram
            h_bucket{le="+Inf"} 6
            h_sum 6
            h_count 6
            """;
    private static final String AGGREGATED = "rules: [{match: '{}', aggregate: true}]";

    private static TestServer server;

    @BeforeAll
    static void start() throws IOException {
        server = TestServer.builder().enableUtf8Names().start().useRealTime();
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @BeforeEach
    void push() throws IOException {
        server.log.clear();
        server.useRealTime();
        assertThat(server.put("/metrics" + GROUP, METRICS).status()).isEqualTo(200);
    }

    @ParameterizedTest(name = "{0}{1}")
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            views_total                       | ``          | 3 | 4 5 6
            views_total {release=~"0\\\\..*"} | ``          | 1 | 2 3 4 5 6
            {release="1.0"}                   | ``          | 3 | 1 5 6
            release="1.0",page!="a"           | ``          | 2 | 1 3 5 6
            views_total{release="1.0"}        | &exact=true | 1 | 1 3 4 5 6
            views_total{page=""}              | ``          | 2 | 3 4 5 6
            a:b{}                             | ``          | 1 | 1 2 3 5 6
            {__name__=~"a.*",job="web"}       | ``          | 1 | 1 2 3 5 6
            {"my.label"="x", "my.metric"}     | ``          | 1 | 1 2 3 4 6
            h                                 | &exact=true | 1 | 1 2 3 4 5
            {__name__=~".+"}                  | ``          | 6 | ``
            """)
    void deletesAndRestoresMatchingSeries(String selector, String extraQuery, int count, String remaining)
            throws IOException {
        String before = fetchGroupText();
        server.put("/metrics" + GROUP + "/zone/eu", "# TYPE views_total counter\nviews_total{release=\"1.0\"} 7\n");

        JsonNode dryRun = parseJson(delete(selector, extraQuery + "&dry_run=true"));
        assertThat(dryRun.get("matching").asInt()).isEqualTo(count);
        assertThat(dryRun.get("series")).hasSize(count);
        assertThat(fetchGroupText()).isEqualTo(before);

        JsonNode deleted = parseJson(delete(selector, extraQuery + "&expected_count=" + count));
        assertThat(deleted.get("deleted").asInt()).isEqualTo(count);
        assertThat(storedValues()).isEqualTo(remaining);
        assertThat(server.get("/metrics").text()).contains("zone=\"eu\"} 7");

        assertThat(restore("deletion=" + deleted.get("deletion"))
                        .get("series_restored")
                        .asInt())
                .isEqualTo(count);
        assertThat(fetchGroupText()).isEqualTo(before);
    }

    @ParameterizedTest(name = "selector {0}")
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            ``                                     | needs a metric name
            {}                                     | needs a metric name
            {release!="1.0"}                       | does not match the empty value
            push_time_seconds                      | only with the whole group
            {__name__="push_failure_time_seconds"} | only with the whole group
            my.metric                              | needs quotes
            views_total{release=1}                 | a value in quotes
            views_total{release="1.0"} or h        | nothing after
            {release=~"("}                         | not a valid RE2
            h_bucket                               | is a part of h
            h{le!="1"}                             | single buckets
            """)
    void rejectsInvalidSelectorWithReason(String selector, String cause) throws IOException {
        Reply reply = delete(selector, "");

        assertThat(reply.status()).isEqualTo(400);
        assertThat(reply.text()).contains(cause);
        assertThat(storedValues()).isEqualTo("1 2 3 4 5 6");
    }

    @Test
    void rejectsTooExpensiveRegexSelector() throws IOException {
        server.post("/metrics" + GROUP, "m{a=\"" + "a".repeat(200_000) + "\"} 1\n");

        assertThat(delete("m{a=~\"(?:a?){480}a\"}", "").text()).contains("too long to match the series");
    }

    @Test
    void findsGroupDespiteEmptyInstanceLabelInPath() throws IOException {
        assertThat(delete("none", "").text()).isEqualToIgnoringWhitespace("{\"deleted\":0}");
        assertThat(server.delete("/api/v2/series/job/web/instance@base64/=?match=h")
                        .text())
                .contains("\"deleted\":1");
    }

    @Test
    void exactSelectorDistinguishesEmptyFromMissingLabel() throws IOException {
        server.put("/metrics" + GROUP, "m 1\nm{a=\"\"} 2\nn 3\nn{a=\"\"} 4\n");

        delete("m{a=\"\"}", "&exact=true");
        delete("n", "&exact=true");

        assertThat(storedValues()).isEqualTo("1 4");
    }

    @Test
    void trashListsSeriesSeparatelyFromGroups() throws IOException {
        delete("{release=\"0.9\"}", "");
        delete("{release=\"1.0\"}", "");

        JsonNode trash = parseJson(server.get("/api/v2/trash"));

        assertThat(trash.get("deletions")).isEmpty();
        assertThat(trash.get("group_count").asInt()).isZero();
        assertThat(trash.findValuesAsText("series_count")).containsExactly("3", "1", "4");
        assertThat(trash.at("/series_deletions/0/metrics").toString()).isEqualTo("[\"a:b\",\"views_total\"]");
        assertThat(parseJson(server.get("/api/v2/trash?search=0.9"))
                        .get("series_count")
                        .asInt())
                .isEqualTo(1);
        assertThat(parseJson(server.get("/api/v2/trash?search=job=other")).get("series_deletions"))
                .isEmpty();
        assertThat(server.get("/trash").text()).contains("Restore 3 series", "a:b, views_total");
    }

    @Test
    void restoresSeriesOnlyAfterTheirDeletedGroup() throws IOException {
        JsonNode id = parseJson(delete("views_total", "")).get("deletion");
        server.delete("/metrics" + GROUP);

        JsonNode refused = restore("deletion=" + id);
        assertThat(refused.get("series_skipped").asInt()).isEqualTo(3);
        assertThat(refused.get("series_reason").asText()).contains("restore it first");
        assertThat(refused.get("skipped").asInt()).isZero();

        assertThat(restore("search=job=web").get("restored").asInt()).isEqualTo(1);
        assertThat(storedValues()).isEqualTo("1 2 3 4 5 6");
    }

    @Test
    void restoreKeepsNewerPushButAddsToTotals() throws IOException {
        String push = "# TYPE views_total counter\nviews_total{release=\"0.9\"} 10\n";
        delete("views_total", "");
        server.post("/metrics" + GROUP, push);
        assertThat(restore("all=true").get("series_pushed_again").asInt()).isEqualTo(3);

        server.applyRules(AGGREGATED);
        delete("views_total", "");
        server.post("/metrics" + GROUP, push);
        restore("all=true");

        assertThat(storedValues()).isEqualTo("20 4 5 6");
    }

    @Test
    void undoingTheOlderOfTwoDeletionsFirstKeepsTheNewerValue() throws IOException {
        long older = parseJson(delete("a:b", "")).get("deletion").asLong();
        server.post("/metrics" + GROUP, "a:b 7\n");
        long newer = parseJson(delete("a:b", "")).get("deletion").asLong();

        restore("deletion=" + older);
        restore("deletion=" + newer);

        assertThat(storedValues()).isEqualTo("1 2 3 5 6 7");
    }

    @Test
    void aRestoreThatMeetsALimitCountsRestoredAndSkippedSeries() throws IOException {
        server.applyRules(AGGREGATED);
        pushManyTotals(30_000, "");
        delete("many_total{i!=\"0\"}", "");
        server.applyRules("rules: [{match: '{}', aggregate: true, max_series: 29000}]");

        JsonNode result = restore("all=true");

        long restored = fetchGroupText()
                        .lines()
                        .filter(line -> line.startsWith("many_total"))
                        .count()
                - 1;
        assertThat(restored).isBetween(1L, 29_000L);
        assertThat(result.get("series_restored").asLong()).isEqualTo(restored);
        assertThat(result.get("series_skipped").asLong()).isEqualTo(29_999 - restored);
    }

    @Tag("long")
    @Test
    void deletesAndRestoresHalfOfAHundredThousandSeries() throws IOException {
        server.applyRules(AGGREGATED);
        pushManyTotals(100_000, "# TYPE many_total counter\n");
        int before = fetchGroupText().hashCode();

        assertThat(parseJson(delete("{i=~\".*[02468]\"}", "")).get("deleted").asInt())
                .isEqualTo(50_000);
        assertThat(parseJson(delete("many_total", "")).get("deleted").asInt()).isEqualTo(50_000);

        assertThat(restore("all=true").get("series_restored").asInt()).isEqualTo(100_000);
        assertThat(fetchGroupText().hashCode()).isEqualTo(before);
    }

    /** Pushes {@code count} series in requests of 5,000, and starts each body with {@code header}. */
    private static void pushManyTotals(int count, String header) throws IOException {
        for (int first = 0; first < count; first += 5000) {
            String body = IntStream.range(first, first + 5000)
                    .mapToObj(i -> "many_total{i=\"" + i + "\"} 1\n")
                    .collect(Collectors.joining("", header, ""));
            assertThat(server.post("/metrics" + GROUP, body).status()).isEqualTo(200);
        }
    }

    private static Reply delete(String selector, String extraQuery) throws IOException {
        return server.delete("/api/v2/series" + GROUP + "?match=" + URLEncoder.encode(selector, StandardCharsets.UTF_8)
                + extraQuery);
    }

    private static JsonNode restore(String query) throws IOException {
        return parseJson(server.post("/api/v2/trash/restore?" + query, ""));
    }

    private static JsonNode parseJson(Reply reply) throws IOException {
        assertThat(reply.status()).as(reply.text()).isEqualTo(200);
        return new ObjectMapper().readTree(reply.text());
    }

    private static String fetchGroupText() throws IOException {
        return server.get("/group.txt?job=web").text();
    }

    private static String storedValues() throws IOException {
        List<String> values = fetchGroupText()
                .lines()
                .filter(line -> !line.startsWith("#") && !line.startsWith("push_"))
                .map(line -> line.substring(line.lastIndexOf(' ') + 1))
                .distinct()
                .sorted()
                .toList();
        return String.join(" ", values);
    }
}
