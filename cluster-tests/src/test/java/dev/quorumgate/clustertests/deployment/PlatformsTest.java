package dev.quorumgate.clustertests.deployment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorumgate.clustertests.harness.Build;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.NodeProcess;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.machine.IsolatedHost;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.xerial.snappy.SnappyFramedOutputStream;

/**
 * Goal: Quorumgate starts on macOS, from a clone made on Windows, and with directories that are mounted noexec. If it
 * cannot start, it reports the cause.
 *
 * <p>Method: the mounts and Git are real. {@link FakeMacOs} stands in for macOS, and an environment variable makes
 * RocksDB assume musl.
 */
@ClusterTest
class PlatformsTest {
    private static final String ROOT = Build.root().toString();

    /** Inspects the script text, because a newer bash accepts newer syntax even in 3.2 compatibility mode. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "scripts/quorumgate",
                "scripts/cluster",
                "scripts/test",
                "scripts/lock.sh",
                "scripts/maven.sh",
                "docker/package/launcher",
                "docker/package/launcher.d/java.sh",
                "docker/package/launcher.d/memory.sh",
                "docker/package/launcher.d/profile.sh",
                "docker/package/launcher.d/archive.sh"
            })
    void scriptsAvoidSyntaxMissingFromMacOsBash(String script) {
        assertThat(Build.root().resolve(script))
                .content()
                .contains(script.endsWith(".sh") ? "shell=bash" : "((BASH_VERSINFO[0] >= 5)) || set +u")
                .doesNotContain(
                        "mapfile", "readarray", "coproc", "&>>", "|&", ";&", "[[ -v", "wait -n", "[-1]", "(|", "|)")
                .doesNotContainPattern("(declare|local) -[Agnlu]|\\{\\w+}[<>]|\\$\\{\\w+(\\[[^]]*])?[,^@]");
    }

    /** Runs the real scripts with stubs in place of Maven and Java. */
    @Test
    void concurrentCommandsOnMacOsBuildOnceAndFindJava(TestRun run) throws Exception {
        assumeTrue(Shell.isOnPath("perl"), "skipped: the program 'perl' is missing");
        Path home = run.directory("a home");
        Path bin = run.directory("bin");
        Path jdk = home.resolve("Library/Java/JavaVirtualMachines/a.jdk/Contents/Home");
        FakeMacOs.writeScript(
                jdk.resolve("bin/java"),
                "for each; do case $each in -XX:AOTCacheOutput=*) : >\"${each#*=}\" ;; esac; done; echo \"java $*\"");
        Files.writeString(jdk.resolve("release"), "JAVA_VERSION=\"99\"\n");
        FakeMacOs.writeScript(
                bin.resolve("mvn"),
                "[ \"$2\" != --version ] || exit 0; echo >>builds; sleep 1; mkdir node/target/lib; : >node/target/quorumgate-node-1.jar; echo BUILD SUCCESS");
        runShell(
                home,
                Map.of(),
                "mkdir -p {node,proto}/src; touch {.,node,proto}/pom.xml; cp -R \"$ROOT\"/{scripts,docker} .; ln -s scripts/quorumgate q");

        String output = runShell(
                home, FakeMacOs.createEnvironment(bin), "export HOME=$PWD JAVA_HOME=; ./q build & ./q status; wait $!");

        assertThat(output)
                .containsPattern("java -XX:AOTCache=.*/cli-classes-\\d+-\\d+-0-\\d+ .*Main status")
                .doesNotContain("illegal option", "not found");
        assertThat(home.resolve("builds")).content().isEqualTo("\n");
    }

    @Tag("long")
    @Test
    void clusterScriptWorksOnMacOs(TestRun run) throws Exception {
        IsolatedHost host = createIsolatedHost(run);
        Map<String, String> environment = new HashMap<>(FakeMacOs.createEnvironment(run.directory("bin")));
        environment.putAll(Map.of(
                "ROOT",
                ROOT,
                "JAVA_HOME",
                System.getProperty("java.home"),
                "QUORUMGATE_CLUSTER",
                run.directory("a trial") + "/new/cluster"));

        Shell.Result result = host.runShell("""
                set -e; cd "$ROOT"
                scripts/cluster up --nodes 1
                echo 'm 1' | curl -sSf --data-binary @- http://localhost:9091/metrics/job/on_a_mac
                scripts/cluster kill n1
                scripts/cluster start n1
                scripts/quorumgate group list --timeout 60s
                scripts/cluster down --wipe
                """, environment);

        assertThat(result.exitCode()).as(result.output()).isZero();
        assertThat(result.output())
                .contains("on_a_mac", "stopped 1 nodes")
                .doesNotContain("illegal option", "not found");
    }

    @Test
    void cloneWithAutocrlfIsByteIdentical(TestRun run) throws Exception {
        assumeTrue(Shell.isOnPath("git"), "skipped: the program 'git' is missing");

        assertThat(runShell(run.directory("git"), Map.of(), """
                mkdir -p origin/node/src/test/resources
                cp -R "$ROOT"/{.gitattributes,scripts,docs/images} origin
                printf 'a\\r\\nb\\n' >origin/node/src/test/resources/fixture
                git -C origin init -q
                git -C origin -c core.autocrlf=true add .
                git -C origin -c core.autocrlf=true checkout-index -a --prefix="$PWD/clone/"
                diff -rq -x .git origin clone
                """)).doesNotContain("differ");
    }

    @Tag("long")
    @Test
    void nodeFromCheckoutRunsWithNoexecMounts(TestRun run) throws Exception {
        assertServesWithNoexecDirectories(run, createIsolatedHost(run), ROOT + "/scripts/quorumgate");
    }

    @Tag("long")
    @Test
    void packageRunsWithNoexecMountsAndExplainsNativeLibraryErrors(TestRun run) throws Exception {
        IsolatedHost host = createIsolatedHost(run);
        Path home = run.directory("a package");
        runShell(
                home,
                Map.of(),
                "tar --strip-components=1 -xzf \"$(\"$ROOT/scripts/package\" --unchecked --output .)\"");
        String program = home + "/bin/quorumgate";

        assertServesWithNoexecDirectories(run, host, program);
        Shell.Result musl = Shell.run(buildNoexecCommand(run, host, program), Map.of("ROCKSDB_MUSL_LIBC", "true"), "");
        Files.move(home.resolve("native"), home.resolve("elsewhere"));
        Shell.Result withoutLibraries = Shell.run(buildNoexecCommand(run, host, program));

        assertThat(musl.output()).containsPattern("quorumgate serve: .*needs glibc, but this system has musl");
        assertThat(withoutLibraries.output()).containsPattern("quorumgate serve: .*mounted without noexec");
        assertThat(List.of(musl.exitCode(), withoutLibraries.exitCode())).containsOnly(1);
    }

    private static void assertServesWithNoexecDirectories(TestRun run, IsolatedHost host, String program)
            throws Exception {
        Path body = run.directory("push").resolve("body");
        try (OutputStream out = new SnappyFramedOutputStream(Files.newOutputStream(body))) {
            // Snappy would leave a short body uncompressed.
            out.write(("# a comment\n".repeat(100) + "m 1\n").getBytes(StandardCharsets.UTF_8));
        }
        NodeProcess node = run.newProcess("node", buildNoexecCommand(run, host, program));
        node.start();
        node.log().awaitMessage("is ready");

        Shell.Result result = host.runShell("""
                curl -sSf -H 'Content-Encoding: snappy' --data-binary "@$BODY" http://localhost:9091/metrics/job/a &&
                  curl -sSf -H 'Accept-Encoding: zstd' -D - -o /dev/null http://localhost:9091/metrics
                """, Map.of("BODY", body.toString()));

        assertThat(result.output()).containsIgnoringCase("Content-Encoding: zstd");
        assertThat(node.log().lines()).noneMatch(line -> line.contains("cannot be executed"));
        assertThat(node.stop()).isZero();
    }

    private static List<String> buildNoexecCommand(TestRun run, IsolatedHost host, String program) {
        List<String> command = new ArrayList<>(host.commandPrefix());
        command.addAll(List.of(
                "unshare",
                "--mount",
                "sh",
                "-ec",
                """
                mount -t tmpfs -o noexec tmpfs "$1"
                cd "$1"
                QUORUMGATE_JAVA_OPTS=-Djava.io.tmpdir=. exec "$0" serve
                """,
                program,
                run.directory("mount").toString()));
        return command;
    }

    private static IsolatedHost createIsolatedHost(TestRun run) throws Exception {
        IsolatedHost host = IsolatedHost.create(run);
        run.addCleanup(host::killAll);
        Build.publishNodeJar();
        return host;
    }

    private static String runShell(Path directory, Map<String, String> environment, String commands) throws Exception {
        Shell.Result result = Shell.run(
                List.of("bash", "-c", "set -e; cd \"$0\"; ROOT=$1\n" + commands, directory.toString(), ROOT),
                environment,
                "");
        assertThat(result.exitCode()).as(result.output()).isZero();
        return result.output();
    }
}
