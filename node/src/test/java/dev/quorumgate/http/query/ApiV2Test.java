package dev.quorumgate.http.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.quorumgate.cluster.model.RaftStatus;
import dev.quorumgate.gateway.audit.AuditLog;
import dev.quorumgate.http.LogCapture;
import dev.quorumgate.http.Reply;
import dev.quorumgate.http.SharedServer;
import dev.quorumgate.http.TestServer;
import dev.quorumgate.state.apply.TestPushes;
import dev.quorumgate.state.command.Command;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests listing, reading, deleting and pushing groups through {@code /api/v2}. {@link OpenApiTest} checks the response
 * schemas.
 */
class ApiV2Test extends SharedServer {
    private static final String GROUPS = "/api/v2/groups";
    private static final String PUSH = "/api/v2/push";
    private static final String JSON = "Content-Type: application/json";
    private static final ObjectMapper MAPPER = new ObjectMapper();

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', quoteCharacter = '^', textBlock = """
            match=job="etl-a"                       | etl-a:eu
            match=job=~"etl-.*"                     | etl-a:eu etl-b:us
            match=job=~"etl"                        |
            match={job=~"etl-.*",zone!="eu"}        | etl-b:us
            match={ job =~ 'etl-.*' , zone != 'eu' , } | etl-b:us
            match=zone=""                           | web:
            match=zone!~"[eu]."                      | web:
            match=zone=`eu`&match=job!="etl-b"      | etl-a:eu
            match="job"="web"                       | web:
            match=job="\\x77\\u0065b"               | web:
            match={}                                | etl-a:eu etl-b:us web:
            q=ETL                                   | etl-a:eu etl-b:us
            q=us                                    | etl-b:us
            q=job                                   |
            order=desc                              | web: etl-b:us etl-a:eu
            sort=age                                | etl-b:us web: etl-a:eu
            sort=age&order=asc                      | etl-a:eu web: etl-b:us
            sort=size                               | web: etl-b:us etl-a:eu
            sort=last_failure                       | web: etl-a:eu etl-b:us
            sort=last_failure&order=asc             | etl-a:eu etl-b:us web:
            limit=2                                 | etl-a:eu etl-b:us
            """)
    void filtersAndSortsGroups(String query, String expected) throws IOException {
        server.put("/metrics/job/etl-b/zone/us", "m 1\nn{l=\"a longer label\"} 1\n");
        server.put("/metrics/job/web", "m 1\nn 1\no{l=\"" + "x".repeat(200) + "\"} 1\n");
        server.put("/metrics/job/etl-a/zone/eu", "m 1\n");
        server.put("/metrics/job/web", "m 1 1\n");

        JsonNode page = parseJson(server.get(GROUPS + "?" + encodeQuery(query)), 200);

        List<String> groups = new ArrayList<>();
        page.get("groups")
                .forEach(group -> groups.add(group.at("/labels/job").asText() + ":"
                        + group.at("/labels/zone").asText()));
        assertThat(String.join(" ", groups)).isEqualTo(expected == null ? "" : expected);
        assertThat(page.get("total").asInt()).isEqualTo(query.equals("limit=2") ? 3 : groups.size());
        assertThat(page.get("applied_index").asLong()).isEqualTo(4);
    }

    @ParameterizedTest(name = "sort={0}")
    @CsvSource({"key", "age", "size", "last_failure"})
    void paginationReturnsEachGroupOnce(String sort) throws IOException {
        for (int i = 0; i < 25; i++) {
            server.put("/metrics/job/j" + i % 5 + "/i/" + i, "m 1\n" + (i % 3 == 0 ? "n 1\n" : ""));
        }
        List<String> unpaged = new ArrayList<>();
        parseJson(server.get(GROUPS + "?sort=" + sort), 200).get("groups").forEach(group -> unpaged.add(path(group)));

        List<String> paged = new ArrayList<>();
        String cursor = "";
        do {
            JsonNode page = parseJson(server.get(GROUPS + "?sort=" + sort + "&limit=4" + cursor), 200);
            page.get("groups").forEach(group -> paged.add(path(group)));
            cursor = page.has("next_cursor")
                    ? "&cursor=" + page.get("next_cursor").asText()
                    : "";
        } while (!cursor.isEmpty());

        assertThat(unpaged).hasSize(25).doesNotHaveDuplicates();
        assertThat(paged).isEqualTo(unpaged);
    }

    @Test
    void continuesPagingAfterADeletedGroup() throws IOException {
        for (String job : List.of("a", "b", "c")) {
            server.put("/metrics/job/" + job, "");
        }
        JsonNode first = parseJson(server.get(GROUPS + "?limit=1"), 200);
        server.delete("/metrics/job/a");
        server.put("/metrics/job/A", "");

        JsonNode second = parseJson(
                server.get(
                        GROUPS + "?limit=1&cursor=" + first.get("next_cursor").asText()),
                200);

        assertThat(path(second.get("groups").get(0))).isEqualTo("/job/b");
    }

    static Stream<Arguments> invalidQueries() {
        return Stream.of(
                Arguments.of("limit=1001", "limit", "limit: expected a whole number from 1 to 1000, got \"1001\""),
                Arguments.of("limit=1&limit=2", "limit", "limit occurs 2 times; use it once"),
                Arguments.of("sort=name", "sort", "sort: expected one of [key, age, size, last_failure], got \"name\""),
                Arguments.of(
                        "mtach=job=\"x\"",
                        "mtach",
                        "unknown parameter \"mtach\"; known parameters are match, q, sort, order, limit, cursor"),
                Arguments.of(
                        "cursor=x",
                        "cursor",
                        "not a cursor; use next_cursor of the previous response, or leave it out to start from the beginning"),
                Arguments.of("match=job", "match", "matchers, at character 4: expected =, !=, =~ or !~, found the end"),
                Arguments.of(
                        "match=job=x",
                        "match",
                        "matchers, at character 5: expected a value in quotes, as in job=\"value\", found \"x\""),
                Arguments.of(
                        "match=job=\"x",
                        "match",
                        "matchers, at character 5: expected the string that begins here to end with \", found"
                                + " \"\"x\""),
                Arguments.of(
                        "match=up{job=\"x\"}",
                        "match",
                        "matchers, at character 3: expected only matchers: groups are selected by grouping "
                                + "labels, not by metric names, found \"{job=\"x\"}\""),
                Arguments.of(
                        "match={job=\"x\"", "match", "matchers, at character 9: expected ',' or '}', found the end"));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("invalidQueries")
    void explainsInvalidQueryParameters(String query, String parameter, String detail) throws IOException {
        Reply reply = server.get(GROUPS + "?" + encodeQuery(query));

        assertProblem(reply, 400, detail);
        assertThat(parseJson(reply, 400).get("parameter").asText()).isEqualTo(parameter);
    }

    @ParameterizedTest(name = "{0} {1}")
    @CsvSource(delimiter = '|', textBlock = """
            GET    | /api/v2/none           | 404 | 404 page not found
            GET    | /api/v2                | 404 | 404 page not found
            GET    | //api/v2/none          | 404 | 404 page not found
            PUT    | /api/v2/groups         | 405 | Method Not Allowed
            GET    | /api/v2/groups/job/x/y | 400 | odd number of components in label string "/y"
            GET    | /api/v2/groups/job/x   | 404 | there is no group {job="x"}
            """)
    void returnsErrorsAsProblemDetails(String method, String path, int status, String detail) throws IOException {
        assertProblem(server.request(method, path, ""), status, detail);
    }

    @Test
    void findsAGroupByItsReportedPath() throws IOException {
        for (String path :
                List.of("/job/a%20b/x@base64/=", "/job@base64/YS9i/zone/%C3%A9", "/job/../".replace("..", "%2e%2E"))) {
            server.put("/metrics" + path, "m 1\n");
        }
        JsonNode groups = parseJson(server.get(GROUPS), 200).get("groups");

        assertThat(groups).hasSize(3);
        for (JsonNode group : groups) {
            JsonNode fetched = parseJson(server.get(GROUPS + path(group)), 200);
            assertThat(fetched.get("labels")).isEqualTo(group.get("labels"));
        }
    }

    @Test
    void reportedPathsIdentifyGroupsWithUtf8LabelNames() throws IOException {
        List<String> names =
                List.of("U__x_2e_", "x.", "a/b", "a@base64", "\udbff\udfff", "\ud83d\ude00 _", "1", "U__", "%41");
        try (TestServer utf8 = TestServer.builder().enableUtf8Names().start()) {
            for (String name : names) {
                String push = pushJson("a\",\"" + name + "\":\"v", "PUT", "");
                assertThat(utf8.post(PUSH, "{\"pushes\":[" + push + "]}", JSON).status())
                        .isEqualTo(200);
            }
            JsonNode groups = parseJson(utf8.get(GROUPS), 200).get("groups");

            assertThat(groups).hasSize(names.size());
            for (JsonNode group : groups) {
                JsonNode fetched = parseJson(utf8.get(GROUPS + path(group)), 200);
                assertThat(fetched.get("labels")).as(path(group)).isEqualTo(group.get("labels"));
            }
        }
    }

    /**
     * Simulates a restart without {@code --push.enable-utf8-names}: paths are no longer unescaped, so no path reaches a
     * stored UTF-8 label name.
     */
    @Test
    void reportsNullPathForUtf8LabelNameWithoutUtf8Flag() throws IOException {
        server.log.append(TestPushes.put(TestPushes.key("a", "x.", "v"))).join();
        server.put("/metrics/job/a/U__x_2e_/v", "");

        JsonNode groups = parseJson(server.get(GROUPS), 200).get("groups");

        assertThat(groups.get(0).get("path").asText()).isEqualTo("/job/a/U__x_2e_/v");
        assertThat(groups.get(1).get("path").isNull()).isTrue();
    }

    @Test
    void listsMembersFromRaftOrFromFlagsDuringStartup() throws IOException {
        JsonNode running = parseJson(server.get("/api/v2/cluster"), 200).get("members");
        Optional<RaftStatus> status = server.status;
        server.status = Optional.empty();
        JsonNode starting = parseJson(server.get("/api/v2/cluster"), 200).get("members");
        server.status = status;

        assertThat(running).hasSize(2);
        assertThat(running.at("/1/raft_address").asText()).isEqualTo("moved:9191");
        assertThat(running.at("/1/leader").asBoolean()).isTrue();
        assertThat(starting).hasSize(3);
        assertThat(starting.at("/1/raft_address").asText()).isEqualTo("host2:9191");
    }

    @Test
    void reportsNotReadyWithoutKnownLeader() throws IOException {
        Optional<RaftStatus> status = server.status;
        server.status = Optional.of(new RaftStatus(
                RaftStatus.Role.FOLLOWER, Optional.empty(), 7, 41, 40, -1, TestServer.RAFT_CONFIGURATION));
        JsonNode cluster = parseJson(server.get("/api/v2/cluster"), 200);
        server.status = status;

        assertThat(cluster.get("ready").asBoolean()).isFalse();
        assertThat(cluster.get("unready_because").asText()).isEqualTo("this node has no known leader");
        assertThat(parseJson(server.get("/api/v2/cluster"), 200).get("ready").asBoolean())
                .isTrue();
    }

    @Test
    void showsTheGroupAndWhyItsLastPushFailed() throws IOException {
        server.put("/metrics/job/a", "# HELP m Text.\n# TYPE m gauge\nm{x=\"1\"} 1\nm{x=\"2\"} 2\n");
        server.put("/metrics/job/a", "m 1 1\n");
        server.grantAdminToEveryone();

        JsonNode group = parseJson(server.get(GROUPS + "/job/a?metrics=true"), 200);

        assertThat(group.get("push_time").asText()).isEqualTo("2023-11-14T22:13:20Z");
        assertThat(group.get("last_push_successful").asBoolean()).isFalse();
        assertThat(group.at("/last_failure/time").asText()).isEqualTo("2023-11-14T22:13:21Z");
        assertThat(group.at("/last_failure/reason").asText()).startsWith("pushed metrics must not have timestamps");
        assertThat(group.at("/last_failure/source").asText()).matches("[\\d.:\\[\\]a-f]+:\\d+");
        assertThat(group.get("series_count").asInt()).isEqualTo(2);
        assertThat(group.at("/families/0/help").asText()).isEqualTo("Text.");
        assertThat(group.at("/families/0/metrics/1/value").asText()).isEqualTo("2");
        assertThat(parseJson(server.get(GROUPS + "/job/a"), 200)
                        .at("/families/0")
                        .has("metrics"))
                .isFalse();
    }

    @Test
    void deletesMatchingGroupsWithSingleCommand() throws IOException {
        server.put("/metrics/job/a/i/1", "");
        server.put("/metrics/job/a/i/2", "");
        server.put("/metrics/job/b", "");
        String selection = GROUPS + "?" + encodeQuery("match=job=\"a\"");

        JsonNode dryRun = parseJson(server.delete(selection + "&dry_run=true&expected_count=2"), 200);
        JsonNode mismatch = parseJson(server.delete(selection + "&expected_count=3"), 409);
        int before = server.log.latestView().byKey().size();
        JsonNode done = parseJson(server.delete(selection + "&expected_count=2"), 200);

        assertThat(dryRun.get("matching").asInt()).isEqualTo(2);
        assertThat(dryRun.get("groups")).hasSize(2);
        assertThat(mismatch.get("matching").asInt()).isEqualTo(2);
        assertThat(before).isEqualTo(3);
        assertThat(done.get("deleted").asInt()).isEqualTo(2);
        assertThat(server.log.latestView().byKey().size()).isEqualTo(1);
        assertThat(server.log.commands())
                .as("a wrong count is refused before the log")
                .filteredOn(Command.DeleteMatching.class::isInstance)
                .hasSize(1);
    }

    /** A very long label value exceeds the matching limit at once, so the test does not wait for a slow match. */
    @ParameterizedTest(name = "{0} {1}")
    @CsvSource({"GET,", "DELETE,&dry_run=true", "DELETE,"})
    void rejectsTooExpensiveRegexMatchers(String method, String extraQuery) throws IOException {
        server.put("/metrics/job/" + "a".repeat(500_000), "");
        int commands = server.log.commands().size();
        String query = encodeQuery("match=job=~\"(?:a?){480}a\"");

        Reply reply = server.request(method, GROUPS + "?" + query + (extraQuery == null ? "" : extraQuery), "");

        assertProblem(reply, 400, "the patterns take too long to match: ");
        assertThat(parseJson(reply, 400).get("parameter").asText()).isEqualTo("match");
        assertThat(server.log.commands()).hasSize(commands);
        assertThat(parseJson(server.get(GROUPS + "?" + query + encodeQuery("&match=job=\"b\"")), 200)
                        .get("total")
                        .asInt())
                .isZero();
    }

    /** When the deletion is applied, the state may contain groups that the receiving node had not yet seen. */
    @Test
    void rejectsDeleteWhoseRegexIsTooExpensiveAtApplyTime() throws IOException {
        server.log.holdCommandsAndReads();
        CompletableFuture<Reply> push = requestAsync("PUT", "/metrics/job/" + "a".repeat(500_000));
        await().until(() -> server.log.pendingCount() == 1);
        CompletableFuture<Reply> delete =
                requestAsync("DELETE", GROUPS + "?" + encodeQuery("match=job=~\"(?:a?){480}z\""));
        await().until(() -> server.log.pendingCount() == 2);
        server.log.release();

        assertThat(push.join().status()).isEqualTo(200);
        assertProblem(delete.join(), 400, "the patterns take too long to match: ");
        assertThat(server.log.latestView().byKey().size()).isEqualTo(1);
    }

    /** Sends a request on a new thread, because the common pool may have only one thread on two cores. */
    private static CompletableFuture<Reply> requestAsync(String method, String target) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return server.request(method, target, "");
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                },
                task -> new Thread(task).start());
    }

    @ParameterizedTest(name = "DELETE {0}")
    @CsvSource(delimiter = '|', quoteCharacter = '^', textBlock = """
            ^^
            match={}
            match=zone=""
            match=job=~".*"
            match=zone!="eu"
            match=job=~".+"
            match=job!=""
            match=job!="b"
            match=job=~"[a-z0-9_-]+"&match=zone!~"eu"
            dry_run=true
            """)
    void deletingAllGroupsRequiresAllParameter(String query) throws IOException {
        server.put("/metrics/job/a", "");

        Reply reply = server.delete(GROUPS + "?" + encodeQuery(query));

        assertThat(parseJson(reply, 400).get("detail").asText()).contains("or set all=true");
        assertThat(server.log.latestView().byKey().size()).isEqualTo(1);
    }

    @ParameterizedTest(name = "DELETE {0}")
    @ValueSource(strings = {"all=true", "match=job!=\"\"&all=true"})
    void deletingAllGroupsRequiresAdminApi(String query) throws IOException {
        String target = GROUPS + "?" + encodeQuery(query);
        server.put("/metrics/job/a", "");

        assertProblem(
                server.delete(target),
                403,
                "the matchers " + (query.contains("match") ? "{job!=\"\"}" : "{}")
                        + " select groups of any job, and deleting them needs a node with"
                        + " --web.enable-admin-api");
        assertThat(parseJson(server.delete(target + "&dry_run=true"), 200)
                        .get("matching")
                        .asInt())
                .isEqualTo(1);
        assertThat(server.log.latestView().byKey().size()).isEqualTo(1);
        try (TestServer admin = TestServer.builder().enableAdminApi().start()) {
            admin.put("/metrics/job/a", "");

            assertThat(parseJson(admin.delete(target), 200).get("deleted").asInt())
                    .isEqualTo(1);
        }
    }

    @Test
    void writesAuditLogForDeleteByMatchers() throws IOException {
        server.put("/metrics/job/a/i/1", "");
        server.put("/metrics/job/a/i/2", "");
        try (LogCapture logs = LogCapture.open(Level.INFO, AuditLog.class)) {
            server.delete(GROUPS + "?" + encodeQuery("match=job=\"a\"&dry_run=true"));
            server.delete(GROUPS + "?" + encodeQuery("match=job=\"a\""));

            assertThat(logs.events()).singleElement().satisfies(event -> {
                assertThat(event.getFormattedMessage()).isEqualTo("audit");
                assertThat(event.getKeyValuePairs().toString())
                        .contains("{job=\"a\"}", "count=\"2\"", "source=\"127.0.0.1:");
            });
        }
    }

    @Test
    void deletesOneGroupAndReportsWhetherItExisted() throws IOException {
        server.put("/metrics/job/a", "");

        assertThat(parseJson(server.delete(GROUPS + "/job/a"), 200)
                        .get("deleted")
                        .asInt())
                .isEqualTo(1);
        assertThat(parseJson(server.delete(GROUPS + "/job/a"), 200)
                        .get("deleted")
                        .asInt())
                .isZero();
    }

    @Test
    void multiGroupPushIsAtomic() throws IOException {
        server.put("/metrics/job/a", "# TYPE m gauge\nm 1\nold 1\n");

        Reply good =
                push(pushJson("a", "PUT", "# TYPE m gauge\\nm 2\\n"), pushJson("b", "POST", "# TYPE m gauge\\nm 3\\n"));
        Reply bad = push(pushJson("c", "PUT", "n 1\\n"), pushJson("d", "PUT", "# TYPE m counter\\nm 4\\n"));

        assertThat(parseJson(good, 200).get("accepted").asBoolean()).isTrue();
        JsonNode problem = parseJson(bad, 400);
        assertThat(problem.get("push").asInt()).isEqualTo(1);
        assertThat(problem.at("/group/job").asText()).isEqualTo("d");
        assertThat(problem.get("detail").asText())
                .startsWith("pushed metrics are invalid or inconsistent with existing metrics: ")
                .endsWith("; this is push 1 of the request, to {job=\"d\"}, and none of its pushes was stored");
        assertThat(server.get("/metrics?collect[]=pushed").text())
                .contains("m{instance=\"\",job=\"a\"} 2\n", "m{instance=\"\",job=\"b\"} 3\n")
                .doesNotContain("old", "job=\"c\"", "} 4");
    }

    @Test
    void dryRunValidatesPushWithoutStoring() throws IOException {
        server.put("/metrics/job/a", "# TYPE m gauge\nm 1\nold 1\n");
        int commands = server.log.commands().size();

        JsonNode good = parseJson(
                dryRunPush(pushJson("a", "PUT", "# TYPE m gauge\\nm 2\\nnew 1\\n"), pushJson("b", "POST", "x 1\\n")),
                200);
        JsonNode bad = parseJson(
                dryRunPush(pushJson("c", "PUT", "n 1\\n"), pushJson("d", "PUT", "# TYPE m counter\\nm 4\\n")), 200);

        assertThat(good.at("/results/0").toString())
                .endsWith("\"status\":\"accepted\",\"creates_group\":false,\"added_families\":[\"new\"],"
                        + "\"replaced_families\":[\"m\"],\"removed_families\":[\"old\"]}");
        assertThat(good.at("/results/1/creates_group").asBoolean()).isTrue();
        assertThat(bad.get("accepted").asBoolean()).isFalse();
        assertThat(bad.at("/results/0/status").asText()).isEqualTo("not_applied");
        assertThat(bad.at("/results/1/reason").asText()).contains("m");
        assertThat(server.log.commands()).hasSize(commands);
    }

    static Stream<Arguments> badPushes() {
        return Stream.of(
                Arguments.of("no JSON", "{\"pushes\":[}", "the body is not valid JSON: line 1, column 12: "),
                Arguments.of("nothing", "", "body: expected an object, got nothing"),
                Arguments.of("no pushes", "{\"pushes\":[]}", "pushes: expected a list of one or more pushes"),
                Arguments.of(
                        "an unknown key", "{\"groups\":[]}", "body: unknown key \"groups\"; known keys are pushes"),
                Arguments.of(
                        "a key twice",
                        "{\"pushes\":[{\"body\":\"\",\"body\":\"\"}]}",
                        "the body is not valid JSON: line 1, column "),
                Arguments.of(
                        "no method",
                        "{\"pushes\":[{\"labels\":{\"job\":\"a\"},\"body\":\"\"}]}",
                        "pushes[0]: expected labels, method (PUT or POST), and body or body_base64"),
                Arguments.of(
                        "a number as a label",
                        "{\"pushes\":[{\"labels\":{\"job\":1}}]}",
                        "pushes[0].labels.job: expected a string, got a number"),
                Arguments.of(
                        "no job",
                        "{\"pushes\":[{\"labels\":{\"x\":\"1\"},\"method\":\"PUT\",\"body\":\"\"}]}",
                        "job name is required"),
                Arguments.of(
                        "an improper label",
                        "{\"pushes\":[{\"labels\":{\"job\":\"a\",\"a-b\":\"1\"},\"method\":\"PUT\",\"body\":\"\"}]}",
                        "improper label name \"a-b\""),
                Arguments.of(
                        "half a character",
                        "{\"pushes\":[{\"labels\":{\"job\":\"\\ud800\"}}]}",
                        "pushes[0].labels.job: a lone surrogate, which is not a character"),
                Arguments.of(
                        "an unknown key that is cut within a character",
                        "{\"" + "x".repeat(199) + "\\ud83d\\ude00\":1}",
                        "body: unknown key \"" + "x".repeat(199) + "?…\"; known keys are pushes"),
                Arguments.of(
                        "a bad body",
                        "{\"pushes\":[{\"labels\":{\"job\":\"a\"},\"method\":\"PUT\",\"body\":\"m x\\n\"}]}",
                        "text format parsing error in line 1: expected float as value, got \"x\""),
                Arguments.of(
                        "a body that contradicts itself",
                        "{\"pushes\":[{\"labels\":{\"job\":\"a\"},\"method\":\"PUT\",\"body\":\"m 1 1\\n\"}]}",
                        "pushed metrics are invalid or inconsistent with existing metrics: pushed metrics must not have"
                                + " timestamps"));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("badPushes")
    void explainsInvalidPushRequests(String name, String body, String detail) throws IOException {
        JsonNode problem = parseJson(server.post(PUSH, body, JSON), 400);

        assertThat(problem.get("detail").asText()).startsWith(detail);
        assertThat(server.log.latestView().byName().get("m")).isNull();
    }

    /**
     * Each push is within the size limit, but the combined size of all pushes with their grouping labels must also fit.
     */
    @Test
    void limitsGroupingLabelBytesAcrossPushesOfRequest() throws IOException {
        StringBuilder body = new StringBuilder();
        for (int i = 0; i < 900; i++) {
            body.append("m{i=\\\"").append(i).append("\\\"} 1\\n");
        }
        String[] pushes = Stream.of("a", "b", "c")
                .map(job -> pushJson(job + "\",\"zone\":\"" + "\u00e9".repeat(500), "PUT", body.toString()))
                .toArray(String[]::new);

        JsonNode problem = parseJson(dryRunPush(pushes), 413);

        assertThat(problem.get("detail").asText())
                .isEqualTo("the grouping labels have 1008 bytes, on each of 900 metrics, after 1814400 bytes in the"
                        + " preceding pushes; the total is limited to 2097152; push less at a time, or raise"
                        + " --push.max-body-size");
        assertThat(problem.get("push").asInt()).isEqualTo(2);
        assertThat(parseJson(dryRunPush(pushes[0], pushes[1]), 200)
                        .get("accepted")
                        .asBoolean())
                .isTrue();
    }

    private static Reply push(String... pushes) throws IOException {
        return server.post(PUSH, "{\"pushes\":[" + String.join(",", pushes) + "]}", JSON);
    }

    private static Reply dryRunPush(String... pushes) throws IOException {
        return server.post(PUSH + "?dry_run=true", "{\"pushes\":[" + String.join(",", pushes) + "]}", JSON);
    }

    private static String pushJson(String job, String method, String body) {
        return "{\"labels\":{\"job\":\"" + job + "\"},\"method\":\"" + method + "\",\"body\":\"" + body + "\"}";
    }

    private static String path(JsonNode group) {
        return group.get("path").asText();
    }

    private static void assertProblem(Reply reply, int status, String detail) throws IOException {
        JsonNode problem = parseJson(reply, status);
        assertThat(reply.header("Content-Type")).isEqualTo("application/problem+json");
        assertThat(problem.get("detail").asText()).startsWith(detail);
    }

    private static JsonNode parseJson(Reply reply, int status) throws IOException {
        assertThat(reply.status()).as(reply.text()).isEqualTo(status);
        return MAPPER.readTree(reply.text());
    }

    /** URL-encodes the parameter values of a query string. */
    private static String encodeQuery(String query) {
        List<String> parameters = new ArrayList<>();
        for (String parameter : (query == null ? "" : query).split("&", -1)) {
            int equals = parameter.indexOf('=');
            parameters.add(parameter.substring(0, equals + 1)
                    + URLEncoder.encode(parameter.substring(equals + 1), StandardCharsets.UTF_8));
        }
        return String.join("&", parameters);
    }
}
