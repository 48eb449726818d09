package dev.quorumgate.http.query;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.networknt.schema.InputFormat;
import com.networknt.schema.JsonSchemaFactory;
import com.networknt.schema.SpecVersion;
import dev.quorumgate.cluster.log.CommandTooLargeException;
import dev.quorumgate.cluster.log.NotAppendedException;
import dev.quorumgate.cluster.log.OutcomeUnknownException;
import dev.quorumgate.cluster.log.ReadUnavailableException;
import dev.quorumgate.cluster.log.StoreFullException;
import dev.quorumgate.common.text.Reason;
import dev.quorumgate.http.Bytes;
import dev.quorumgate.http.Reply;
import dev.quorumgate.http.SharedServer;
import dev.quorumgate.http.TestServer;
import dev.quorumgate.proto.client.BucketSpan;
import dev.quorumgate.proto.client.Histogram;
import dev.quorumgate.proto.client.Metric;
import dev.quorumgate.proto.client.MetricFamily;
import dev.quorumgate.proto.client.MetricType;
import dev.quorumgate.state.apply.TestPushes;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.command.Outcome;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Goal: {@code openapi.json} describes exactly what the server does.
 *
 * <p>Method: calls every operation with every documented parameter, provokes every documented status, and validates
 * each response against its schema. A documented parameter or status that no request covers fails the test.
 */
class OpenApiTest extends SharedServer {
    private static final String BASE = "/api/v2";
    private static final String JSON = "Content-Type: application/json";
    private static final ObjectMapper MAPPER = new ObjectMapper();
    private static final JsonSchemaFactory FACTORY = JsonSchemaFactory.getInstance(SpecVersion.VersionFlag.V202012);

    private final JsonNode spec = readJsonResource("/openapi.json");

    /**
     * The ping paths, which are outside {@code /api/v2} and return plain text. They are removed from {@link #spec} and
     * checked separately.
     */
    private final Map<String, JsonNode> pings = removePaths("/ping/job/{job}", "/ping/job/{job}/{report}");

    private final Set<String> covered = new TreeSet<>();

    @Test
    void describesEachPathAndMethodOfTheServer() throws IOException {
        Map<String, String> described = new TreeMap<>();
        spec.get("paths").fields().forEachRemaining(path -> {
            Set<String> methods = new TreeSet<>(Set.of("OPTIONS"));
            path.getValue().fieldNames().forEachRemaining(name -> methods.add(name.toUpperCase(Locale.ROOT)));
            methods.remove("PARAMETERS");
            described.put(path.getKey(), String.join(", ", methods));
        });

        assertThat(servedMethodsByPath()).isEqualTo(described);

        for (Map.Entry<String, String> path : described.entrySet()) {
            Reply reply = server.request("OPTIONS", BASE + path.getKey().replace("{job}", "x"), "");
            assertThat(reply.status()).as(path.getKey()).isEqualTo(200);
            assertThat(reply.header("Allow")).as(path.getKey()).isEqualTo(path.getValue());
        }
    }

    @Test
    void describesEveryResponseAndParameter(@TempDir Path directory) throws IOException {
        exerciseGroupQueries();
        exerciseGroupDeletions();
        exerciseSeriesDeletions();
        exercisePushes();
        exerciseJobRetirement();
        exercisePauses();
        exerciseJobQueries();
        exerciseTrashEndpoints();
        exerciseStatusEndpoints();
        exerciseApiWithRules();
        exerciseStartingNode(directory);

        assertThat(covered).isEqualTo(documentedCases());
    }

    @Test
    void describesPingEndpoints() throws IOException {
        for (Map.Entry<String, JsonNode> path : pings.entrySet()) {
            URI base = URI.create(BASE + "/openapi.json")
                    .resolve(path.getValue().at("/servers/0/url").asText());
            assertThat(base).hasPath("/");
            String target = path.getKey().replace("{job}", "x").replace("{report}", "1");
            assertThat(server.request("OPTIONS", target, "").header("Allow")).isEqualTo("GET, OPTIONS, POST, PUT");
            for (String method : List.of("get", "post", "put")) {
                assertThat(path.getValue().path(method).path("responses").has("200"))
                        .isTrue();
                Reply reply = server.request(method.toUpperCase(Locale.ROOT), target + "?rid=" + method, "");
                assertThat(reply.status()).as(reply.text()).isEqualTo(200);
                assertThat(reply.header("Content-Type")).startsWith("text/plain");
                assertThat(reply.header("Ping-Body-Limit")).containsOnlyDigits();
            }
        }
    }

    private Map<String, JsonNode> removePaths(String... paths) {
        Map<String, JsonNode> removed = new TreeMap<>();
        for (String path : paths) {
            removed.put(path, ((ObjectNode) spec.get("paths")).remove(path));
        }
        return removed;
    }

    @Test
    void serverUrlIncludesRoutePrefix() throws IOException {
        assertThat(MAPPER.readTree(server.get(BASE + "/openapi.json").text())
                        .at("/servers/0/url")
                        .asText())
                .isEqualTo("/api/v2");
        try (TestServer prefixed = TestServer.builder().routePrefix("/pg").start()) {
            JsonNode served =
                    MAPPER.readTree(prefixed.get("/pg/api/v2/openapi.json").text());
            assertThat(served.at("/servers/0/url").asText()).isEqualTo("/pg/api/v2");
            assertThat(prefixed.get("/pg/api/v2/groups").status()).isEqualTo(200);
            assertThat(prefixed.get("/pg/api/v2/none").header("Content-Type")).isEqualTo("application/problem+json");
        }
    }

    private void exerciseGroupQueries() throws IOException {
        server.put("/metrics/job/x/zone/eu", "# HELP m Text.\n# TYPE m counter\nm 1\n");
        server.put("/metrics/job/x/zone/eu", "m 1 1\n");
        server.put("/metrics/job/y", "");
        server.put("/metrics/job/never", "m 1 1\n");
        Histogram.Builder histogram = Histogram.newBuilder()
                .setSampleCount(1)
                .setSampleSum(1)
                .setSchema(0)
                .addPositiveSpan(BucketSpan.newBuilder().setOffset(0).setLength(1))
                .addPositiveDelta(1);
        server.request(
                "PUT",
                "/metrics/job/native",
                Bytes.encodeDelimited(MetricFamily.newBuilder()
                        .setName("n")
                        .setType(MetricType.HISTOGRAM)
                        .addMetric(Metric.newBuilder().setHistogram(histogram))
                        .build()),
                "Content-Type: " + Bytes.PROTOBUF);
        server.put("/metrics/job/all", """
                # TYPE h histogram
                h_bucket{le="1"} 1
                h_count 1
                h_sum 1
                # TYPE s summary
                s{quantile="0.5"} 1
                s_sum 1
                s_count 1
                """);
        JsonNode page = request("GET", "/groups", "?match=job%3D~%22.%2B%22&q=X&sort=key&order=asc&limit=1", "", 200);
        assertThat(page.get("total").asInt()).isEqualTo(1);
        JsonNode first = request("GET", "/groups", "?sort=size&limit=1", "", 200);
        request(
                "GET",
                "/groups",
                "?sort=size&cursor=" + first.get("next_cursor").asText(),
                "",
                200);
        request("GET", "/groups", "?limit=0", "", 400);
        for (String group : List.of("x/zone/eu", "y", "never", "native", "all")) {
            request("GET", "/groups/job/{job}", group, "?metrics=true", 200);
            request("GET", "/groups/job/{job}", group, "", 200);
        }
        request("GET", "/groups/job/{job}", "x/zone", "", 400);
        request("GET", "/groups/job/{job}", "none", "", 404);
        server.log.failReads(new ReadUnavailableException("n2 does not answer"));
        request("GET", "/groups", "", "", 503);
        request("GET", "/groups/job/{job}", "x", "", 503);
        server.log.stopFailingReads();
    }

    private void exerciseGroupDeletions() throws IOException {
        request("DELETE", "/groups", "?match=job=%22y%22&dry_run=true&expected_count=1", "", 200);
        request("DELETE", "/groups", "?match=job=%22y%22&expected_count=2", "", 409);
        request("DELETE", "/groups", "?match=job=%22y%22&dry_run=true&expected_count=2", "", 409);
        request("DELETE", "/groups", "?match=job=%22y%22", "", 200);
        request("DELETE", "/groups", "", "", 400);
        request("DELETE", "/groups", "?all=true&dry_run=true", "", 200);
        request("DELETE", "/groups", "?all=true", "", 403);
        request("DELETE", "/groups/job/{job}", "never", "", 200);
        request("DELETE", "/groups/job/{job}", "x/zone", "", 400);
        validate(
                "DELETE",
                "/groups/job/{job}",
                server.delete(BASE + "/groups/job/x", "Sec-Fetch-Site: cross-site"),
                403);
        for (Map.Entry<Integer, RuntimeException> failure : appendFailures().entrySet()) {
            server.log.failAppends(failure.getValue());
            request("DELETE", "/groups", "?match=job=%22x%22", "", failure.getKey());
            request("DELETE", "/groups/job/{job}", "x", "", failure.getKey());
        }
        server.log.clear();
    }

    private void exercisePushes() throws IOException {
        String good = "{\"pushes\":[{\"labels\":{\"job\":\"a\"},\"method\":\"PUT\",\"body\":\"m 1\\n\"},"
                + "{\"labels\":{\"job\":\"b\"},\"method\":\"POST\",\"content_type\":\"text/plain\",\"body_base64\":\""
                + Base64.getEncoder().encodeToString(Bytes.utf8("m 2\n")) + "\"}]}";
        assertThat(findSchemaViolations(spec.at("/components/schemas/Pushes"), good))
                .isEmpty();
        request("POST", "/push", "?dry_run=true", good, 200);
        request("POST", "/push", "", good, 200);
        String duplicate =
                "{\"pushes\":[{\"labels\":{\"job\":\"c\"},\"method\":\"PUT\",\"body\":\"# TYPE m summary\\nm 1\\n\"}]}";
        JsonNode refused = request("POST", "/push", "?dry_run=true", duplicate, 200);
        assertThat(refused.get("accepted").asBoolean()).isFalse();
        request("POST", "/push", "", duplicate, 400);
        request("POST", "/push", "", "{}", 400);
        request("POST", "/push", "", "{\"pushes\":\"" + "x".repeat(TestServer.BODY_BYTES_MAX) + "\"}", 413);
        validate("POST", "/push", server.post(BASE + "/push", good), 415);
        validate("POST", "/push", server.post(BASE + "/push", good, "Origin: http://evil"), 403);
        for (Map.Entry<Integer, RuntimeException> failure : appendFailures().entrySet()) {
            server.log.failAppends(failure.getValue());
            request("POST", "/push", "", good, failure.getKey());
        }
        server.log.failAppends(new StoreFullException("the disk of n1 is nearly full"));
        request("POST", "/push", "", good, 507);
        // Provoking 408 would take the whole idle timeout. PushBodyReadingTest covers it, with the same body reader.
        covered.add("post /push 408");
    }

    private void exerciseJobRetirement() throws IOException {
        server.log.clear();
        String path = "/jobs/retire";
        server.post("/ping/job/old/1?host=db-1&expected_every=1h&grace=5m", "disk full");
        request("GET", "/jobs", "?job=old", "", 200);
        request("POST", path, "?job=old&dry_run=true", "", 200);
        request("POST", path, "?job=old&expected_count=2", "", 409);
        request("POST", path, "?match=job%3D%22old%22&dry_run=true", "", 200);
        request("POST", path, "?job=old&check=%7B%7D", "", 200);
        request("POST", path, "?job=old", "", 404);
        request("POST", path, "", "", 400);
        validate("POST", path, server.post(BASE + path + "?job=old", "", "Sec-Fetch-Site: cross-site"), 403);
        server.get("/ping/job/old");
        for (Map.Entry<Integer, RuntimeException> failure : appendFailures().entrySet()) {
            server.log.failAppends(failure.getValue());
            request("POST", path, "?job=old", "", failure.getKey());
        }
    }

    private void exercisePauses() throws IOException {
        for (String path : List.of("/jobs/pause", "/jobs/resume")) {
            String query = "?job=old&check=%7B%7D" + (path.endsWith("pause") ? "&for=1h&note=moving" : "");
            server.log.clear();
            request("POST", path, query, "", 404);
            server.log.useFormat(LogFormat.OLDEST_WRITTEN);
            server.get("/ping/job/old/start");
            request("POST", path, query, "", 409);
            server.log.useFormat(LogFormat.NEWEST);
            server.get("/ping/job/old/0");
            request("POST", path, query, "", 200);
            request("GET", "/jobs", "?job=old", "", 200);
            request("POST", path, "", "", 400);
            validate("POST", path, server.post(BASE + path + query, "", "Sec-Fetch-Site: cross-site"), 403);
            for (Map.Entry<Integer, RuntimeException> failure : appendFailures().entrySet()) {
                server.log.failAppends(failure.getValue());
                request("POST", path, query, "", failure.getKey());
            }
        }
        server.log.clear();
        server.get("/ping/job/old/0");
        server.log.stubOutcome(new Outcome.Rejected(Outcome.Cause.LIMIT, Reason.of("too many pauses"), 0));
        request("POST", "/jobs/pause", "?job=old&for=1h", "", 429);
    }

    private void exerciseJobQueries() throws IOException {
        server.log.clear();
        for (int run = 0; run < 5; run++) {
            server.put("/metrics/job/often", "m 1\n");
        }
        server.useRealTime();
        server.put("/metrics/job/broken", "m x\n");
        server.get("/ping/job/backup/start");
        server.post("/ping/job/backup/1", "disk full");
        server.get("/ping/job/backup/start");
        server.grantAdminToEveryone();
        assertThat(request("GET", "/jobs", "", "", 200).findValues("last_output"))
                .anyMatch(output -> output.path("text").asText().equals("disk full"));
        server.applyRules("rules: [{match: '{job=\"often\"}', expected_every: 1s, each_group: true},"
                + " {match: '{job=\"nightly\"}', schedule: '0 3 * * *'}]");
        assertThat(request("GET", "/jobs", "", "", 200).findValuesAsText("cron"))
                .containsExactly("0 3 * * *");
        server.applyRules("rules: []");
        request("GET", "/jobs", "?job=often&search=often&state=overdue&sort=name&order=desc&offset=0&limit=1", "", 200);
        request("GET", "/jobs", "?state=late", "", 400);
        request("GET", "/refused-pushes", "?job=broken", "", 200);
        request("GET", "/refused-pushes", "?unknown=1", "", 400);
        server.log.failReads(new ReadUnavailableException("n2 does not answer"));
        request("GET", "/jobs", "", "", 503);
        request("GET", "/trash", "", "", 503);
        server.log.stopFailingReads();
    }

    private void exerciseSeriesDeletions() throws IOException {
        server.log.clear();
        String path = "/series/job/{job}";
        server.put("/metrics/job/s", "m 1\nn 1\n");
        request("DELETE", path, "s?match=m&dry_run=true", "", 200);
        request("DELETE", path, "s?match=m&exact=true&expected_count=1", "", 200);
        request("GET", "/trash", "", "", 200);
        request("DELETE", path, "s", "", 400);
        request("DELETE", path, "none?match=m", "", 404);
        request("DELETE", path, "s?match=n&expected_count=2", "", 409);
        validate("DELETE", path, server.delete(BASE + "/series/job/s?match=n", "Sec-Fetch-Site: cross-site"), 403);
        for (Map.Entry<Integer, RuntimeException> failure : appendFailures().entrySet()) {
            server.log.failAppends(failure.getValue());
            request("DELETE", path, "s?match=n", "", failure.getKey());
        }
        server.log.clear();
    }

    private void exerciseTrashEndpoints() throws IOException {
        request("GET", "/groups", "?search=often", "", 200);
        request("DELETE", "/groups", "?search=often&expected_count=1", "", 200);
        String query = "?search=often&max_age_seconds=600&deletion="
                + request("GET", "/trash", "", "", 200).at("/deletions/0/id");
        request("GET", "/trash", query, "", 200);
        request("GET", "/trash", "?deletion=last", "", 400);
        request("POST", "/trash/restore", "", "", 400);
        request("POST", "/trash/restore", query + "&all=true", "", 200);
        validate(
                "POST",
                "/trash/restore",
                server.post(BASE + "/trash/restore?all=true", "", "Origin: http://evil"),
                403);
        server.delete("/metrics/job/often");
        Map<Integer, RuntimeException> failures = new TreeMap<>(appendFailures());
        failures.put(507, new StoreFullException("the disk of n1 is nearly full"));
        for (Map.Entry<Integer, RuntimeException> failure : failures.entrySet()) {
            server.log.failAppends(failure.getValue());
            request("POST", "/trash/restore", "?all=true", "", failure.getKey());
        }
    }

    private void exerciseStatusEndpoints() throws IOException {
        for (String path : List.of("/cluster", "/status", "/openapi.json")) {
            request("GET", path, "", "", 200);
            request("GET", path, "?unknown=1", "", 400);
        }
        server.status = Optional.empty();
        request("GET", "/cluster", "", "", 200);
    }

    private void exerciseStartingNode(Path directory) throws IOException {
        Path users = Files.writeString(
                directory.resolve("web.yml"),
                "basic_auth_users: {a: $2y$04$IEgWgBuj8E47NmgHNysSMO/PpUNZafWbgyH9SBB969vcEo2m29Fge}");
        String credentials = "Authorization: Basic " + Base64.getEncoder().encodeToString(Bytes.utf8("a:secret"));
        try (TestServer starting =
                TestServer.builder().webConfig(users).starting().start()) {
            for (String path : List.of("/cluster", "/status", "/refused-pushes")) {
                validate("GET", path, starting.get(BASE + path, credentials), 503);
            }
        }
    }

    private void exerciseApiWithRules() throws IOException {
        server.log.clear();
        server.put("/metrics/job/old", "m 1\n");
        server.applyRules("rules: [{match: '{}', aggregate: true, max_groups: 1, expire_after: 1s}]");
        server.log
                .append(new Command.Expire(0, 0, List.of(TestPushes.key("old"))))
                .join();
        assertThat(request("GET", "/groups", "", "", 200)
                        .at("/groups/0/expired")
                        .asBoolean())
                .isTrue();
        String push = "{\"pushes\":[{\"labels\":{\"job\":\"a\"},\"method\":\"PUT\",\"body\":\"m 1\\n\"}]}";
        validate("POST", "/push", server.post(BASE + "/push", push, JSON, "Idempotency-Key: k"), 200);
        validate(
                "POST",
                "/push",
                server.post(BASE + "/push", push.replace("m 1", "m 2"), JSON, "Idempotency-Key: k"),
                422);
        assertThat(server.post(BASE + "/push", push, JSON, "Idempotency-Key: k").header("Quorumgate-Hint"))
                .contains("added before");
        covered.add("post /push Idempotency-Key");
        request("POST", "/push", "", push.replace("\"a\"", "\"b\""), 429);
        server.applyRules("access: [{user: ops, may: admin}]");
        request("GET", "/groups/job/{job}", "a", "", 403);
        for (String path : List.of("/groups", "/jobs", "/refused-pushes", "/trash", "/cluster", "/status")) {
            request("GET", path, "", "", 403);
        }
    }

    /**
     * Returns the HTTP methods of each route, formatted like the {@code Allow} header. OpenAPI can describe only the
     * plain path of a group with one label.
     */
    private static Map<String, String> servedMethodsByPath() {
        Map<String, Set<String>> methods = new TreeMap<>();
        server.routes().stream()
                .filter(route -> route.getPath().startsWith(BASE))
                .forEach(route -> methods.computeIfAbsent(
                                route.getPath()
                                        .substring(BASE.length())
                                        .replaceFirst("/job(@base64)?/\\*", "/job/{job}"),
                                path -> new TreeSet<>(Set.of("OPTIONS")))
                        .add(route.getHttpMethod().name()));
        Map<String, String> served = new TreeMap<>();
        methods.forEach((path, names) -> served.put(path, String.join(", ", names)));
        return served;
    }

    private static Map<Integer, RuntimeException> appendFailures() {
        return Map.of(
                503, new NotAppendedException("no leader"),
                504, new OutcomeUnknownException("no majority"),
                413, new CommandTooLargeException("9 bytes"));
    }

    private JsonNode request(String method, String path, String query, String body, int status) throws IOException {
        String target = path.endsWith("{job}") ? path.replace("{job}", query + body) : path + query;
        String sent = path.endsWith("{job}") ? "" : body;
        for (String parameter : target.substring(target.indexOf('?') + 1).split("&", -1)) {
            if (target.contains("?") && status != 400) {
                covered.add(method.toLowerCase(Locale.ROOT) + " " + path + " "
                        + parameter.split("=", 2)[0]);
            }
        }
        return validate(method, path, server.request(method, BASE + target, sent, JSON), status);
    }

    /**
     * Validates a response against its schema in {@code openapi.json}, records the status as covered, and returns the
     * parsed body.
     */
    private JsonNode validate(String method, String path, Reply reply, int status) throws IOException {
        assertThat(reply.status()).as("%s %s: %s", method, path, reply.text()).isEqualTo(status);
        String pointer =
                "/paths/" + path.replace("/", "~1") + "/" + method.toLowerCase(Locale.ROOT) + "/responses/" + status;
        if (!spec.at(pointer + "/$ref").isMissingNode()) {
            pointer = spec.at(pointer + "/$ref").asText().substring(1);
        }
        String type = reply.header("Content-Type");
        assertThat(type).isEqualTo(status < 300 ? "application/json" : "application/problem+json");
        pointer += "/content/" + type.replace("/", "~1") + "/schema";
        assertThat(spec.at(pointer).isMissingNode())
                .as("%s in the file", pointer)
                .isFalse();
        assertThat(findSchemaViolations(spec.at(pointer), reply.text()))
                .as("%s %s %s: %s", method, path, status, reply.text())
                .isEmpty();
        JsonNode response = MAPPER.readTree(reply.text());
        if (status >= 400) {
            assertThat(response.get("status").asInt()).isEqualTo(status);
        }
        covered.add(method.toLowerCase(Locale.ROOT) + " " + path + " " + status);
        return response;
    }

    private List<String> findSchemaViolations(JsonNode schema, String json) {
        ObjectNode fullSchema = schema.deepCopy();
        fullSchema.set("components", spec.get("components"));
        return FACTORY.getSchema(fullSchema).validate(json, InputFormat.JSON).stream()
                .map(Object::toString)
                .toList();
    }

    /**
     * Returns every parameter and response status that {@code openapi.json} documents, each prefixed with its method
     * and path.
     */
    private Set<String> documentedCases() {
        Set<String> documented = new TreeSet<>();
        spec.get("paths")
                .fields()
                .forEachRemaining(path -> path.getValue().fields().forEachRemaining(operation -> {
                    if (operation.getKey().equals("parameters")) {
                        return;
                    }
                    String name = operation.getKey() + " " + path.getKey() + " ";
                    operation
                            .getValue()
                            .get("responses")
                            .fieldNames()
                            .forEachRemaining(status -> documented.add(name + status));
                    operation
                            .getValue()
                            .path("parameters")
                            .forEach(parameter -> documented.add(name
                                    + (parameter.has("$ref")
                                            ? spec.at(parameter
                                                            .get("$ref")
                                                            .asText()
                                                            .substring(1))
                                                    .get("name")
                                                    .asText()
                                            : parameter.get("name").asText())));
                }));
        return documented;
    }

    private static JsonNode readJsonResource(String resource) {
        try {
            return MAPPER.readTree(OpenApiTest.class.getResource(resource));
        } catch (IOException e) {
            throw new AssertionError(resource + " is not JSON", e);
        }
    }
}
