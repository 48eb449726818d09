package dev.quorumgate.clustertests.features;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.Gson;
import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.shipped.Wrapper;
import dev.quorumgate.clustertests.wiring.InProcessCli;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Goal: under dash, bash and BusyBox, a job behaves with {@code quorumgate-run} as it does without, and its run is
 * reported.
 *
 * <p>Method: each test runs a shell script in which {@code RUN} starts the wrapper that the node serves. For BusyBox,
 * the wrapper finds no other program than curl.
 */
@ClusterTest
class WrapperTest {
    private static final String SHELLS = "shells";

    @SuppressWarnings("NullAway.Init") // set before each use, by JUnit
    private static ClusterNode node;

    @SuppressWarnings("NullAway.Init") // set before each use, by JUnit
    private static Path tools;

    private final String job = "job-" + UUID.randomUUID();

    @TempDir
    private Path directory;

    @BeforeAll
    static void start(TestRun run) throws Exception {
        for (String program : List.of("curl", "dash", "busybox")) {
            assumeTrue(Shell.isOnPath(program), "skipped: the program '" + program + "' is missing");
        }
        node = run.cluster().startSingle("n1");
        InProcessCli.of(node).applyRules(run, "access: [{user: '*', may: admin}]");
        tools = run.directory("tools");
        Files.writeString(
                tools.resolve("quorumgate-run"),
                node.gateway().get("/quorumgate-run").text());
        Shell.runChecked(
                List.of("sh", "-ec", "busybox --install -s $0; ln -s $(command -v curl) $0", tools.toString()));
    }

    static List<String> shells() {
        return List.of("dash", "bash", "busybox");
    }

    private ProcessBuilder prepare(String shell, String script) {
        String wrapper = (shell.equals("busybox") ? "env PATH=" + tools + " ash" : shell) + " "
                + tools.resolve("quorumgate-run");
        ProcessBuilder builder = new ProcessBuilder("bash", "-c", script.replace("RUN ", wrapper + " "))
                .directory(directory.toFile())
                .redirectOutput(directory.resolve("out").toFile())
                .redirectError(directory.resolve("err").toFile());
        builder.environment()
                .putAll(Map.of("QUORUMGATE_URL", node.gateway().url(), "JOB", job, "TMPDIR", directory.toString()));
        return builder;
    }

    /** Runs a script, and returns its exit code. */
    private int run(String shell, String script) throws Exception {
        return finish(prepare(shell, script).start());
    }

    private int finish(Process process) throws Exception {
        assertThat(process.waitFor(1, TimeUnit.MINUTES))
                .as("the script has ended")
                .isTrue();
        try (Stream<Path> files = Files.list(directory)) {
            assertThat(files).noneMatch(file -> file.getFileName().toString().startsWith("quorumgate-run."));
        }
        return process.exitValue();
    }

    private String read(String file) throws IOException {
        return Files.exists(directory.resolve(file)) ? Files.readString(directory.resolve(file)) : "";
    }

    private JsonObject check(String name) throws Exception {
        JsonArray checks = JsonParser.parseString(node.gateway()
                        .get("/api/v2/jobs?job=" + URLEncoder.encode(name, StandardCharsets.UTF_8))
                        .text())
                .getAsJsonObject()
                .getAsJsonArray("jobs")
                .get(0)
                .getAsJsonObject()
                .getAsJsonArray("checks");
        assertThat(checks).hasSize(1);
        return checks.get(0).getAsJsonObject();
    }

    private String failure(String field) throws Exception {
        return check(job)
                .getAsJsonArray("failures")
                .get(0)
                .getAsJsonObject()
                .get(field)
                .getAsString();
    }

    @ParameterizedTest
    @MethodSource(SHELLS)
    void passesEverythingThroughAndReportsTheRun(String shell) throws Exception {
        int code = run(shell, """
                echo input | url=own RUN $JOB --schedule '*/5 3 * * 1-5' --timezone=Europe/Berlin --grace 7m --max-duration 2h -- \\
                  sh -c 'cat; echo "$url $1" >&2; echo extra >&9; exit 3' sh 'two  words' 9>nine
                """);

        assertThat(code).isEqualTo(3);
        assertThat(List.of(read("out"), read("err"), read("nine")))
                .containsExactly("input\n", "own two  words\n", "extra\n");
        assertThat(check(job).toString())
                .contains("*/5 3 * * 1-5", "Europe/Berlin", "grace: 7m", "max_duration: 2h", "duration_seconds");
        assertThat(failure("reason")).isEqualTo("exit code 3");
        assertThat(failure("output")).contains("input", "own two  words");
        assertThat(failure("host"))
                .isEqualTo(Shell.runChecked(List.of("uname", "-n")).strip());
    }

    @ParameterizedTest
    @MethodSource(SHELLS)
    void keepsTheOrderOfBothStreamsInOneFile(String shell) throws Exception {
        assertThat(run(shell, """
                job='for i in $(seq 300); do echo $i; echo e$i >&2; done'
                RUN $JOB -- sh -c "$job" >wrapped 2>&1 && sh -c "$job" >plain 2>&1 && cmp wrapped plain
                """)).isZero();
    }

    @ParameterizedTest
    @MethodSource(SHELLS)
    void labelsMayHaveAnyCharactersAndMetricsJoinTheirCheck(String shell) throws Exception {
        run(shell, """
                RUN "$JOB/a b" --label "path=$(printf '/../\\303\\274 &?%%"\\\\\\n=x')" --label status=fail --label empty= --label pod=etl-29001440-x7k2p -- \\
                  sh -c 'echo rows 7 >"$QUORUMGATE_METRICS"; echo own 1 | curl -s --data-binary @- "$QUORUMGATE_PUSH_URL"'
                """);

        JsonObject check = check(job + "/a b");
        assertThat(read("err")).isEmpty();
        assertThat(check.get("labels"))
                .isEqualTo(new Gson()
                        .toJsonTree(Map.of(
                                "job",
                                job + "/a b",
                                "path",
                                "/../ü &?%\"\\\n=x",
                                "status",
                                "fail",
                                "empty",
                                "",
                                "pod",
                                "etl-29001440-x7k2p")));
        assertThat(check.getAsJsonArray("runs")).hasSize(1);
        assertThat(node.gateway().scrapePushed().text())
                .containsPattern("\nrows\\{.*" + job)
                .containsPattern("\nown\\{.*" + job);
    }

    @ParameterizedTest
    @MethodSource(SHELLS)
    void forwardsAndReportsSignals(String shell) throws Exception {
        for (String signal : List.of("TERM", "INT")) {
            for (boolean isHandled : List.of(false, true)) {
                String trap = isHandled ? "trap \"echo last words; exit\" " + signal + "; " : "";
                // A test that was started in the background would otherwise pass on an ignored SIGINT.
                Process wrapper = prepare(
                                shell,
                                "exec env --default-signal RUN $JOB -- sh -c '" + trap
                                        + "echo ready; while :; do sleep 0.05; done'")
                        .start();
                Await.until(
                        "the output arrives while the job runs",
                        () -> read("out").contains("ready"));

                Shell.runChecked(List.of("sh", "-c", "kill -s " + signal + " " + wrapper.pid()));

                assertThat(finish(wrapper)).isEqualTo(isHandled ? 0 : signal.equals("INT") ? 130 : 143);
                assertThat(read("out")).isEqualTo(isHandled ? "ready\nlast words\n" : "ready\n");
                assertThat(read("err")).isEmpty();
                assertThat(failure("reason")).endsWith("(SIG" + signal + ")");
            }
        }
    }

    @ParameterizedTest
    @MethodSource(SHELLS)
    void aSignalToTheWholeGroupArrivesOnceAndLosesNoOutput(String shell) throws Exception {
        int code = run(
                shell,
                "exec setsid -w env --default-signal RUN $JOB -- sh -c 'trap \"echo last words\" TERM; kill -s TERM 0; sleep 0.5; exit 4'");

        assertThat(code).isEqualTo(4);
        assertThat(read("out")).isEqualTo("last words\n");
        assertThat(failure("output")).contains("last words", "received SIGTERM");
    }

    /** The delays cover the start of the helper processes, which a signal can still end. */
    @ParameterizedTest
    @MethodSource(SHELLS)
    void aSignalToTheWholeGroupAtAnyMomentOfTheStartEndsTheWrapper(String shell) throws Exception {
        run(shell, """
                mkdir early && export TMPDIR=early LC_ALL=C
                for delay in $(seq 0.005 0.002 0.07); do
                  timeout --preserve-status -k 30 $delay env -u QUORUMGATE_URL RUN $JOB -- sleep 1 2>/dev/null; echo $?
                done
                """);

        // A signal that falls between two processes can be missed, but never replaces the job's own exit code.
        assertThat(read("out").lines()).contains("143").isSubsetOf("143", "0");
    }

    @ParameterizedTest
    @MethodSource(SHELLS)
    void aSlowReaderGetsAllOutputBeforeTheWrapperExits(String shell) throws Exception {
        run(shell, "(RUN $JOB -- sh -c 'seq 30000; echo last; exit 1'; echo after) | (sleep 1.5; tail -n 2)");

        assertThat(read("out")).isEqualTo("last\nafter\n");
        assertThat(failure("output")).endsWith("last");
    }

    @ParameterizedTest
    @MethodSource(SHELLS)
    void aChildThatKeepsRunningHoldsUpNothingAndGoesOnWriting(String shell) throws Exception {
        int code = run(
                shell, "RUN $JOB -- sh -c 'echo early; (until [ -e go ]; do sleep 0.05; done; seq 200000) & exit 5'");

        assertThat(code).isEqualTo(5);
        assertThat(failure("output")).isEqualTo("early");
        Files.createFile(directory.resolve("go"));
        Await.until("the child has written everything", () -> read("out").endsWith("\n200000\n"));
        assertThat(read("err")).isEmpty();
    }

    @ParameterizedTest
    @MethodSource(SHELLS)
    void largeBinaryOutputIsUnchangedAndNotStored(String shell) throws Exception {
        run(shell, """
                head -c 30000000 /dev/urandom >data; echo the end >>data
                (ulimit -f 100; ulimit -d 20000; RUN $JOB -- sh -c 'cat data; exit 1') | cmp - data && echo same
                """);

        assertThat(read("out") + read("err")).isEqualTo("same\n");
        assertThat(failure("output")).endsWith("the end");
    }

    @ParameterizedTest
    @MethodSource(SHELLS)
    void outputThatCannotBeWrittenFailsTheRun(String shell) throws Exception {
        assertThat(run(shell, "RUN $JOB -- echo the dump >/dev/full")).isOne();
        assertThat(failure("output")).contains("cannot write the output");
    }

    @ParameterizedTest
    @MethodSource(SHELLS)
    void aMissingCommandIsAFailure(String shell) throws Exception {
        assertThat(run(shell, "RUN $JOB -- no-such-command")).isEqualTo(127);
        assertThat(failure("output")).contains("no-such-command", "not found");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --url http://127.0.0.1:1   | cannot report the result: curl: (7)
            --url $QUORUMGATE_URL/typo | cannot report the result: status 404
            --url gateway:9091         | nothing is reported
            --config missing           | cannot read missing
            --every daily              | expected_every: expected a duration
            """)
    void aProblemCostsOneLineAndNotTheJob(String options, String cause) throws Exception {
        assertThat(run("dash", "RUN $JOB " + options + " -- sh -c 'echo ran; exit 3'"))
                .isEqualTo(3);
        assertThat(read("out")).isEqualTo("ran\n");
        assertThat(read("err")).hasLineCount(1).startsWith("quorumgate-run: ").contains(cause);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            -- echo ran                          | needs a name
            a echo ran                           | expected -- before the command
            a --evry 1d -- echo ran              | unknown option --evry
            a --every -- echo ran                | --every needs a value
            a --label job=b -- echo ran          | is not job
            a --label b -- echo ran              | needs NAME=VALUE
            a --label b=1 --label b=2 -- echo ran | twice
            """)
    void aUsageErrorRunsNothing(String arguments, String cause) throws Exception {
        assertThat(run("dash", "RUN " + arguments)).isEqualTo(125);
        assertThat(read("out")).isEmpty();
        assertThat(read("err")).contains(cause);
    }

    @Test
    void aHangingGatewayDoesNotHoldBackTheJobAndSeesNoPasswordInTheProcessList() throws Exception {
        Files.writeString(
                directory.resolve("conf"), "\uFEFF# A comment\r\n\r\n user = batch \r\npassword = \"s3\\c\"r#t $x\"");
        Process wrapper;
        try (ServerSocket gateway = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
            wrapper = prepare(
                            "dash",
                            "exec RUN $JOB --config conf --url http://127.0.0.1:" + gateway.getLocalPort()
                                    + " -- echo ran")
                    .start();
            try (Socket start = gateway.accept()) {
                List<String> headers = new BufferedReader(
                                new InputStreamReader(start.getInputStream(), StandardCharsets.UTF_8))
                        .lines()
                        .takeWhile(line -> !line.isEmpty())
                        .toList();

                assertThat(headers)
                        .contains("Authorization: Basic "
                                + Base64.getEncoder()
                                        .encodeToString("batch:s3\\c\"r#t $x".getBytes(StandardCharsets.UTF_8)));
                assertThat(wrapper.descendants()
                                .map(each -> each.info().commandLine().orElse("")))
                        .noneMatch(line -> line.contains("r#t"));
                Await.until("the job has run", () -> read("out").equals("ran\n"));
            }
        }
        assertThat(finish(wrapper)).isZero();
        assertThat(read("err")).hasLineCount(1);
    }

    @Test
    void aJobThatIsStoppedWhileItsStartIsReportedDoesNotRun() throws Exception {
        Process wrapper;
        try (ServerSocket gateway = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
            wrapper = prepare("dash", "exec RUN $JOB --url http://127.0.0.1:" + gateway.getLocalPort() + " -- echo ran")
                    .start();
            try (Socket start = gateway.accept()) {
                assertThat(start.getInputStream().read()).isPositive();
                wrapper.destroy();
            }
        }

        assertThat(finish(wrapper)).isEqualTo(143);
        assertThat(read("out")).isEmpty();
    }

    @Test
    void anInnerWrapperUsesItsOwnFileAndLabels() throws Exception {
        Files.writeString(directory.resolve("conf"), "url = " + node.gateway().url() + "/other");

        run(
                "dash",
                "OTEL_RESOURCE_ATTRIBUTES=a=b RUN $JOB --label instance=outer -- RUN inner --config conf -- printenv QUORUMGATE_URL OTEL_RESOURCE_ATTRIBUTES");

        assertThat(read("out")).endsWith("/other\na=b,quorumgate.label.job=inner\n");
    }

    @Test
    void aJobThatExportsAndThenFailsIsOneFailedRunOfOneCheck() throws Exception {
        Files.writeString(directory.resolve("export.sh"), """
                attributes=$(echo "service.name=other,$OTEL_RESOURCE_ATTRIBUTES" | sed -E 's/([^,=]+)=([^,]*)/{"key":"\\1","value":{"stringValue":"\\2"}}/g')
                curl -sS -H 'Content-Type: application/json' "$OTEL_EXPORTER_OTLP_METRICS_ENDPOINT" -d '{"resourceMetrics":[{"resource":{"attributes":['"$attributes"']},
                  "scopeMetrics":[{"metrics":[{"name":"exported","gauge":{"dataPoints":[{"asInt":42,"timeUnixNano":'$(date +%s%N)'}]}}]}]}]}'
                exit 1
                """);

        run("dash", "RUN $JOB --label instance=db-1 --otlp -- sh export.sh");

        assertThat(check(job).get("state").getAsString()).isEqualTo("failing");
        assertThat(check(job).getAsJsonArray("runs")).hasSize(1);
        assertThat(node.gateway().scrapePushed().text()).contains("exported{instance=\"db-1\",job=\"" + job + "\"} 42");
    }

    @Test
    void failuresAndPausesSurviveARestartAndFailuresABackup(TestRun run) throws Exception {
        ClusterNode first = run.cluster().startSingle("first");
        for (String output : List.of("Tuesday", "Thursday")) {
            Wrapper.run(first.gateway().url(), "nightly", "echo " + output + "; exit 1");
        }
        InProcessCli.of(first).runChecked("job", "pause", "nightly", "--for=1d");
        Path backup = directory.resolve("backup.qgb");
        InProcessCli.of(first).runChecked("backup", "save", backup);

        first.kill();
        first.start();
        Await.until("the node is ready", first.gateway()::isReady);
        InProcessCli.of(node).runChecked("import", backup);

        assertThat(InProcessCli.of(first)
                        .runChecked("job", "list", "--job=nightly")
                        .err())
                .containsSubsequence("is paused until", "Thursday", "Tuesday");
        assertThat(InProcessCli.of(node)
                        .runChecked("job", "list", "--job=nightly")
                        .err())
                .containsSubsequence("Thursday", "Tuesday");
    }
}
