package dev.quorumgate.clustertests.features;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import dev.quorumgate.FreePorts;
import dev.quorumgate.clustertests.harness.Build;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.programs.ClientTools;
import dev.quorumgate.clustertests.harness.shipped.Wrapper;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.yaml.snakeyaml.Yaml;

/**
 * Goal: the manual's recipes report and preserve a job's exit code. An unavailable gateway neither fails the job nor
 * delays it for long.
 *
 * <p>Method: reads each recipe from its page, and replaces only the address. Each recipe runs against a node, a closed
 * port, and a port that accepts connections but never responds.
 */
@ClusterTest
@Tag("long")
class RecipesTest {
    /** A start ping may take 3 s. */
    private static final Duration START_DELAY_MAX = Duration.ofSeconds(9);

    /** A request may take 33 s. */
    private static final Duration DURATION_MAX = Duration.ofSeconds(90);

    private static final int FAILURE = 3;

    @SuppressWarnings("NullAway.Init") // set before each use, by JUnit
    private static Gateway node;

    /** A script that runs {@code backup.sh}, and the shell command that interprets the script. */
    record Recipe(String name, List<String> shell, String script) {
        @Override
        public String toString() {
            return name + " in " + String.join(" ", shell);
        }

        /**
         * Runs the script, and asserts that the job starts promptly and that the script exits in time with the job's
         * exit code.
         */
        void run(String address, int code, Path parent) throws Exception {
            Path directory = Files.createTempDirectory(parent, "job");
            Path job = Files.writeString(
                    directory.resolve("source"),
                    "#!/bin/sh\ndate +%s%3N >\"$TMPDIR/started\"\necho some output\nexit " + code);
            // A parallel fork can inherit a file that this JVM writes, and running it then fails with "Text file busy".
            Shell.runChecked(List.of(
                    "install", job.toString(), directory.resolve("backup.sh").toString()));
            List<String> command = new ArrayList<>(shell);
            command.addAll(List.of("-c", withAddress(script, address)));

            Instant start = Instant.now();
            Shell.Result result = Shell.run(command, Wrapper.environment("http://" + address, directory), "");

            assertThat(Instant.now()).as("the end of %s", this).isBefore(start.plus(DURATION_MAX));
            assertThat(result.exitCode()).as("%s: %s", this, result.output()).isEqualTo(code);
            long started = Long.parseLong(
                    Files.readString(directory.resolve("started")).strip());
            assertThat(Instant.ofEpochMilli(started))
                    .as("the start of %s", this)
                    .isBefore(start.plus(START_DELAY_MAX));
        }
    }

    @BeforeAll
    static void start(TestRun run) throws Exception {
        assumeTrue(Shell.isOnPath("curl"), "skipped: the program 'curl' is missing");
        node = run.cluster().nodes(1).start().leader().gateway();
    }

    static List<Recipe> recipes() throws IOException {
        String cronLine = readCodeBlock("jobs.md", "crontab").split("\\s+", 6)[5];
        List<Recipe> recipes = new ArrayList<>();
        for (String shell : List.of("sh", "bash")) {
            recipes.add(new Recipe("the cron line", List.of(shell), cronLine));
            recipes.add(new Recipe("the line with a schedule", List.of(shell), readCodeBlock("schedules.md", "sh")));

            recipes.add(new Recipe("the CronJob", List.of(shell), readCronJobScript()));
            recipes.add(new Recipe(
                    "the line of the README",
                    List.of(shell),
                    findFirstLine("../README.md", line -> line.contains("-- sleep 1"))
                            .replace("docker/package/", "")
                            .replace("sleep 1", "backup.sh")));
            recipes.add(new Recipe("the curl line", List.of(shell), findBackupCommand("jobs.md")));
        }
        return recipes;
    }

    @ParameterizedTest
    @MethodSource("recipes")
    void recipeReportsJobExitCode(Recipe recipe, @TempDir Path directory) throws Exception {
        for (int code : List.of(0, FAILURE)) {
            retire("backup");

            recipe.run(nodeAddress(), code, directory);

            assertThat(reportedExitCodes("backup")).containsExactly(code);
        }
    }

    @ParameterizedTest
    @MethodSource("recipes")
    void runsJobIfGatewayPortIsClosed(Recipe recipe, @TempDir Path directory) throws Exception {
        for (int code : List.of(0, FAILURE)) {
            recipe.run("127.0.0.1:" + FreePorts.allocate(), code, directory);
        }
    }

    @ParameterizedTest
    @MethodSource("recipes")
    void failedPingDoesNotFailScriptWithErrexit(Recipe recipe, @TempDir Path directory) throws Exception {
        new Recipe(recipe.name(), recipe.shell(), "set -e\n" + recipe.script())
                .run("127.0.0.1:" + FreePorts.allocate(), 0, directory);
    }

    /** Runs the scripts in parallel, because each script waits for its timeouts. */
    @Test
    void runsJobIfGatewayHangs(@TempDir Path directory) throws Exception {
        ExecutorService threads = Executors.newCachedThreadPool();
        try (ServerSocket unresponsive = openUnresponsiveSocket()) {
            List<Callable<Boolean>> runs = new ArrayList<>();
            for (Recipe recipe : recipes()) {
                for (int code : List.of(0, FAILURE)) {
                    runs.add(() -> {
                        recipe.run("127.0.0.1:" + unresponsive.getLocalPort(), code, directory);
                        return true;
                    });
                }
            }
            for (Future<Boolean> run : threads.invokeAll(runs)) {
                assertThat(run.get()).isTrue();
            }
        } finally {
            threads.shutdownNow();
        }
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({"sh, push.sh", "python, push.py", "go, push.go", "java, Push.java", "js, push.js"})
    void failedPushDoesNotFailClientProgram(String language, String file, @TempDir Path directory) throws Exception {
        try (ServerSocket unresponsive = openUnresponsiveSocket()) {
            for (int port : List.of(FreePorts.allocate(), unresponsive.getLocalPort())) {
                String source = withAddress(readCodeBlock("pushing.md", language), "127.0.0.1:" + port);

                Shell.Result result = ClientTools.runSource(Files.writeString(directory.resolve(file), source));

                assertThat(result.exitCode()).as(result.output()).isZero();
                assertThat(result.output()).containsAnyOf("cannot push", "curl:");
            }
        }
    }

    @ParameterizedTest(name = "{1} in {0}")
    @CsvSource({
        "${{ job.status }}, success, 0",
        "${{ job.status }}, failure, 1",
        "${{ job.status }}, cancelled, 1",
        "$CI_JOB_STATUS, success, 0",
        "$CI_JOB_STATUS, failed, 1",
        "$CI_JOB_STATUS, canceled, 1"
    })
    void ciPipelineReportsStatusAsExitCode(String variable, String status, int reported) throws Exception {
        String line = findFirstLine("jobs.md", each -> each.contains(variable));
        String step = line.substring(line.indexOf("curl")).replace(variable, status);
        retire("nightly");

        for (String address : List.of("127.0.0.1:" + FreePorts.allocate(), nodeAddress())) {
            Shell.runChecked(List.of("bash", "-ec", withAddress(step, address)));
        }

        assertThat(step).contains(" -m ");
        assertThat(reportedExitCodes("nightly")).containsExactly(reported);
    }

    /** Opens a socket whose connections are accepted by the kernel, but never read. */
    private static ServerSocket openUnresponsiveSocket() throws IOException {
        return new ServerSocket(0, 200, InetAddress.getLoopbackAddress());
    }

    private static void retire(String job) throws Exception {
        node.send("POST", "/api/v2/jobs/retire?job=" + job, "");
        assertThat(reportedExitCodes(job)).isEmpty();
    }

    private static Stream<Integer> reportedExitCodes(String job) throws Exception {
        return node.scrapePushed()
                .text()
                .lines()
                .filter(line -> line.startsWith("quorumgate_last_run_exit_code{") && line.contains('"' + job + '"'))
                .map(line -> Integer.valueOf(line.substring(line.lastIndexOf(' ') + 1)));
    }

    private static String nodeAddress() {
        return URI.create(node.url()).getAuthority();
    }

    private static String withAddress(String recipe, String address) {
        return recipe.replaceAll("\\w+:9091", address);
    }

    private static String readCronJobScript() throws IOException {
        JsonObject spec = new Gson()
                .toJsonTree(new Yaml().load(readCodeBlock("pushing.md", "yaml")))
                .getAsJsonObject();
        for (String key : List.of("spec", "jobTemplate", "spec", "template", "spec")) {
            spec = spec.getAsJsonObject(key);
        }
        JsonObject container = spec.getAsJsonArray("containers").get(0).getAsJsonObject();
        return container.getAsJsonArray("command").asList().stream()
                .map(word -> "'" + word.getAsString() + "'")
                .collect(Collectors.joining(" "));
    }

    private static String findBackupCommand(String page) throws IOException {
        return findFirstLine(page, line -> line.startsWith("    backup.sh"));
    }

    private static String findFirstLine(String page, Predicate<String> condition) throws IOException {
        return readPage(page).lines().filter(condition).findFirst().orElseThrow();
    }

    /** Returns a manual page's first code block in the given language. */
    private static String readCodeBlock(String page, String language) throws IOException {
        return readPage(page).split("```" + language + "\n", 2)[1].split("```", 2)[0];
    }

    private static String readPage(String name) throws IOException {
        return Files.readString(Build.root().resolve("docs").resolve(name));
    }
}
