package dev.quorumgate.http.push;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.quorumgate.gateway.push.Ping;
import dev.quorumgate.http.JobFixture;
import dev.quorumgate.http.TestServer;
import dev.quorumgate.http.server.RequestPath;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.rules.JobSettings;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Goal: a ping URL is read in our syntax or that of another monitoring tool, and a result that cannot be read is a
 * failure that the sender's next success clears.
 */
class PingUrlSyntaxTest {
    private JobFixture scene;

    @BeforeEach
    void start() throws IOException {
        scene = new JobFixture(TestServer.builder());
    }

    @AfterEach
    void stop() {
        scene.close();
    }

    @ParameterizedTest
    @CsvSource({
        "?status=down, failed",
        "?state=fail, failed",
        "/0?status=error, failed",
        "?create=1/fail, failed",
        "?create=1/3, failed",
        "?expected_every=1d/fail?create=1, failed",
        "?expected_every=1d/start?create=1, ''",
        "?expected_every=1d/log?create=1, ''",
        "?expected_every=1d?create=1, ok",
        "?expected_every=1d&run_labels=/2?rid=7, failed",
        "?schedule=0+3+*+*+?/fail?create=1, failed",
        "?schedule=0+3+?+*+*, ok",
        "?expected_every=1d?status=down&msg=fail, failed",
        "?expected_every=1d?status=up&msg=finish, ok",
        "?status=up&msg=OK&ping=?status=down&msg=fail, failed",
        "?env=prod?status=down&msg=fail, failed",
        "?rid=42?status=down&msg=disk+full, failed",
        "?rid=42/fail?create=1&rid=x, failed",
        "?rid=http://ci/build?s=7, ok",
        "?msg=checked+/api?status=down, ok",
        "?url=http://example.org/?status=500, ok",
        "?host=a%3Fstatus=down, ok",
        "?rid=728b3763-ea80-4113-9fc0-f49b3adf226a/1, failed",
        "?rid=728b3763ea8041139fc0f49b3adf226a/-1, failed",
        "?create=1/3221225477, failed",
        "?create=1/KILL, failed",
        "/0?rid=8123456/1, ok",
        "?rid=8123456/1&host=a, ok",
        "?rid=8123456%2F1, ok",
        "?exit_code=0&rid=8123456/1, ok",
        "?url=http://ci/build/4711, ok",
        "?month=2026/01, ok",
        "?msg=copied+3/5, ok",
        "?team=a/0, ok",
        "?status=200, ok",
        "?status_code=304, ok",
        "?result=0, ok",
        "?result=passed, ok",
        "?s=0&m=done, ok",
        "?status=up&msg=OK&ping=, ok",
        "?status=up&msg=OK&ping=/1, failed",
        "?expected_every=1d/success, ok",
        "?expected_every=1d/cancelled, failed",
        "?exitCode=1, failed",
        "?conclusion=failure, failed",
        "?build_status=FAILURE, failed",
        "/0?status=aborted, ok",
        "/0?exit_code=, ok",
        "/fail?exit_code=, failed",
        "?state=run&status_code=, ''",
        "//fail, failed",
        "//start, ''",
        "/status/error, failed",
        "/rc/KILL, failed",
        "/state/CA, ok",
        "/type/log, ok",
        "/start/20261230, ok",
        "/k8s/20261230, ok",
        "?state=complete&status_code=2, failed",
        "/KILL, failed",
        "/0?exit_code=1, failed",
        "?status=up&msg=tests/fail, ok",
        "?schedule=0+3+*+*+*/1, failed",
        "/0?status_code=200, ok",
        "?dir=/var/log, ok",
        "?env=prod/log, ''",
        "?status=in_progress, ''",
        "?state=run, ''",
        "?create=1, ok",
        "?status=up, ok",
        "?status=1, failed",
        "?status=255, failed",
        "?status=500, failed",
        "?s=137, failed",
        "?rc=203, failed",
        "?Result=Failed, failed",
        "?status=up/fail, failed",
        "/type/log?status=down, failed",
        "/0?status=1, ok",
        "/0?s=fail, failed",
        "?rc=1%0D, failed",
        "?host=db-1/3%0D, failed",
        "?run_labels=pod/3+, failed",
        "/failure%0D, failed",
        "?status=down+, failed",
        "?result=KILL, failed",
        "/0?status=KILL, failed",
        "?create=1/down, failed",
        "/s/down, ok",
        "/0?state=CA, ok",
        "/0?state=running, ok",
        "/timedout, failed",
        "/status/timedout, failed",
        "/level/error, ok",
        "/exit_code/0, ok",
        "/shard/1, ok",
        "/stage/start/0, ok",
        "?success=false&error=disk+full, failed",
        "?success=0, failed",
        "?success=No, failed",
        "?success=1, ok",
        "?success=yes, ok",
        "?success=42, ok",
        "/0?success=false, failed",
        "/0?success=0, failed",
        "/0?result=false, ok",
        "/success/false, failed",
        "/success/1, ok",
        "/ipv6/false, ok",
        "?return_code=1, failed",
        "?returnCode=0, ok",
        "?_s=1, ok",
        "?status=true&msg=OK&ping=, ok",
        "?status=up&msg=start, ''",
        "?expected_every=1d?status=up&msg=start, ''",
        "?status=up&msg=OK&ping=?status=up&msg=start, ''",
        "?status=down&msg=start, failed",
        "/0?status=up&msg=start, ok",
        "?msg=start, ok"
    })
    void acceptsResultSyntaxOfOtherMonitoringTools(String urlSuffix, String timeline) throws IOException {
        assertThat(ping(urlSuffix)).isEqualTo("OK");
        assertThat(scene.runTimeline("a")).isEqualTo(timeline);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ?status=aborted                    | status=aborted               | ?status=ok
            ?result=UNSTABLE                   | result=UNSTABLE              | ?result=SUCCESS
            ?status=completed&result=UNSTABLE  | result=UNSTABLE              | ?status=completed
            ?exit_code=                        | exit_code=                   | ?exit_code=0
            ?state=ILL                         | state=ILL                    | /0?state=ILL
            ?s=20261230                        | s=20261230                   | ?s=0
            /PartiallyFailed                   | /PartiallyFailed             | /Completed
            /instance/a/%C3%A9chec             | /échec                       | /instance/a
            ?success=                          | success=                     | ?success=true
            /$code                             | /$code                       | /0
            /4294967296                        | /4294967296                  | /0
            ?team=a/2                          | team=a/2                     | ?team=a/0
            ?team=a/2%0D                       | team=a/2%0D                  | ?team=a/0%0D
            ?team=a/failure?create=1           | team=a/failure               | ?team=a/success?create=1
            ?rid=812/2                         | rid=812/2                    | ?rid=813/0
            ?host=10.0.0.1/137                 | host=10.0.0.1/137            | ?host=10.0.0.1/0
            ?create=1/aborted                  | create=1/aborted             | ?create=1/ok
            /status/aborted                    | /status/aborted              | /status/ok
            /exit_code/x                       | /exit_code/x                 | /exit_code/0
            /fail/1                            | /fail/1                      | /
            /db1/1                             | /db1/1                       | /db1/0
            /db1/SEGV                          | /db1/SEGV                    | /db1/0
            /host/FAILED                       | /host/FAILED                 | /host/0
            /instance/start                    | /instance/start              | /instance/0
            /main/failure                      | /main/failure                | /main/success
            ?run_labels=/aborted               | run_labels=/aborted          | ?run_labels=/success
            ?grace=1h/                         | grace=1h/                    | ?grace=1h/0
            """)
    void unreadableResultIsFailureUntilSendersNextSuccess(String urlSuffix, String text, String success)
            throws IOException {
        String[] url = (urlSuffix + "?").split("\\?", 2);
        Ping ping = parseUrl(url[0], url[1].replaceFirst("\\?$", ""));
        assertThat(ping.signal()).isEqualTo(Command.Signal.FAIL);
        assertThat(ping.failureReason().text()).contains('"' + text + '"');

        assertThat(scene.backdate("2M").get("/ping/job/a" + urlSuffix).text())
                .startsWith("OK\nwarning: this ping counts as a failure: ");
        assertThat(scene.jobStates()).singleElement().asString().startsWith("a failing");

        assertThat(ping(success)).isEqualTo("OK");
        assertThat(scene.jobStates()).containsExactly("a new");
    }

    @ParameterizedTest
    @CsvSource({
        "START, 0, start started run running in_progress",
        "LOG, 0, log",
        "FAIL, 0, fail failed Failure FALSE down error timeout timedout cancelled canceled",
        "EXIT, 0, success successful Succeeded True up ok pass passed complete completed done finish finished"
    })
    void wordMeansTheSameInSuffixQueryAndForm(Command.Signal signal, int exitCode, String words) {
        PingParser bareUrl = PingParser.forUrl(RequestPath.decode("/ping/job/a"), "", "", NameRules.LEGACY);
        for (String word : words.split(" ", -1)) {
            assertThat(List.of(
                            parseUrl("/" + word, ""),
                            parseUrl("/status/" + word, ""),
                            parse("state", word),
                            parse("exit_code", word),
                            bareUrl.parseWithForm("status=" + word).orElseThrow()))
                    .as(word)
                    .extracting(Ping::key, Ping::signal, Ping::exitCode)
                    .containsOnly(tuple(GroupingKey.ofJob("a"), signal, exitCode));
        }
    }

    @ParameterizedTest
    @CsvSource({"branch, failure", "db1, 2", "instance, start"})
    void labelThatMayBeResultKeepsItsValue(String name, String value) throws IOException {
        assertThat(ping("/" + name + "/" + value)).contains("counts as a failure");

        assertThat(scene.scrapeSamples("quorumgate_last_run_exit_code"))
                .singleElement()
                .asString()
                .contains(name + "=\"" + value + "\"");
    }

    @Test
    void failureReasonIsOneShortLineWithTheUnambiguousForm() {
        assertThat(parse("status", "\n\u0001x".repeat(500)).failureReason().text())
                .hasSizeLessThanOrEqualTo(300)
                .hasLineCount(1)
                .endsWith("Send a run's ID as ?rid=ID, and a label as /NAME/VALUE");
        assertThat(parse("status", "down").failureReason().text()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"failure, success", "Failed, Succeeded", "FAILED, COMPLETED", "fail, complete", "error, ok", "down, up"
    })
    void acceptsSynonymsForFailureAndSuccess(String failureWord, String successWord) throws IOException {
        assertThat(scene.backdate("2M").get("/ping/job/a/" + failureWord).text())
                .isEqualTo("OK");
        assertThat(ping("/" + successWord)).isEqualTo("OK");
        assertThat(scene.runTimeline("a")).isEqualTo("failed ok");
    }

    @ParameterizedTest
    @CsvSource({
        "db-1, db-1, 0",
        "' db-1\r', db-1, 0",
        "'', '', 0",
        "db-1/3, db-1, 3",
        "db-1/0, db-1, 0",
        "10.0.0.7/24, 10.0.0.7/24, 0",
        "fe80::1/64, fe80::1/64, 0"
    })
    void hostParameterIsNotLabelAndMayEndWithExitCode(String parameter, String host, int exitCode) {
        Ping ping = parse("host", parameter);

        assertThat(ping.key()).isEqualTo(GroupingKey.ofJob("a"));
        assertThat(ping.host()).isEqualTo(host);
        assertThat(ping.exitCode()).isEqualTo(exitCode);
    }

    @Test
    void truncatesHostToSingleShortLine() {
        assertThat(parse("host", "a\nb" + "c".repeat(500)).host())
                .hasLineCount(1)
                .hasSizeLessThan(110);
    }

    @Test
    void parsesRunLabelsParameter() {
        assertThat(parse("run_labels", "pod, build\r").settings().runLabels()).contains(List.of("build", "pod"));
        assertThat(parse("run_labels", "pod", "build", "pod").settings().runLabels())
                .contains(List.of("build", "pod"));
        assertThat(parse("run_labels", "[ds, id]").settings().runLabels()).contains(List.of("ds", "id"));
        assertThat(parse("run_labels", "", "id").settings().runLabels()).contains(List.of("id"));
        assertThat(parse("run_labels", "").settings().runLabels()).contains(List.of());
        assertThat(parse("run_labels", "none").settings().runLabels()).contains(JobSettings.DEFAULT_RUN_LABELS);
        assertThat(parse("run_labels", "pod/3").settings().runLabels()).contains(List.of("pod"));
        assertThat(parse("run_labels", "pod/3").exitCode()).isEqualTo(3);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "run_labels=job",
                "run_labels=a+b",
                "run_labels=a,,b",
                "run_labels=a,b,c,d,e,f,g,h,i,j,k",
                "run-labels=a"
            })
    void recordsRunDespiteInvalidRunLabels(String parameter) throws IOException {
        assertThat(ping("/3?" + parameter)).startsWith("OK\nwarning: ").contains("run_labels");
        assertThat(scene.runTimeline("a")).isEqualTo("failed");
    }

    @Test
    void printsEachWarningOnSingleLine() throws IOException {
        assertThat(ping("?state=a%0Ab&grace=soon")).matches("OK\nwarning: .*state=a.*\nwarning: .*grace.*\n");
    }

    @Test
    void runitorAlwaysEndsItsPathWithTheResult() throws IOException {
        assertThat(ping("/backup/1")).isEqualTo("OK");
        assertThat(ping("/backup/1", "User-Agent: runitor/1.4")).contains("counts as a failure");
        assertThat(ping("/nightly/2", "User-Agent: runitor/1.4")).contains("counts as a failure");
        scene.backdate("1S").get("/ping/job/a/nightly/0");
        assertThat(scene.fetchJob("a").get("failing_group_count").asInt()).isOne();
    }

    private static Ping parse(String name, String... values) {
        return parseUrl(
                "",
                Stream.of(values)
                        .map(value -> name + "=" + URLEncoder.encode(value, StandardCharsets.UTF_8))
                        .collect(Collectors.joining("&")));
    }

    private static Ping parseUrl(String pathSuffix, String query) {
        return PingParser.forUrl(RequestPath.decode("/ping/job/a" + pathSuffix), query, "", NameRules.LEGACY)
                .parse();
    }

    private String ping(String urlSuffix, String... headers) throws IOException {
        return scene.backdate("1M").get("/ping/job/a" + urlSuffix, headers).text();
    }
}
