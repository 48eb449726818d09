package dev.quorumgate.http.pages;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.http.TestServer;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.apply.TestRules;
import dev.quorumgate.state.rules.Rules;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Goal: a search or a link leads to every rule, series and deleted group, also if a page cannot show all of them. */
class FindingThingsTest {
    private final TestServer server =
            TestServer.builder().enableAdminApi().start().useRealTime();

    FindingThingsTest() throws IOException {}

    @AfterEach
    void stop() {
        server.close();
    }

    private static List<String> findAll(String pattern, String page) {
        return Pattern.compile(pattern)
                .matcher(page)
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    private String follow(String page, String linkText) throws IOException {
        return server.get("/"
                        + findAll("href=\"([^\"]*)\"[^>]*>" + linkText, page)
                                .get(0)
                                .replace("&amp;", "&"))
                .text();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            pay-a                    | 1 2 3 5
            {job="pay-a",env="prod"} | 1 3 5
            job=pay-a env=dev        | 2 5
            {job="pay-b",env="prod"} | 1 3 5
            pay-a grace              | 1 2
            job=pay-a grace=2h       | 2
            unknown                  |
            env="                    | 1 2 3
            """)
    void rulesSearchFindsTheRulesOfTheSelectedGroups(String search, String numbers) throws IOException {
        server.applyRules("""
                rules:
                  - {match: '{job=~"pay-.*",env="prod"}', grace: 1h}
                  - {match: '{job=~"pay-.*",env="dev"}', grace: 2h}
                  - {match: '{env="prod"}', labels: {severity: critical}}
                  - {match: '{job="web"}', grace: 3h}
                  - {match: '{}', expire_after: 1d}
                """);
        server.put("/metrics/job/pay-a/env/prod", "m 1\n");
        server.put("/metrics/job/pay-a/env/dev", "m 1\n");

        String page = server.get("/rules?q=" + URLEncoder.encode(search, StandardCharsets.UTF_8))
                .text();

        assertThat(String.join(" ", findAll("id=\"rule-(\\d+)\"", page))).isEqualTo(numbers == null ? "" : numbers);
    }

    @ParameterizedTest
    @ValueSource(strings = {"{job=~\"db\\\\.[0-9]\\\\d\"}", "{\"a.b\"=\"it''s \\\"\\n\\t\\x08\\u2028\\uffff\"}"})
    void displayedSelectorCanBePastedIntoFile(String selector) {
        String file = "rules: [{match: '%s', grace: 1h}]";
        Rules rules = TestRules.set(file.formatted(selector)).rules();

        assertThat(TestRules.set(file.formatted(rules.list().get(0).selector()))
                        .rules()
                        .list())
                .isEqualTo(rules.list());
    }

    @Test
    void groupFromSearchBeginsWithTheMatchingSeries() throws IOException {
        server.put(
                "/metrics/job/etl",
                IntStream.range(100, 500)
                        .mapToObj("rows{table=\"t%d\"} 1\n"::formatted)
                        .collect(Collectors.joining()));

        String group = follow(server.get("/groups?q=etl+t399").text(), "1 metric");

        assertThat(findAll("class=\"value\">\"(t\\d+)", group)).hasSize(200).startsWith("t399", "t100");
        assertThat(findAll("class=\"value\">\"(t\\d+)", follow(group, "Show the next series")))
                .hasSize(200)
                .endsWith("t499")
                .doesNotContain("t399");
    }

    @Test
    void everySeriesOfNativeHistogramShowsItsBuckets() throws IOException {
        String point =
                "{\"attributes\": [{\"key\": \"shard\", \"value\": {\"stringValue\": \"s%d\"}}], \"timeUnixNano\": \""
                        + System.currentTimeMillis()
                        + "000000\", \"count\": 30, \"sum\": 1, \"scale\": 2, \"positive\": {\"bucketCounts\": "
                        + Collections.nCopies(30, 1) + "}}";
        String export =
                """
                {"resourceMetrics": [{"resource": {"attributes": [{"key": "service.name", "value": {"stringValue": "etl"}}]},
                "scopeMetrics": [{"metrics": [{"name": "h", "exponentialHistogram": {"aggregationTemporality": 1, "dataPoints": %s}}]}]}]}
                """.formatted(IntStream.range(0, 12).mapToObj(point::formatted).toList());
        assertThat(server.post("/v1/metrics", export, "Content-Type: application/json")
                        .status())
                .isEqualTo(200);

        String first = server.get("/group?job=etl").text();
        String second = follow(first, "Show the next series");

        assertThat(findAll("class=\"value\">\"(s\\d+)", first + second))
                .hasSize(12)
                .doesNotHaveDuplicates();
        assertThat(findAll("(30 buckets)</summary>", first + second)).hasSize(12);
        assertThat(second).doesNotContain("Show the next series").contains("Show all metrics");
    }

    @Test
    void trashListsAllGroupsOfOneDeletion() throws IOException {
        server.put("/metrics/job/other", "m 1\n");
        server.delete("/metrics/job/other");
        for (int i = 0; i < 131; i++) {
            server.log
                    .append(TestRules.put(GroupingKey.of(Map.of("job", "etl", "shard", "s" + i)), "m 1\n"))
                    .join();
        }
        assertThat(server.delete("/api/v2/groups?search=job%3Detl").text()).contains("131");

        String first = follow(server.get("/trash").text(), "and 129 more");
        String second = follow(first, "Next");

        assertThat(findAll("class=\"value\">\"(s\\d+)", first + second + follow(second, "Next")))
                .hasSize(131)
                .doesNotHaveDuplicates();
        assertThat(first).contains("Restore 131 groups").doesNotContain("Restore all", "\"other\"");
    }
}
