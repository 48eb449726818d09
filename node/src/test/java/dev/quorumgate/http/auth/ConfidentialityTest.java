package dev.quorumgate.http.auth;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.cluster.log.ReadUnavailableException;
import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.cluster.model.RaftStatus;
import dev.quorumgate.cluster.model.RefusedPush;
import dev.quorumgate.cluster.model.SampleReport;
import dev.quorumgate.common.text.Reason;
import dev.quorumgate.config.AddressRange;
import dev.quorumgate.config.NodeConfig;
import dev.quorumgate.http.Bytes;
import dev.quorumgate.http.JobFixture;
import dev.quorumgate.http.Reply;
import dev.quorumgate.http.TestServer;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.command.LogFormat;
import io.javalin.event.HandlerMetaInfo;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Goal: no response tells a client about another team, or shows it details that it may not read.
 *
 * <p>Method: the teams otter and zebra provoke every kind of failure. The tests then call every registered route,
 * follow the links of the pages, and search all responses. A new route is therefore covered without a change here.
 */
@Tag("slow")
class ConfidentialityTest {
    /** The bcrypt hash of "secret", at the lowest cost factor. */
    private static final String HASH = "$2y$04$IEgWgBuj8E47NmgHNysSMO/PpUNZafWbgyH9SBB969vcEo2m29Fge";

    private static final String ANONYMOUS = "";

    private static final String ACCESS = """
            access:
              - {user: otter, match: '{job=~"otter-.*"}', may: [push, delete, scrape]}
              - {user: otter, match: '{owner="otter"}', may: [push, delete, scrape]}
              - {user: viewer, match: '{job=~"otter-.*"}', may: scrape}
              - {user: zebra, match: '{job=~"zebra-.*"}', may: [push, delete, scrape]}
              - {user: zebra, match: '{job="common",zone="7",owner=""}', may: push}
              - {user: prometheus, may: scrape}
              - {user: ops, may: admin}
            """;

    private static final String RULES = """
            rules:
              - {match: '{job=~"otter-full|zebra-full"}', max_groups: 1}
              - {match: '{job=~"otter-big|zebra-big"}', max_series: 10, failed_when: 'zebra_errors > 0', grace: 7m}
              - {match: '{job=~"otter-own.*"}', max_groups: 1}
              - {match: '{job="zebra-nightly"}', schedule: '@daily'}
            """;

    /** The other team's names, and the sentences that give its size. */
    private static final List<String> OTHER_TEAM = List.of(
            "zebra-job",
            "zebra-full",
            "zebra-big",
            "zebra_errors",
            "zebra-nightly",
            "zebra-help",
            "zebra-alarm",
            "user \"zebra\"",
            "{job=\"common\",zone=\"7\"}",
            "its groups have 2",
            "2 of 10 series",
            "is reached: there are");

    private static final List<String> DETAILS = List.of(
            "HIDDEN-OUTPUT",
            "HIDDEN-LOG",
            "HIDDEN-LINE",
            "HIDDEN-EARLIER",
            "HIDDEN-TWICE",
            "HIDDEN-TIMESTAMP",
            "HIDDEN_POINT",
            "HIDDEN-RESULT",
            "HIDDEN-SETTING",
            "HIDDEN-SCHEDULE",
            "203.0.113.");

    private static final List<String> READ_QUERIES =
            List.of("", "?job=otter-ping", "?collect[]=jobs", "?collect[]=node");
    private static final List<String> WRITE_QUERIES =
            List.of("", "?dry_run=true", "?all=true", "?all=true&dry_run=true", "?job=otter-big");

    private static final String COUNTER = "# TYPE shared counter\nshared 1\n";
    private static final String MULTI_PUSH = "{\"pushes\":[{\"labels\":{\"job\":\"otter-multi\"},\"method\":\"PUT\","
            + "\"body\":\"# TYPE shared counter\\nshared 1\\n\"}]}";

    private static final Pattern LINK = Pattern.compile("href=\"((?!docs|static/|\\w+:)[^\"#]+)");

    @TempDir
    private Path directory;

    @SuppressWarnings("NullAway.Init") // each test starts its own kind of server
    private JobFixture fixture;

    @SuppressWarnings("NullAway.Init")
    private TestServer server;

    private String address = "203.0.113.1";

    @AfterEach
    void stop() {
        fixture.close();
    }

    @Test
    void teamLearnsNothingAboutAnotherTeam() throws IOException {
        start(withPasswords()).applyRules(ACCESS + RULES);
        provokeConflicts();
        provokeFailures("otter");
        raiseEveryAlarm();

        assertEachOccurs(readEverything("ops"), OTHER_TEAM);
        Map<String, String> responses = readEverything("otter");
        assertThat(responses.get("/rules"))
                .as("the team's own rules stay complete")
                .contains("{job=~\"otter-own.*\"}", "1 of 1 groups", "grace: 7m");
        assertThat(responses.get("/api/v2/jobs"))
                .contains("a group that you may not read holds it as gauge", "group {job=\"otter-big\"} holds it");
        assertThat(responses.get("/metrics")).contains("# HELP helped otter-help");
        responses.putAll(writeEverywhere("otter"));
        assertNoneContains(responses, List.of("zebra"));
        assertNoneContains(responses, OTHER_TEAM);
        assertNoneContains(readEverything("viewer"), OTHER_TEAM);
        assertThat(send("prometheus", "GET", "/api/v2/jobs", "").text()).contains("zebra-job\\\"} holds it as gauge");
    }

    @Test
    void detailsNeedPermissionToPush() throws IOException {
        start(withPasswords()).applyRules(ACCESS);
        provokeFailures("otter");

        assertDetailsShown("ops");
        assertDetailsShown("otter");
        assertDetailsHidden("viewer");
        assertDetailsHidden("prometheus");
        server.applyRules("rules: []");
        assertDetailsShown("prometheus");
    }

    @Test
    void anonymousClientNeedsExplicitAdminPermissionForDetails() throws IOException {
        start(TestServer.builder());
        provokeFailures(ANONYMOUS);

        assertDetailsHidden(ANONYMOUS);
        assertThat(fixture.runCli("job", "list", "--job=otter-ping").err()).contains("HIDDEN-OUTPUT");
        assertThat(fixture.runCli("job", "list", "--job=otter-line").toString()).contains("HIDDEN-LINE");
        server.applyRules("access: [{user: '*', may: [push, delete, scrape]}]");
        assertDetailsHidden(ANONYMOUS);
        server.grantAdminToEveryone();
        assertDetailsShown(ANONYMOUS);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            rows SECRET                | expected float as value
            seconds 7654,321           | the decimal separator is a point
            seconds 765,432            | if it is a decimal comma
            rows{a-b="SECRET"} 1       | after label name
            '# TYPE a gauge SECRET 1'  | unknown metric type
            quorumgate_x{a="SECRET"} 1 | is reserved
            rows{__a="SECRET"} 1       | a label with an invalid name
            SECRET{a="SECRET} 1        | contains unescaped new-line
            """)
    void openGatewayExplainsRejectionWithoutQuotingIt(String body, String explanation) throws IOException {
        start(TestServer.builder());
        assertThat(send(ANONYMOUS, "PUT", "/metrics/job/a", body + "\n").status())
                .isEqualTo(400);

        for (String target : List.of("/job?name=a", "/api/v2/jobs", "/api/v2/refused-pushes")) {
            assertThat(send(ANONYMOUS, "GET", target, "").text())
                    .contains(explanation)
                    .doesNotContain("SECRET", "7654,", "765.432", "log in");
        }
    }

    @Test
    void reasonsOfLogFormat13AreHidden() throws IOException {
        start(TestServer.builder());
        server.log.useFormat(LogFormat.LASTING_RUNS);
        provokeFailures(ANONYMOUS);

        assertThat(fixture.runCli("job", "list", "--job=otter-line").toString()).contains("HIDDEN-LINE");
        assertNoneContains(readEverything(ANONYMOUS), DETAILS);
        assertThat(send(ANONYMOUS, "GET", "/job?name=otter-line", "").text()).contains("the reason is hidden");
    }

    @Test
    void startingNodeGrantsNothingBeforeItKnowsTheRules() throws IOException {
        start(withPasswords().starting());
        // The node has replayed a push, but not yet the rules.
        send("zebra", "PUT", "/metrics/job/zebra-job", "m 1\n");
        send("zebra", "PUT", "/metrics/job/zebra-job", "m x\n");
        raiseEveryAlarm();
        server.log.failReads(new ReadUnavailableException("behind"));

        for (String path : List.of("/status", "/api/v1/status", "/api/v2/status", "/cluster", "/api/v2/cluster")) {
            assertRulesUnknown(send("otter", "GET", path, ""));
        }
        assertRulesUnknown(send("otter", "POST", "/-/quit", ""));
        assertRulesUnknown(send("otter", "GET", "/metrics?collect%5B%5D=node", ""));
        assertNoneContains(readEverything("otter"), List.of("zebra", "log.level"));

        server.applyRules(ACCESS);
        assertThat(send("otter", "POST", "/-/quit", "").status()).isEqualTo(403);
        assertThat(send("ops", "POST", "/-/quit", "").status()).isEqualTo(200);
    }

    @Test
    void startingNodeShowsAnonymousClientOnlyItsMembers() throws IOException {
        start(TestServer.builder().starting());
        server.status = Optional.of(
                new RaftStatus(RaftStatus.Role.FOLLOWER, Optional.empty(), 7, 41, 40, -1, TestServer.MEMBERS));

        assertRulesUnknown(server.get("/api/v2/status"));
        assertRulesUnknown(server.post("/-/quit", ""));
        assertThat(server.get("/cluster").status()).isEqualTo(200);
        assertThat(server.get("/api/v2/cluster").status()).isEqualTo(200);

        server.put("/metrics/job/a", "m 1\n");
        assertThat(server.get("/api/v2/status").status())
                .as("a node that restarts without a quorum uses its stored state")
                .isEqualTo(200);

        server.status = Optional.of(
                new RaftStatus(RaftStatus.Role.NON_VOTER, Optional.empty(), 7, 41, 40, -1, TestServer.MEMBERS));
        assertRulesUnknown(server.get("/api/v2/status"));
    }

    private void provokeConflicts() throws IOException {
        accept(
                "otter",
                "PUT",
                "/metrics/job/otter-big",
                "# TYPE own gauge\nown 1\n# HELP helped otter-help\nhelped 1\n");
        accept("otter", "PUT", "/metrics/job/otter-deleted", "# TYPE gone gauge\ngone 1\n");
        accept("otter", "DELETE", "/metrics/job/otter-deleted", "");
        accept("otter", "PUT", "/metrics/job/otter-series", "# TYPE lost gauge\nlost 1\nkept 1\n");
        accept("otter", "DELETE", "/api/v2/series/job/otter-series?match=lost", "");
        accept("otter", "PUT", "/metrics/job/otter-own", "m 1\n");
        accept("zebra", "PUT", "/metrics/job/zebra-job", """
                # TYPE shared gauge
                shared 1
                # TYPE gone counter
                gone 1
                # TYPE lost counter
                lost 1
                # TYPE exported counter
                exported 1
                # TYPE clash summary
                clash_sum 1
                clash_count 1
                # HELP helped zebra-help
                helped 1
                """);
        accept("zebra", "PUT", "/metrics/job/zebra-full", "m 1\n");
        accept("zebra", "PUT", "/metrics/job/zebra-big", "");
        accept("zebra", "PUT", "/metrics/job/common/zone/7", "twice{owner=\"otter\"} 1\n");
        assertThat(send("zebra", "PUT", "/metrics/job/otter-big", "m 1\n").status())
                .isEqualTo(403);

        reject("PUT", "/metrics/job/otter-type", COUNTER, "zebra-job");
        reject("PUT", "/metrics/job/otter-clash", "# TYPE clash_count gauge\nclash_count 1\n", "zebra-job");
        reject("PUT", "/metrics/job/otter-several", COUNTER + "# TYPE gone gauge\ngone 1\n", "2 error(s)");
        reject("PUT", "/metrics/job/common/owner/otter", "twice{zone=\"7\"} 1\n", "{job=\"common\",zone=\"7\"}");
        reject("POST", "/api/v2/push", MULTI_PUSH, "zebra-job");
        reject("POST", "/api/v2/push?dry_run=true", MULTI_PUSH, "zebra-job");
        reject("POST", "/v1/metrics", export("otter-export", "exported", ""), "zebra-job");
        reject("PUT", "/metrics/job/otter-full", "m 1\n", "zebra-full");
        reject("POST", "/ping/job/otter-full/instance/a", "", "zebra-full");
        reject("PUT", "/metrics/job/otter-big/instance/a", series(10), "its groups have 2");
        reject("PUT", "/metrics/job/otter-huge", series(200), "is reached: there are");
        reject("POST", "/api/v2/trash/restore?search=otter-deleted", "", "zebra-job");
        reject("POST", "/api/v2/trash/restore?search=otter-series", "", "zebra-job");

        assertThat(send("otter", "PUT", "/metrics/job/otter-own2", "m 1\n").text())
                .contains("rule 3 {job=~\"otter-own.*\"} has max_groups: 1; it matches 1 already");
        assertThat(send("otter", "PUT", "/metrics/job/otter-self", "# TYPE own counter\nown 1\n")
                        .text())
                .contains("group {job=\"otter-big\"} holds it as gauge");
    }

    /** Leaves all {@link #DETAILS} behind. */
    private void provokeFailures(String user) throws IOException {

        accept(user, "POST", "/ping/job/otter-hung/start?max_duration=1m", "HIDDEN-LOG");
        fixture.backdate("0S");
        accept(user, "POST", "/ping/job/otter-ping/3?expected_every=1d", "HIDDEN-OUTPUT");
        accept(user, "GET", "/ping/job/otter-result?s=HIDDEN-RESULT&grace=HIDDEN-SETTING", "");
        accept(user, "GET", "/ping/job/otter-zone?schedule=TZ=HIDDEN-SCHEDULE", "");
        accept(user, "GET", "/ping/job/otter-name?expected_every%3DHIDDEN-SETTING", "");
        accept(user, "GET", "/ping/job/otter-schedule?expected_every=HIDDEN-SCHEDULE", "");
        for (int i = 0; i < 5; i++) {
            address = "203.0.113." + (1 + i % 2);
            Reply reply = send(user, "PUT", "/metrics/job/otter-hosts", "m 1\n");
            if (i == 4) {
                assertThat(reply.header("Quorumgate-Hint")).startsWith(user.isEmpty() ? "another host" : "host 203.");
            }
        }
        Map.of(
                        "otter-line", "m HIDDEN-LINE\n",
                        "otter-twice", "m{a=\"HIDDEN-TWICE\"} 1\nm{a=\"HIDDEN-TWICE\"} 2\n",
                        "otter-timestamp", "m{a=\"HIDDEN-TIMESTAMP\"} 1 1000\n",
                        "otter-recovered", "m{a=\"HIDDEN-EARLIER\"} 1 1000\n")
                .forEach((job, body) -> assertThat(
                                send(user, "PUT", "/metrics/job/" + job, body).text())
                        .as("the sender sees its own line")
                        .contains("HIDDEN-"));
        accept(user, "PUT", "/metrics/job/otter-recovered", "m 1\n");
        assertThat(send(user, "POST", "/v1/metrics", export("otter-point", "valid", "HIDDEN_POINT"))
                        .text())
                .contains("HIDDEN_POINT");
        for (Map<String, String> labels : List.of(Map.of("job", "otter-ping"), Map.<String, String>of())) {
            Optional<GroupingKey> key = RefusedPush.toGroupingKey(labels);
            server.refusals.add(new RefusedPush(
                    Instant.now(), "n1", address, "PUT /metrics", key, false, 401, Reason.of("wrong password"), 1));
        }
    }

    private void raiseEveryAlarm() {
        SampleReport report = SampleReport.of(TestServer.NODE);
        for (Alarm.Kind kind : Alarm.Kind.values()) {
            // A diverged node shows no data, which would leave nothing to search.
            if (kind != Alarm.Kind.DIVERGED) {
                report.alarm(kind, "caused by zebra-alarm");
            }
        }
        server.report = report.build();
        server.useRealTime();
    }

    private void assertDetailsShown(String user) {
        Map<String, String> responses = readEverything(user);
        assertEachOccurs(responses, DETAILS);
        responses.keySet().removeIf(target -> !target.startsWith("/metrics"));
        assertNoneContains(responses, DETAILS);
    }

    private void assertDetailsHidden(String user) {
        Map<String, String> responses = readEverything(user);
        assertNoneContains(responses, DETAILS);
        for (String target : List.of("/job?name=otter-ping", "/api/v2/jobs?job=otter-ping", "/group?job=otter-ping")) {
            assertThat(responses.get(target)).contains("exit code 3", "quorumgate job list --job=otter-ping");
        }
        for (String target : List.of("/", "/refused", "/api/v2/jobs", "/api/v2/refused-pushes", "/metrics")) {
            assertThat(responses.get(target))
                    .contains("line 1: expected float as value", "this push contains it twice");
        }
        for (String search : List.of("/api/v2/jobs?search=", "/api/v2/groups?search=", "/?q=", "/refused?q=")) {
            assertThat(send(user, "GET", search + "hidden-", "").text()).doesNotContain("otter-");
            assertThat(send(user, "GET", search + "otter-p", "").text()).contains("otter-ping");
        }
    }

    private static void assertRulesUnknown(Reply reply) {
        assertThat(reply.status()).isEqualTo(503);
        assertThat(reply.text()).contains("does not know the access rules");
    }

    private static void assertEachOccurs(Map<String, String> responses, List<String> secrets) {
        assertThat(secrets)
                .allMatch(secret -> responses.values().stream().anyMatch(text -> text.contains(secret)), "is shown");
    }

    private static void assertNoneContains(Map<String, String> responses, List<String> secrets) {
        List<String> leaks = new ArrayList<>();
        responses.forEach((request, response) -> response.lines()
                .filter(line -> secrets.stream().anyMatch(line::contains))
                .forEach(line -> leaks.add(request + ": " + line)));
        assertThat(leaks).isEmpty();
    }

    /** Returns the response to every GET route that changes nothing, and to every link in these responses. */
    private Map<String, String> readEverything(String user) {
        Deque<String> targets = new ArrayDeque<>();
        server.routes().stream()
                .filter(route -> route.getHttpMethod().name().equals("GET"))
                .filter(route -> !route.getPath().matches("/(ping|static)/.*"))
                .forEach(route -> targets.addAll(targetsOf(route, READ_QUERIES)));
        Map<String, String> responses = new LinkedHashMap<>();
        for (String target = targets.poll(); target != null; target = targets.poll()) {
            if (!responses.containsKey(target)) {
                Reply reply = send(user, "GET", target, "");
                responses.put(target, unescape(reply));
                // Searches and orders only repeat the lists, in endless combinations.
                LINK.matcher(reply.text())
                        .results()
                        .map(link -> "/" + link.group(1).replace("&amp;", "&").replaceFirst("^\\./", ""))
                        .filter(link -> !link.matches(".*[?&](q|sort|state|failing)=.*"))
                        .forEach(targets::add);
            }
        }
        return responses;
    }

    /** Returns the response of every route to bodies that conflict with the other team's. */
    private Map<String, String> writeEverywhere(String user) {
        Map<String, String> responses = new LinkedHashMap<>();
        for (HandlerMetaInfo route : server.routes()) {
            String method = route.getHttpMethod().name();
            List<String> bodies = method.matches("PUT|POST")
                    ? List.of(COUNTER, MULTI_PUSH, export("otter-export", "exported", ""))
                    : List.of("");
            for (String target : targetsOf(route, method.equals("GET") ? List.of("") : WRITE_QUERIES)) {
                bodies.forEach(body ->
                        responses.put(method + " " + target + " " + body, unescape(send(user, method, target, body))));
            }
        }
        return responses;
    }

    private static List<String> targetsOf(HandlerMetaInfo route, List<String> queries) {
        String path = ("/" + route.getPath())
                .replaceFirst("^//", "/")
                .replace("@base64/*", "@base64/b3R0ZXItdHdpY2U")
                .replaceAll("\\*|\\{.*?}|<.*?>", "otter-big");
        return queries.stream().map(path::concat).toList();
    }

    /** Returns the headers and the body without JSON and HTML escapes. */
    private static String unescape(Reply reply) {
        return reply.toString().replaceAll("\\\\+\"|&#34;|&quot;", "\"");
    }

    /** Checks that a request is rejected without naming the other team, which it does for an admin. */
    private void reject(String method, String target, String body, String adminText) {
        assertThat(unescape(send("ops", method, target, body))).contains(adminText);
        assertThat(unescape(send("otter", method, target, body)))
                .containsPattern("a group that you may not read|shared rule \\d has max_|is reached: the limit is")
                .doesNotContain(OTHER_TEAM);
    }

    private void accept(String user, String method, String target, String body) {
        Reply reply = send(user, method, target, body);
        assertThat(reply.status()).as("%s: %s", target, reply).isIn(200, 202);
    }

    private Reply send(String user, String method, String target, String body) {
        try {
            return server.request(
                    method,
                    target,
                    body,
                    "X-Forwarded-For: " + address,
                    "Content-Type: " + (body.startsWith("{") ? "application/json" : "text/plain"),
                    user.isEmpty()
                            ? "X: anonymous"
                            : "Authorization: Basic "
                                    + Base64.getEncoder().encodeToString(Bytes.utf8(user + ":secret")));
        } catch (IOException e) {
            throw new UncheckedIOException(method + " " + target, e);
        }
    }

    private static String series(int count) {
        return IntStream.range(0, count).mapToObj(i -> "m{i=\"" + i + "\"} 1\n").collect(Collectors.joining());
    }

    /** Returns an OTLP export of a gauge and, unless its name is empty, of an invalid sum. */
    private static String export(String job, String first, String second) {
        String gauge = "{'name':'%s','gauge':{'dataPoints':[{'asDouble':1,'timeUnixNano':'1700000000000000000'}]}}";
        return ("{'resourceMetrics':[{'resource':{'attributes':[{'key':'service.name','value':{'stringValue':'" + job
                        + "'}}]},'scopeMetrics':[{'metrics':[" + gauge.replace("%s", first)
                        + (second.isEmpty()
                                ? ""
                                : "," + gauge.replace("%s", second).replace("gauge", "sum")) + "]}]}]}")
                .replace('\'', '"');
    }

    private TestServer.Builder withPasswords() throws IOException {
        String users = "basic_auth_users: {otter: H, viewer: H, zebra: H, prometheus: H, ops: H}".replace("H", HASH);
        return TestServer.builder().webConfig(Files.writeString(directory.resolve("web.yml"), users));
    }

    private TestServer start(TestServer.Builder builder) throws IOException {
        long none = NodeConfig.Limits.NONE;
        fixture = new JobFixture(builder.enableAdminApi()
                .enableLifecycleApi()
                .limits(new NodeConfig.Limits(none, 200, none, none, none, none))
                .trustedProxies(new AddressRange(InetAddress.getByName("127.0.0.0"), 8)));
        server = fixture.backdate("2H"); // so that a started run can exceed its time limit
        return server;
    }
}
