package dev.quorumgate.clustertests.deployment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Build;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.NodeAddress;
import dev.quorumgate.clustertests.harness.NodeProcess;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.machine.IsolatedHost;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Goal: the two commands of the README work with the documented ports.
 *
 * <p>Method: {@code scripts/quorumgate} and {@code scripts/cluster} run in a separate network namespace where these
 * ports are free. They would build the program first; the tests use the existing build.
 */
@ClusterTest
class ScriptsTest {
    private static final String PUSH =
            "echo 'some_metric 3.14' | curl -sSf --data-binary @- http://127.0.0.1:%d/metrics" + "/job/some_job";
    private static final String SCRAPE = "curl -sSf http://127.0.0.1:%d/metrics";
    private static final String SAMPLE = "some_metric{instance=\"\",job=\"some_job\"} 3.14";

    private static final String SOCKET_ACTIVATION_SCRIPT = """
            import os, socket, sys
            opened = socket.create_server(("127.0.0.1", int(sys.argv[1])))
            if opened.fileno() == 3:
                opened.set_inheritable(True)
            else:
                os.dup2(opened.fileno(), 3)
            os.environ.update(LISTEN_FDS="1", LISTEN_PID=str(os.getpid()))
            os.execv(sys.argv[2], sys.argv[2:])
            """;

    @BeforeEach
    void requireCurl() {
        assumeTrue(Shell.isOnPath("curl"), "skipped: the program 'curl' is missing");
        Build.publishNodeJar();
    }

    @Test
    void nodeStartsWithoutFlags(TestRun run) throws Exception {
        assertThat(runReadmeQuickStart(run, "QUORUMGATE_JAVA_OPTS="))
                .noneMatch(line -> line.contains("preparing fast starts"));
    }

    /** Tagged {@code long}, because the training run that creates the class archive starts a whole cluster. */
    @Tag("long")
    @Test
    void nodeCreatesClassArchiveWhenEnabled(TestRun run) throws Exception {
        // Delete the archive afterwards, or the nodes of later tests would use it.
        run.addCleanup(() -> Shell.runChecked(List.of(
                "bash",
                "-c",
                "rm -f \"$0\"/node/target/cache/classes-*",
                Build.root().toString())));
        assertThat(runReadmeQuickStart(run, "QUORUMGATE_CLASS_ARCHIVE=true"))
                .noneMatch(line -> line.contains("will take longer") || line.contains("has no effect"));
        assertThat(Build.root().resolve("node/target/cache")).isDirectoryContaining("glob:**/classes-*");
    }

    /** Starts, uses and stops a node as the README does, and returns its log. */
    private static List<String> runReadmeQuickStart(TestRun run, String variable) throws Exception {
        IsolatedHost host = IsolatedHost.create(run);
        Path directory = run.directory("empty");
        List<String> command = new ArrayList<>(host.commandPrefix());
        command.addAll(List.of("env", "-C", directory.toString(), variable, scriptPath("quorumgate")));
        NodeProcess node = run.newProcess("quorumgate", command);
        node.start();

        node.log().awaitMessage("is ready");
        assertThat(host.runShell(PUSH.formatted(9091), Map.of()).exitCode()).isZero();

        assertThat(host.runShell(SCRAPE.formatted(9091), Map.of()).output().lines())
                .contains(SAMPLE);
        assertThat(Shell.run(List.of("find", directory.resolve("data").toString(), "-perm", "/077"))
                        .output())
                .as("files that other users may open")
                .isEmpty();
        assertThat(node.log().lines()).anyMatch(line -> line.contains("curl --data-binary @- http://localhost:9091"));
        assertThat(node.stop()).isZero();
        return node.log().lines();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "bench",
                "chaos",
                "cluster",
                "differential",
                "package",
                "peers",
                "screenshots",
                "test",
                "test-ca",
                "try-deb",
                "try-readme",
                "with-jdk"
            })
    void scriptPrintsUsageForHelpFlag(String name) throws Exception {
        Shell.Result result = Shell.run(List.of(scriptPath(name), "--help"));

        assertThat(result.exitCode()).isZero();
        assertThat(result.output()).contains("scripts/" + name);
    }

    /**
     * The launcher must omit its default garbage collector if the user chooses one, because a JVM does not start with
     * two.
     */
    @Tag("long")
    @Test
    void honorsCustomGarbageCollectorAndGcLogging(TestRun run) throws Exception {
        NodeAddress address = NodeAddress.onLoopback();
        NodeProcess node = run.newProcess(
                "quorumgate",
                List.of(
                        "env",
                        "QUORUMGATE_JAVA_OPTS=-XX:+UseParallelGC -Xlog:gc",
                        scriptPath("quorumgate"),
                        "serve",
                        "--web.listen-address=" + address.http(),
                        "--cluster.listen-address=" + address.raft(),
                        "--admin.listen-address=" + address.admin(),
                        "--storage.path=" + run.directory("data")));
        node.start();
        node.log().awaitMessage("is ready");
        node.log().awaitMessage("Using Parallel");

        Shell.Result status = Shell.run(
                List.of(scriptPath("quorumgate"), "status", "--endpoints", address.admin()),
                Map.of("QUORUMGATE_JAVA_OPTS", "-XX:+UseG1GC"),
                "");

        assertThat(status.exitCode()).as(status.output()).isZero();
        assertThat(node.stop()).isZero();
    }

    /**
     * Starts the node as systemd does for a socket unit, and passes flags without the {@code serve} command, as
     * Pushgateway users do.
     */
    @Tag("long")
    @Test
    void supportsSystemdSocketActivation(TestRun run) throws Exception {
        assumeTrue(Shell.isOnPath("python3"), "skipped: the program 'python3' is missing");
        NodeAddress address = NodeAddress.onLoopback();
        NodeProcess node = run.newProcess(
                "activated",
                List.of(
                        "python3",
                        "-c",
                        SOCKET_ACTIVATION_SCRIPT,
                        Integer.toString(address.httpPort()),
                        scriptPath("quorumgate"),
                        "--web.systemd-socket",
                        "--cluster.listen-address=" + address.raft(),
                        "--admin.listen-address=" + address.admin(),
                        "--storage.path=" + run.directory("data")));
        node.start();

        node.log().awaitMessage("is ready");
        Shell.Result push = Shell.run(List.of("sh", "-c", PUSH.formatted(address.httpPort())));
        int exitCode = node.stop();

        assertThat(push.exitCode()).as(push.output()).isZero();
        assertThat(exitCode).isZero();
        // Java disables standard error when it closes an inherited socket, which would lose the end of the log.
        assertThat(node.log().lines()).last().asString().contains("msg=stopped");
    }

    @Tag("long")
    @Test
    void clusterScriptKillsAndRestartsNodesWithoutDataLoss(TestRun run) throws Exception {
        IsolatedHost host = IsolatedHost.create(run);
        Map<String, String> environment =
                Map.of("QUORUMGATE_CLUSTER", run.directory("cluster").toString(), "QUORUMGATE_JAVA_OPTS", "-Xmx256m");
        run.addCleanup(() -> host.runShell(scriptPath("cluster") + " down", environment));

        Shell.Result up = host.runShell(scriptPath("cluster") + " up --nodes 3 -- --push.timeout=20s", environment);
        assertThat(up.exitCode()).as(up.output()).isZero();
        assertThat(up.output()).containsPattern("n1 +(leader|follower) ").containsPattern("n3 +(leader|follower) ");
        assertThat(host.runShell(PUSH.formatted(9091), environment).exitCode()).isZero();

        Shell.Result kill = host.runShell(scriptPath("cluster") + " kill n1", environment);
        assertThat(kill.exitCode()).as(kill.output()).isZero();
        // A follower applies committed entries when the leader's next message arrives, and {@code status} does not wait
        // for that.
        Await.untilAsserted(
                "the push on n2, in its status",
                () -> assertThat(host.runShell(scriptPath("cluster") + " status", environment)
                                .output())
                        .containsPattern("n1 +down")
                        .containsPattern("n2 +(leader|follower) .* 1 +1 "));
        assertThat(host.runShell(SCRAPE.formatted(9093), environment).output().lines())
                .contains(SAMPLE);
        assertThat(host.runShell(scriptPath("quorumgate") + " --timeout 30s group list", environment)
                        .output())
                .as("a command without endpoints")
                .contains("some_job");

        Shell.Result start = host.runShell(scriptPath("cluster") + " start n1", environment);
        assertThat(start.exitCode()).as(start.output()).isZero();
        assertThat(host.runShell(SCRAPE.formatted(9091), environment).output().lines())
                .contains(SAMPLE);

        Shell.Result restart = host.runShell(scriptPath("cluster") + " restart --rolling", environment);
        assertThat(restart.exitCode()).as(restart.output()).isZero();
        assertThat(restart.output()).contains("n1 is back", "n2 is back", "n3 is back");
        assertThat(host.runShell(SCRAPE.formatted(9092), environment).output().lines())
                .contains(SAMPLE);

        Shell.Result down = host.runShell(scriptPath("cluster") + " down", environment);
        assertThat(down.exitCode()).as(down.output()).isZero();
        assertThat(host.runShell(scriptPath("cluster") + " status", environment).output())
                .containsPattern("n1 +down")
                .containsPattern("n2 +down")
                .containsPattern("n3 +down");
    }

    private static String scriptPath(String name) {
        return Build.root().resolve("scripts").resolve(name).toString();
    }
}
