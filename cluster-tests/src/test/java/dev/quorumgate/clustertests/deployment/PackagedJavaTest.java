package dev.quorumgate.clustertests.deployment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorumgate.FreePorts;
import dev.quorumgate.clustertests.harness.Build;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.programs.Prerequisites;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Goal: a package's AOT cache works in another directory and on an older CPU. A node whose JVM rejects the cache still
 * runs, and {@code doctor} reports the rejection. The bundled JRE supports the same agents as a system JRE.
 *
 * <p>Method: build one package with the machine's newest JDK. QEMU emulates a CPU without AVX.
 */
@ClusterTest
@EnabledOnOs(value = OS.LINUX, architectures = "amd64")
@Tag("long")
class PackagedJavaTest {
    private static final String OPTIONS = "QUORUMGATE_JAVA_OPTS=";
    private static final String WITH_CACHE = "QUORUMGATE_CLASS_ARCHIVE=";
    private static final String WITHOUT_CACHE = "QUORUMGATE_CLASS_ARCHIVE=false";

    private static Path home;
    private static String launcher;

    /**
     * Builds the package and unpacks it under a non-ASCII path. The test JVM may be unable to encode that path, so it
     * uses a symbolic link.
     */
    @BeforeAll
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    static void buildAndUnpackPackage(@TempDir Path directory) throws Exception {
        Build.publishNodeJar();
        String script = """
                unset JAVA_HOME; cd "$1"; real=$(printf 'another caf\\303\\251')
                mkdir "$real"; ln -s "$real" home
                tar -C home --strip-components=1 -xzf "$("$0" --unchecked --output .)"
                """;
        Shell.Result built = Shell.run(
                List.of("bash", "-ec", script, Build.root() + "/scripts/package", directory.toString()),
                Duration.ofMinutes(14));
        assertThat(built.exitCode()).as(built.output()).isZero();
        home = directory.resolve("home");
        launcher = home.resolve("bin/quorumgate").toString();
        Prerequisites.require(Files.exists(home.resolve("jre")), "this machine has no JDK 25");
    }

    @Test
    void licenseFileNamesJreVendorAndSource() {
        assertThat(home.resolve("licences/JRE.txt"))
                .content()
                .contains("IMPLEMENTOR=", "JAVA_RUNTIME_VERSION=", "source");
    }

    @Test
    void aotCachesWorkOnOlderCpu(TestRun run) throws Exception {
        assumeTrue(Shell.isOnPath("qemu-x86_64"), "skipped: the program 'qemu-x86_64' is missing");
        Path emulated = run.directory("emulated");
        Files.copy(home.resolve("jre/release"), emulated.resolve("release"));
        FakeMacOs.writeScript(
                emulated.resolve("bin/java"),
                "exec qemu-x86_64 -cpu Nehalem '" + home.resolve("jre/bin/java") + "' \"$@\"");
        for (String profile : List.of("burst", "throughput")) {
            // "recover" runs with the same JVM options as a node.
            assertThat(Shell.runChecked(List.of(
                            "env",
                            "QUORUMGATE_JAVA_HOME=" + emulated,
                            "QUORUMGATE_PROFILE=" + profile,
                            "QUORUMGATE_JAVA_OPTS=-Xlog:class+load:stdout",
                            launcher,
                            "recover",
                            "--help")))
                    .contains("dev.quorumgate.app.Main source: shared objects file", "Usage");
        }
        assertThat(Shell.runChecked(List.of(
                        "env",
                        "QUORUMGATE_JAVA_HOME=" + emulated,
                        "QUORUMGATE_JAVA_OPTS=-Xlog:class+load:stdout",
                        launcher,
                        "--version")))
                .contains("dev.quorumgate.app.Main source: shared objects file");
    }

    @ParameterizedTest
    @ValueSource(strings = {"LANG=", "LC_ALL=C", "LANG=xx_XX.UTF-8"})
    void nodeUsesAotCacheWithoutUsableLocale(String locale, TestRun run) throws Exception {
        assertThat(startNode(run, locale).cli().run("doctor", "--all").out()).contains("with its AOT cache");
    }

    @Test
    void nodeRunsWhenJvmRejectsAotCache(TestRun run) throws Exception {
        run.addCleanup(
                () -> Shell.runChecked(List.of("bash", "-c", "mv \"$0\"/intact \"$0\"/classes-*", home + "/cache")));
        Shell.runChecked(
                List.of("bash", "-ec", "cd \"$0\"; cp classes-* intact; truncate -s 1M classes-*", home + "/cache"));

        assertThat(startNode(run).cli().run("doctor").out()).contains("has rejected its AOT cache");
    }

    @Test
    void doctorWarnsOfStaleTimeZoneData(TestRun run) throws Exception {
        Path zones = run.directory("zoneinfo");
        Files.writeString(zones.resolve("tzdata.zi"), "# version 2999a\n");
        TestCluster cluster = startNode(run, "TZDIR=" + zones);

        cluster.node("n1").gateway().get("/ping/job/backup?schedule=@daily&timezone=America/Vancouver");

        assertThat(cluster.cli().run("doctor").out()).contains("2999a", "America/Vancouver", "QUORUMGATE_JAVA_HOME");
    }

    @ParameterizedTest
    @ValueSource(strings = {WITH_CACHE, WITHOUT_CACHE})
    void bundledJreRunsJmxExporter(String cache, TestRun run) throws Exception {
        String address = "127.0.0.1:" + FreePorts.allocate();
        Path config = Files.writeString(run.directory("jmx").resolve("config.yaml"), "rules: [{pattern: '.*'}]\n");

        startNode(run, cache, OPTIONS + "-javaagent:" + Build.target() + "/jmx-exporter.jar=" + address + ":" + config);

        assertThat(new Gateway(URI.create("http://" + address)).scrape().text())
                .contains("jmx_scrape_error 0", "java_lang_Memory");
    }

    @ParameterizedTest
    @ValueSource(strings = {WITH_CACHE, WITHOUT_CACHE})
    void writesFlightRecordingOnShutdown(String cache, TestRun run) throws Exception {
        Path recording = run.directory("jfr").resolve("node.jfr");
        ClusterNode node = startNode(run, cache, OPTIONS + "-XX:StartFlightRecording=filename=" + recording)
                .node("n1");

        assertThat(node.process().stop()).isZero();

        assertThat(Shell.runChecked(
                        List.of("env", "LC_ALL=C.UTF-8", home + "/jre/bin/jfr", "summary", recording.toString())))
                .containsPattern("jdk.ExecutionSample +[1-9]");
    }

    @ParameterizedTest
    @ValueSource(strings = {WITH_CACHE, WITHOUT_CACHE})
    void bundledJreRunsDebugAgent(String cache, TestRun run) throws Exception {
        TestCluster cluster = startNode(
                run, cache, OPTIONS + "-agentlib:jdwp=transport=dt_socket,server=y,suspend=n,address=127.0.0.1:0");

        cluster.node("n1").log().awaitMessage("Listening for transport dt_socket");
    }

    /** Starts a node in a clean environment with the given variables, and asserts that it accepts a push. */
    private static TestCluster startNode(TestRun run, String... variables) throws Exception {
        List<String> command = new ArrayList<>(List.of("env", "-i", "PATH=/usr/bin:/bin", "JAVA_HOME=/nowhere"));
        command.addAll(List.of(variables));
        command.addAll(List.of(launcher, "serve"));
        TestCluster cluster = run.cluster()
                .nodes(1)
                .program(temporary -> command)
                .useProductionDefaults()
                .start();
        assertThat(cluster.node("n1").gateway().push("/job/any", "m 1\n").status())
                .isEqualTo(200);
        return cluster;
    }
}
