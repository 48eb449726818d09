package dev.quorumgate.http.pages;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.cluster.log.ReadUnavailableException;
import dev.quorumgate.http.JobFixture;
import dev.quorumgate.http.Reply;
import dev.quorumgate.http.TestServer;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Verifies that a team can find its jobs in the web UI, and that the job page explains the job's state and shows
 * commands that work when copied.
 */
class JobPageTest {
    private JobFixture scene;
    private TestServer server;

    @BeforeEach
    void start() throws IOException {
        scene = new JobFixture(TestServer.builder());
        server = scene.server;
    }

    @AfterEach
    void stop() {
        scene.close();
    }

    @Test
    void explainsJobStateAndShowsRunsPerCheck() throws IOException {
        scene.backdate("9M").get("/ping/job/a/env/prod/start?expected_every=1d&grace=2h");
        scene.backdate("4M").post("/ping/job/a/env/prod/3?host=%3Cb%3Edb", "<b>disk full");
        scene.backdate("1M").get("/ping/job/a/env/test/0");
        server.grantAdminToEveryone();

        assertThat(fetchJobPage("a"))
                .contains(
                        "until a ping reports a success",
                        "2 checks",
                        "every 1d",
                        "2h, set by a ping",
                        "groups?q=job%3Da")
                .containsSubsequence("Cause", "&lt;b&gt;db", "5 min", "exit code 3", "&lt;b&gt;disk full")
                .doesNotContain("<b>");
        assertThat(fetchJobPage("a&check=" + urlEncode("{env=\"test\",job=\"a\"}")))
                .contains("Runs of env=test", "/ping/job/a/env/test/$code")
                .doesNotContain("disk full");
        assertThat(server.get("/groups?q=job%3D%22a%22").text()).contains("href=\"job?name=a\"");

        String ifNoneMatch = "If-None-Match: " + server.get("/job?name=a").header("ETag");
        assertThat(server.get("/job?name=a", ifNoneMatch).status()).isEqualTo(304);
        server.get("/ping/job/a/env/prod/0");
        assertThat(server.get("/job?name=a", ifNoneMatch).status()).isEqualTo(200);
    }

    @Test
    void flagsFlakyChecksAndShowsTotalCount() throws IOException {
        scene.backdate("9H").applyRules("rules: [{match: '{}', expected_every: 1h}]");
        for (int i = 7; i >= 0; i--) {
            scene.backdate(i + "H").get("/ping/job/a/instance/flaky/" + i % 2);
            server.get("/ping/job/a/instance/" + (i > 4 ? "silent" : "good") + "/0");
        }
        assertThat(fetchJobPage("a")).contains(">flaky</span>", "rules?rule=1#rule-1", "by default");

        for (int i = 0; i < 100; i++) {
            server.get("/ping/job/a/instance/web-" + i + "/0");
        }
        assertThat(fetchJobPage("a")).contains("103 checks", "1–50 of 103");
    }

    @Test
    void sharedLabelsIncludeTheChecksOfLaterPages() throws IOException {
        for (int i = 0; i < 110; i++) {
            server.get("/ping/job/a/env/prod/instance/web-" + i + "/1");
        }
        assertThat(fetchJobPage("a")).contains("Shared labels");

        server.get("/ping/job/a/env/dev/instance/web/0");
        assertThat(fetchJobPage("a")).doesNotContain("Shared labels");
    }

    @Test
    void retiredHostsFailureStaysOutOfRemainingHostsRow() throws IOException {
        for (int hours = 3; hours > 0; hours--) {
            scene.backdate(hours + "H").get("/ping/job/a/instance/x/0?expected_every=1h");
            server.get("/ping/job/a/instance/y/" + (hours == 1 ? 7 : 0));
        }

        assertThat(scene.runCli("job", "retire", "a", "-g", "instance=y").exitCode())
                .isZero();

        assertThat(scene.fetchJobViaCli("a").at("/checks/0/runs").findValuesAsText("result"))
                .containsExactly("ok", "ok", "ok");
    }

    @Test
    void nodeThatIsNotUpToDateDeniesNoJobOrGroup() throws IOException {
        server.log.failReads(new ReadUnavailableException("behind"));

        for (String page : List.of("/job?name=a", "/group?job=a")) {
            Reply reply = server.get(page);
            assertThat(reply.status()).isEqualTo(503);
            assertThat(reply.text()).contains("Not available yet").doesNotContain("No such");
        }
        assertThat(server.get("/").text()).doesNotContain("There are no jobs");
    }

    @Test
    void flagsLearnedIntervalAndSuggestsScheduleOnce() throws IOException {
        for (int hours = 12; hours > 3; hours--) {
            scene.backdate(hours + "H").get("/ping/job/a/instance/x/0");
            server.get("/ping/job/a/instance/y/0");
        }

        assertThat(server.get("/").text()).contains(">learned</span>");
        assertThat(fetchJobPage("a"))
                .containsOnlyOnce("<code>expected_every=1h")
                .contains("learned from its runs", "- match: '{instance=\"x\"", "- match: '{instance=\"y\"");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            x/%24%28echo%29%22%60%20%2A/0              | x/%24%28echo%29%22%60%20%2A/7
            x@base64/YS9i/0                            | x@base64/YS9i/7
            instance/a-29001440-x7k2p/0                | instance/HOST/7
            run/4711/0                                 | run/ID/7
            instance/agent/0?run_labels=instance       | 7?host=HOST
            """)
    void copiedPingCommandReportsAndPreservesExitCode(String pingPath, String expectedPath) throws Exception {
        server.get("/ping/job/a/" + pingPath);
        String line = findMatches(">([^>]*curl -[^<]*)<", fetchJobPage("a")).get(0);

        Process shell = new ProcessBuilder(
                        "bash",
                        "-c",
                        "curl() { echo \"$@\"; return 28; }; hostname() { echo HOST; }; RUN_ID=ID; (exit 7); " + line)
                .start();

        assertThat(new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .contains("-m 10")
                .endsWith("/ping/job/a/" + expectedPath + "\n");
        assertThat(shell.waitFor()).as("the exit code after curl has failed").isEqualTo(7);
    }

    @Test
    void searchFindsAllJobsOfTeam() throws IOException {
        server.applyRules("""
                rules:
                  - {match: '{job="ruled"}', labels: {team: data}}
                  - {match: '{job="awaited",team="data"}', expected_every: 1d}
                  - {match: '{job="stored"}', expected_every: 1d}
                """);
        server.get("/ping/job/ruled/team/web/0");
        server.get("/ping/job/stored/team/data/0");
        server.get("/ping/job/foreign/team/web/0");
        server.get("/ping/job/gone/team/data/0?expected_every=1d");
        server.delete("/metrics/job/gone/team/data");
        server.put("/metrics/job/refused/team/data", "m x\n");

        for (String search : List.of("team=data", "DATA", "team=~d.*")) {
            assertThat(searchJobs(urlEncode(search)))
                    .containsExactlyInAnyOrder("ruled", "awaited", "stored", "gone", "refused");
            assertThat(scene.getJson("jobs?search=" + urlEncode(search)).get("jobs"))
                    .hasSize(5);
        }
        assertThat(searchJobs("team!=data")).containsExactly("foreign");
        assertThat(searchJobs("data&state=failing")).containsExactly("refused");
        assertThat(server.get("/?q=data").text()).contains("./?q=data&amp;state=ok", "href=\"groups?q=data\"");
        assertThat(server.get("/?q=nobody").text()).contains("No jobs match");
    }

    @Test
    void searchFindsHostsOfRuns() throws IOException {
        server.get("/ping/job/failed/1?host=Agent-7");
        server.get("/ping/job/moved/0?host=Agent-7");
        server.get("/ping/job/moved/0?host=agent-8");
        server.get("/ping/job/running/start?host=Agent-7");
        server.get("/ping/job/labeled/host/Agent-7/0?host=other");
        server.get("/ping/job/elsewhere/1?host=agent-9");
        server.get("/ping/job/secret/1?host=Agent-7");
        server.applyRules("access: [{user: '*', match: '{job!=\"secret\"}', may: scrape}]");

        for (String search : List.of("agent-7", "host=Agent-7", "host=~.*-7")) {
            assertThat(searchJobs(urlEncode(search)))
                    .containsExactlyInAnyOrder("failed", "moved", "running", "labeled");
        }
        assertThat(searchJobs("agent-7+job=moved")).containsExactly("moved");
        assertThat(scene.getJson("groups?search=agent-9").get("groups"))
                .as("a deletion would select")
                .isEmpty();
    }

    @Test
    void showsRejectionWithItsLinesAndCaret() throws IOException {
        server.grantAdminToEveryone();
        server.put("/metrics/job/a", "m 1\n");
        server.put("/metrics/job/a", "my-metric 3 <b>\n");
        String excerpt = "line 1, column 3: my-metric 3 &lt;b&gt;\n" + " ".repeat(20) + "^";
        String pattern = "class=\"excerpt\"[^>]*>([^<]*)";

        assertThat(findMatches(pattern, fetchJobPage("a")))
                .as("in the verdict and the runs")
                .containsExactly(excerpt, excerpt);
        for (String path : List.of("/refused", "/groups", "/group?job=a")) {
            assertThat(findMatches(pattern, server.get(path).text())).as(path).containsExactly(excerpt);
        }
        assertThat(server.get("/").text()).contains("my-metric 3").doesNotContain("^");
    }

    @Test
    void offersToRetireOnlyWhatIsStored() throws IOException {
        server.applyRules("""
                rules:
                  - {match: '{job="awaited"}', expected_every: 1d}
                  - {match: '{job="mixed",env="awaited"}', expected_every: 1d}
                """);
        server.get("/ping/job/mixed/env/stored/0");
        server.get("/ping/job/deleted/1?expected_every=1d");
        server.delete("/metrics/job/deleted");
        server.put("/metrics/job/rejected", "m x\n");

        assertThat(fetchJobPage("awaited")).contains("remove its").doesNotContain("data-retire");
        assertThat(fetchJobPage("mixed"))
                .contains("env=awaited", "Retire env=stored")
                .doesNotContain("Retire env=awaited");
        for (String job : List.of("mixed", "deleted", "rejected")) {
            assertThat(fetchJobPage(job)).contains("Retire this job").doesNotContain("remove its");
        }
    }

    /** The last column lists the grants that see the rejection, by their position in the test. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            /metrics/job/report/my-label/x               | 0 2
            /metrics/job@base64/cmVwb3J0/__x/1           | 0 2
            /metrics/job/report/my-label/x/team/a        | 0 1 2
            /metrics/job/report/my-label/x/team/b        | 0
            /metrics/job/report/team/a/instance          | 0 1 2
            /metrics/job/report/daily/team/b             | 0
            /metrics/job/report//team/b/                 | 0
            /metrics/job/report/team@base64/!            | 0
            /metrics/job/report/team/%FF                 | 0
            /metrics/job/report/team/b/x/LONG            | 0
            /ping/job/report/team/a/my-label/x/0         | 0 1 2
            /ping/job/report/team/b/my-label/x/0         | 0
            """)
    void listsInvalidPathUnderItsJobForItsTeamOnly(String path, String expectedGrants) throws IOException {
        assertThat(server.post(path.replace("LONG", "x".repeat(1000)), "m x\n").status())
                .isEqualTo(400);
        List<String> grants = List.of("{job=~\"rep.*\"}", "{team=\"a\"}", "{team!=\"b\"}", "{job=\"other\"}");
        List<String> seeing = new ArrayList<>();

        for (String grant : grants) {
            server.applyRules("access: [{user: '*', match: '" + grant + "', may: scrape}]");
            boolean isListed = server.get("/refused?q=job%3Dreport").text().contains(">400<");
            assertThat(scene.getJson("refused-pushes?job=report").get("refused_pushes"))
                    .hasSize(isListed ? 1 : 0);
            assertThat(server.get("/refused").text().contains(">400<")).isEqualTo(isListed);
            if (isListed) {
                seeing.add(Integer.toString(grants.indexOf(grant)));
            }
        }

        assertThat(String.join(" ", seeing)).isEqualTo(expectedGrants);
    }

    @Test
    void searchFindsRefusedPushesByWhatTheirRowsShow() throws IOException {
        server.put("/metrics/job/a/unpaired", "m 1\n");

        assertThat(server.get("/refused?q=unpaired").text()).contains("odd number of components in label string ...");
        assertThat(server.get("/refused?q=127.0.0.1").text())
                .as("a hidden address")
                .contains("No refused pushes match");
        server.grantAdminToEveryone();
        assertThat(server.get("/refused?q=127.0.0.1").text()).contains("odd number of components");
    }

    @Test
    void showsOnlyPermittedChecksAndActions() throws IOException {
        for (String group : List.of("a/env/prod", "a/env/test", "a/env/secret", "b/env/secret")) {
            server.get("/ping/job/" + group + "/0");
        }
        server.applyRules("""
                rules: [{match: '{job="a",env="secret"}', expected_every: 1d}]
                access:
                  - {user: '*', match: '{env="prod"}', may: [scrape]}
                  - {user: '*', match: '{env="test"}', may: [scrape, delete]}
                """);

        assertThat(fetchJobPage("a"))
                .containsOnlyOnce("data-retire")
                .contains("Retire env=test")
                .doesNotContain("secret");
        assertThat(searchJobs("secret")).isEmpty();
        assertThat(fetchJobPage("b")).contains("No such job", "trash?q=job%3Db");
        for (String path : List.of("/job", "/job?name=b", "/job?name=%00")) {
            assertThat(server.get(path).status()).isEqualTo(404);
        }
    }

    @Test
    void runsTableListsEveryRunOfEveryHost() throws IOException {
        for (int night = 9; night >= 0; night--) {
            scene.backdate(24 * night + "H2M").get("/ping/job/a/instance/x/0");
            scene.backdate(24 * night + "H1M").get("/ping/job/a/instance/y/0");
            server.put("/metrics/job/pushing", "m 1\n");
        }

        assertThat(fetchRunsTable("a")).isEqualTo("ok instance=y;ok instance=x;".repeat(10));
        assertThat(fetchJobPage("a")).contains("<small>20 ok");
        assertThat(fetchRunsTable("pushing")).isEqualTo("ok ;".repeat(10));
    }

    @Test
    void collapsesConsecutiveMissedRunsOfCheck() throws IOException {
        String runsOfX = "0000__0____";
        for (int night = 0; night < runsOfX.length(); night++) {
            scene.backdate((24 * (runsOfX.length() - night) - 12) + "H");
            server.get("/ping/job/a/instance/y/" + (night == 6 || night == 8 ? 1 : 0) + "?expected_every=1d&grace=1h");
            if (runsOfX.charAt(night) == '0') {
                server.get("/ping/job/a/instance/x/0?expected_every=1d&grace=1h");
            }
        }
        String expectedRunsOfX = "missed instance=x;ok instance=x;missed instance=x;" + "ok instance=x;".repeat(4);
        String checkQuery = "a&check=" + urlEncode("{instance=\"x\",job=\"a\"}");

        assertThat(fetchRunsTable("a").replaceAll("\\w+ instance=y;", "")).isEqualTo(expectedRunsOfX);
        assertThat(fetchJobPage("a")).contains("At least 3 runs since");
        assertThat(fetchRunsTable(checkQuery)).isEqualTo(expectedRunsOfX.replace("missed instance=x", "missed "));
        assertThat(fetchJobPage(checkQuery)).containsSubsequence(">4 runs since", ">2 runs since");
    }

    @Test
    void showsLowerBoundWhenMissedRunsExceedTimeline() throws IOException {
        scene.backdate("100H").get("/ping/job/a/0?expected_every=1h");

        assertThat(fetchRunsTable("a")).isEqualTo("missed ;ok ;");
        assertThat(fetchJobPage("a")).contains("At least 20 runs since");
    }

    @Test
    void listsPushesWithStaleLastSuccessAsFailedRuns() throws IOException {
        scene.backdate("6H").applyRules("rules: [{match: '{}', expected_every: 1h, last_success: done}]");
        long success = Instant.now().minus(Duration.ofHours(4)).getEpochSecond();
        for (int hours = 4; hours >= 0; hours--) {
            scene.backdate(hours + "H").put("/metrics/job/a", "done " + success + "\n");
        }

        assertThat(fetchRunsTable("a")).isEqualTo("failed ;".repeat(4) + "ok ;");
    }

    @Test
    void paginatesChecksWithSameJobStateOnEveryPage() throws IOException {
        for (int i = 0; i <= 300; i++) {
            scene.backdate((400 - i) + "S").get("/ping/job/a/env/prod/instance/web-" + i + (i == 300 ? "/3" : "/0"));
        }
        String retirePattern = "data-retire=\"([^\"]*check=[^\"]*)";
        List<String> links = new ArrayList<>();
        for (int offset = 0; offset <= 300; offset += 50) {
            String page = fetchJobPage("a&offset=" + offset);
            assertThat(page)
                    .contains("verdict failing", "<strong>instance=web-300:", "Shared labels")
                    .doesNotContain("env=prod");
            links.addAll(findMatches(retirePattern, page));
        }

        assertThat(links).hasSize(301).doesNotHaveDuplicates();
        String checkPage =
                fetchJobPage("a&offset=50&check=" + urlEncode("{env=\"prod\",instance=\"web-1\",job=\"a\"}"));
        assertThat(checkPage).contains("Runs of instance=web-1 ", "%7D&amp;offset=50", "%7D&amp;offset=100");
        assertThat(findMatches(retirePattern, checkPage)).isEqualTo(links.subList(50, 100));
        assertThat(server.post("/" + links.get(300).replace("&amp;", "&"), "").status())
                .isEqualTo(200);
        assertThat(fetchJobPage("a&offset=300")).contains("251–300 of 300");
        assertThat(server.get("/job?name=a&offset=x").status()).isEqualTo(400);
    }

    @Test
    void copiedCommandsUseCredentialsOnlyWithAuthentication(@TempDir Path directory) throws IOException {
        Path config = Files.writeString(
                directory.resolve("web.yml"),
                "basic_auth_users: {etl: $2y$04$IEgWgBuj8E47NmgHNysSMO/PpUNZafWbgyH9SBB969vcEo2m29Fge}\n");
        String user = "Authorization: Basic ZXRsOnNlY3JldA==";
        try (TestServer secured = TestServer.builder().webConfig(config).start().useRealTime()) {
            for (String path : List.of("/", "/job?name=a", "/group?job=a")) {
                assertThat(secured.get(path, user).text())
                        .contains("curl -K /etc/quorumgate.curl -fsS", "user = NAME:PASSWORD");
                assertThat(server.get(path).text()).contains("curl -fsS").doesNotContain("quorumgate.curl");
                secured.get("/ping/job/a/0", user);
                server.get("/ping/job/a/0");
            }
        }
    }

    @Test
    void jobListShowsOnlyPermittedTeams() throws IOException {
        for (String group : List.of("ruled/team/web/0", "a/team/%3Cb%3E/1", "a/team/secret/1", "none/0")) {
            server.get("/ping/job/" + group);
        }
        server.put("/metrics/job/refused/team/ml", "m x\n");
        server.applyRules("""
                rules:
                  - {match: '{job="ruled"}', labels: {team: data}}
                  - {match: '{job="awaited",team="ops"}', expected_every: 1d}
                  - {match: '{job="awaited",team="secret"}', expected_every: 1d}
                access: [{user: '*', match: '{team!="secret"}', may: [scrape]}]
                """);
        String list = server.get("/").text();

        assertThat(findMatches(">team </span>([^<]*)", list))
                .containsExactlyInAnyOrder("data", "&lt;b&gt;", "ops", "ml");
        assertThat(list).contains("exit code 1").doesNotContain("Run failed", "secret");
    }

    /** Returns the result and the host of each row in the runs table. */
    private String fetchRunsTable(String name) throws IOException {
        return findMatches("class=\"result-\\w+\">(\\w+</td>\\s*<td[^<]*)", fetchJobPage(name)).stream()
                .map(row -> row.replaceAll("(?s)<.*>", " ") + ";")
                .collect(Collectors.joining());
    }

    private String fetchJobPage(String name) throws IOException {
        return server.get("/job?name=" + name).text();
    }

    private List<String> searchJobs(String query) throws IOException {
        return findMatches(
                "class=\"job-name\"[^>]*>([^<]*)", server.get("/?q=" + query).text());
    }

    private static List<String> findMatches(String pattern, String page) {
        return Pattern.compile(pattern)
                .matcher(page)
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    private static String urlEncode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }
}
