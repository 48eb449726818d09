package dev.quorumgate.http.push;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.gateway.push.Ping;
import dev.quorumgate.http.JobFixture;
import dev.quorumgate.http.TestServer;
import dev.quorumgate.http.server.RequestPath;
import dev.quorumgate.metrics.format.NameRules;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.rules.JobSettings;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Goal: a ping URL counts as a success unless it unambiguously reports a failure or a start, in our syntax or that of
 * another monitoring tool.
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
        "?rid=8123456/1, ok",
        "?state=complete&status_code=2, failed",
        "/KILL, failed",
        "/0?exit_code=1, failed",
        "?status=up&msg=tests/fail, ok",
        "?schedule=0+3+*+*+*/1, failed",
        "/0?status_code=200, ok",
        "?dir=/var/log, ok",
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
        "?create=1/down, ok",
        "/s/down, ok",
        "/0?state=CA, ok",
        "/0?state=running, ok",
        "/timedout, failed",
        "/status/timedout, ok",
        "/level/error, ok",
        "/exit_code/0, ok",
        "/shard/1, ok",
        "/stage/start/0, ok"
    })
    void acceptsResultSyntaxOfOtherMonitoringTools(String urlSuffix, String timeline) throws IOException {
        assertThat(ping(urlSuffix)).isEqualTo("OK");
        assertThat(scene.runTimeline("a")).isEqualTo(timeline);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/db1/fail",
                "/db1/FAILED",
                "/host/failed",
                "/fail/1",
                "/status/error",
                "/exit_code/1",
                "/rc/KILL"
            })
    void rejectsFailureWrittenAsLabelAndRecordsItsJob(String urlSuffix) throws IOException {
        assertThat(ping(urlSuffix)).contains("/start, /fail, /log or an exit code");
        assertThat(scene.server.refusals.entries())
                .singleElement()
                .matches(refused -> refused.job().equals("a"));
        assertThat(scene.jobStates()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "type, log",
        "action, start",
        "state, 17",
        "start, 20261230",
        "status, 200",
        "db1, 1",
        "db1, timeout",
        "fail, never",
        "signal, TERM"
    })
    void keepsResultLikeLabelWithWarning(String name, String value) throws IOException {
        assertThat(ping("/" + name + "/" + value))
                .startsWith("OK\nwarning: ")
                .contains("the label \"" + name + "=" + value + "\"");
        assertThat(scene.scrapeSamples("quorumgate_last_run_exit_code"))
                .singleElement()
                .asString()
                .contains(name + "=\"" + value + "\"")
                .endsWith(" 0");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "state=CA",
                "state=ILL",
                "state=17",
                "s=web1",
                "s=20261230",
                "status=",
                "status=log",
                "status=200",
                "status_code=304",
                "result=1500",
                "result=3",
                "rc="
            })
    void ignoresResultLikeParameterWithWarning(String parameter) throws IOException {
        assertThat(ping("?" + parameter)).startsWith("OK\nwarning: ").contains("the parameter \"" + parameter + "\"");
        assertThat(scene.runTimeline("a")).isEqualTo("ok");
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
    void rejectsRunitorPingWithKeyOnlyOnFailure() throws IOException {
        assertThat(ping("/backup/0", "User-Agent: runitor/1.4")).startsWith("OK\nwarning: ");
        assertThat(ping("/backup/1", "User-Agent: runitor/1.4")).contains("do not pass a key to runitor");
    }

    private static Ping parse(String name, String... values) {
        return PingParser.parse(new RequestPath("/ping/job/a"), Map.of(name, List.of(values)), "", NameRules.LEGACY)
                .ping();
    }

    private String ping(String urlSuffix, String... headers) throws IOException {
        return scene.backdate("1M").get("/ping/job/a" + urlSuffix, headers).text();
    }
}
