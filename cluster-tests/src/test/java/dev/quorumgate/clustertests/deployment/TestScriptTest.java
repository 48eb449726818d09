package dev.quorumgate.clustertests.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Build;
import dev.quorumgate.clustertests.harness.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Goal: {@code scripts/test} runs the right tests, and its summary hides no failure and no skip.
 *
 * <p>Method: a copy of the script runs in a small checkout. Maven, apt and the fetching scripts are stubs.
 */
@Tag("long")
class TestScriptTest {
    private static final String TOOLS =
            "bash env dirname readlink sed grep awk paste find sort tr tee tail nice rm mkdir cat cp xargs flock";
    private static final Pattern PROGRAM_AND_PACKAGE = Pattern.compile("[( ]([a-z][\\w.-]*):[a-z]");
    private static final String PASSED = "<testcase classname='a.KillTest' name='passes(TestRun)'/>";

    @TempDir
    Path root;

    private final Map<String, String> environment = new HashMap<>();

    @BeforeEach
    void createCheckout() throws Exception {
        for (String file :
                List.of(".ci/run", "scripts/test", "scripts/lock.sh", "scripts/maven.sh", "scripts/TestSummary.java")) {
            write(file, Files.readString(Build.root().resolve(file)));
        }
        write("scripts/test-areas", "slow */KillTest\nfaults */faults/*\nrest *\n");
        write("node/src/test/java/a/ParserTest.java", "");
        write("cluster-tests/src/test/java/faults/KillTest.java", "");
        write("cluster-tests/src/test/java/faults/StopTest.java", "");
        Matcher programs = PROGRAM_AND_PACKAGE.matcher(read("scripts/test"));
        while (programs.find()) {
            writeStub("bin/" + programs.group(1), "");
        }
        writeStub("docker/verify", "");
        writeStub("scripts/peers", "");
        writeStub("cluster-tests/src/test/clients/fetch", "");
        writeStub("bin/sudo", "shift; \"$@\"");
        writeStub("bin/install", "cat >/dev/null");
        writeStub("bin/apt-get", "echo \"apt-get $*\" >>calls");
        writeStub("bin/mvn", """
                [[ $* != *--version ]] || exit 0
                echo "mvn $*" >>calls
                case $* in
                  *-Pchecks*) . ./checks ;;
                  *) . ./tests ;;
                esac
                """);
        write("checks", "");
        stubTestResults(PASSED, "");
        Shell.runChecked(List.of("bash", "-c", "ln -s $(type -P " + TOOLS + ") \"$0\"", root + "/bin"));
        environment.putAll(Map.of(
                "PATH", root + "/bin", "JAVA_HOME", System.getProperty("java.home"), "CI", "", "JAZZER_FUZZ", ""));
        environment.put("QUORUMGATE_TEST_LOCK", root + "/lock");
    }

    @Test
    void everyTestClassBelongsToExactlyOneTestArea() throws Exception {
        String script = Build.root().resolve("scripts/test").toString();
        List<Path> inAreas = new ArrayList<>();
        for (String area : Shell.runChecked(List.of(script, "--areas")).lines().toList()) {
            String classes = Shell.runChecked(List.of(script, "--areas", area));
            assertThat(classes).as(area).isNotBlank();
            classes.lines().forEach(name -> inAreas.add(Build.root().resolve(name + ".java")));
        }

        assertThat(inAreas).doesNotHaveDuplicates();
        for (String module : List.of("node", "cluster-tests")) {
            try (Stream<Path> files = Files.walk(Build.root().resolve(module + "/src/test/java"))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    if (file.toString().endsWith("Test.java")
                            || Files.readString(file).contains("@Tag(\"long\")")) {
                        assertThat(file).isIn(inAreas);
                    }
                }
            }
        }
    }

    @Test
    void quickRunSkipsInstallationDownloadsAndStaticChecks() throws Exception {
        Files.delete(root.resolve("bin/zsh"));
        writeStub("scripts/peers", "echo peers >>calls");
        writeStub("cluster-tests/src/test/clients/fetch", "echo fetch >>calls");

        assertThat(runScript(0)).containsSubsequence("not run: ", "--rest", "--long", "1 passed");
        assertThat(read("calls")).hasLineCount(1).contains(" -Pquick-tests");
    }

    @Test
    void quickRunUsesWrapperIfMavenIsMissing() throws Exception {
        writeStub("downloaded/bin/mvn", read("bin/mvn"));
        Files.delete(root.resolve("bin/mvn"));
        writeStub("mvnw", "echo \"Maven home: $PWD/downloaded\"");

        assertThat(runScript(0)).contains("1 passed");
        assertThat(read("calls")).hasLineCount(1).contains(" -Pquick-tests");
    }

    @Test
    void ciInstallsToolsThenRunsQuickAndRemainingTests() throws Exception {
        Files.delete(root.resolve("bin/zsh"));
        writeStub("scripts/test", read("scripts/test"));

        Shell.Result result = Shell.run(List.of("bash", root + "/.ci/run"), environment, "");

        assertThat(result.exitCode()).as(result.output()).isZero();
        assertThat(read("calls"))
                .containsSubsequence("install zsh", "-Pquick-tests", "-Pother-tests")
                .containsOnlyOnce("-Pchecks");
    }

    @Test
    void ciFailsIfOnlyStaticChecksFail() throws Exception {
        writeStub("scripts/test", read("scripts/test"));
        write("checks", "echo '[ERROR] warnings found'; exit 1");

        Shell.Result result = Shell.run(List.of("bash", root + "/.ci/run"), environment, "");

        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.output()).contains("FAILED: the checks", "warnings found");
    }

    @ParameterizedTest(name = "on macOS: {0}")
    @ValueSource(booleans = {false, true})
    void concurrentClusterTestRunsAreSerialized(boolean isMac) throws Exception {
        if (isMac) {
            environment.putAll(FakeMacOs.createEnvironment(root.resolve("bin")));
            Files.delete(root.resolve("bin/flock"));
        }
        stubTestResults(PASSED, "[[ $* != *KillTest* ]] || cat");
        Process first = startScript("KillTest");
        Process second;
        try {
            Await.until("the first run has begun", () -> Files.exists(root.resolve("calls")));
            second = startScript("StopTest");
            Await.until("the second run waits", () -> read("StopTest.log").contains("waiting for another run"));
            runScript(0, "ParserTest");
            assertThat(read("calls")).doesNotContain("StopTest");
        } finally {
            first.getOutputStream().close();
        }

        assertThat(first.waitFor()).isZero();
        assertThat(second.waitFor()).isZero();
        assertThat(read("calls")).containsSubsequence("KillTest", "ParserTest", "StopTest");
    }

    @Test
    void runsSelectedTestAreaWithoutStaticChecks() throws Exception {
        runScript(0, "--long", "faults");

        assertThat(read("calls")).hasLineCount(1).contains(" -Dtest=faults/StopTest.java -Dtests.excluded= ");
    }

    @Test
    void rejectsUnknownOrMultipleTestAreas() throws Exception {
        assertThat(runScript(1, "--long", "fault"))
                .contains("there is no area 'fault'; the areas are: slow faults rest");
        assertThat(runScript(1, "--long", "faults", "slow")).contains("either one area or test classes");
        assertThat(runScript(1, "--rest", "faults")).contains("--rest takes neither");
        assertThat(root.resolve("calls")).doesNotExist();
    }

    @Test
    void singleClassRunShowsStdoutButNotStderr() throws Exception {
        stubTestResults(PASSED, "echo '[INFO] Running a.KillTest'; echo 'a measurement'; echo 'ERROR expected' >&2");

        assertThat(runScript(0, "--long", "KillTest#pass*", "-Dseed=7"))
                .contains("a measurement")
                .doesNotContain("ERROR");
        assertThat(read("calls")).hasLineCount(1).contains(" -Dtest=KillTest#pass* ", " -Dseed=7");
    }

    @Test
    void failsIfNoTestRanDespiteOldReports() throws Exception {
        write("node/target/surefire-reports/TEST-old.xml", "<testsuite>" + PASSED + "</testsuite>");
        write("tests", "");

        assertThat(runScript(1, "KillTest#typo")).contains("no test ran").endsWith("\n0 passed, 1 failed, 0 skipped\n");
    }

    @Test
    void firstRunHidesBuildLogAndListsSkippedTests() throws Exception {
        Files.delete(root.resolve("bin/zsh"));
        writeStub("scripts/peers", "echo 'no network'; exit 1");
        stubTestResults(PASSED + """
                <testcase classname='a.DiskTest' name='fills'>
                <skipped>org.opentest4j.TestAbortedException: Assumption failed: skipped: needs root
                \tat a.DiskTest.fills(DiskTest.java:1)</skipped></testcase>
                """, "echo '[INFO] Running a.KillTest'; echo 'ERROR expected'");

        assertThat(runScript(0, "--rest"))
                .contains("SKIPPED: needs root\n    DiskTest#fills\n", "cannot be fetched: no network", "elapsed: ")
                .doesNotContain("ERROR")
                .endsWith("\n1 passed, 0 failed, 1 skipped\n");
        assertThat(read("calls"))
                .containsSubsequence("install zsh\n", " verify ")
                .containsOnlyOnce("-Pchecks")
                .doesNotContain("--offline");
        assertThat(read("target/logs/build.log")).contains("ERROR expected");
        assertThat(read("target/logs/times.log")).contains("61 s  KillTest");
    }

    @Test
    void runsOnMacOsWithoutLinuxOnlyTools() throws Exception {
        environment.putAll(FakeMacOs.createEnvironment(root.resolve("bin")));
        Files.delete(root.resolve("bin/apt-get"));
        Files.delete(root.resolve("bin/strace"));
        write("scripts/peers", Files.readString(Build.root().resolve("scripts/peers")));

        assertThat(runScript(0, "--long", "faults")).contains("root or sudo: strace", "need Linux", "1 passed");
        assertThat(read("calls")).contains(" -Dtest=faults/StopTest.java ");
        assertThat(runScript(1, "Kill")).contains("similar: KillTest");
    }

    @Test
    void shellcheckWarningFailsRun() throws Exception {
        writeStub("bin/shellcheck", "echo 'docker/verify:3:1: warning: x is unused'; exit 1");

        assertThat(runScript(1, "--rest")).contains("FAILED: the checks of the code", "x is unused");
    }

    @Test
    void failedDownloadFailsRunInCi() throws Exception {
        environment.put("CI", "true");
        writeStub("scripts/peers", "echo 'peers: NOTICE: this is prometheus 2'");
        writeStub("cluster-tests/src/test/clients/fetch", "[[ $1 != croniter ]] || { echo 'no network'; exit 1; }");

        assertThat(runScript(1, "--long"))
                .contains("FAILED: the client croniter cannot be fetched: no network", "this is prometheus 2")
                .endsWith("\n1 passed, 2 failed, 0 skipped\n");
        assertThat(read("calls")).contains(" verify -Dtests.parallel=false -Dtests.excluded=\n");
    }

    @Test
    void reportsFailedTestWithCause() throws Exception {
        stubTestResults("""
                <testcase classname='a.KillTest' name='fails'><error>a push was lost
                \tat org.junit.Assert.fail(Assert.java:1)
                \tat dev.quorumgate.KillTest.fails(KillTest.java:7)
                Caused by: a full disk</error></testcase>
                """, "echo '[INFO] Quorumgate: cluster tests ..... SKIPPED'; exit 1");

        assertThat(runScript(1))
                .containsSubsequence("FAILED: KillTest#fails", "a push was lost", "KillTest.java:7", "a full disk")
                .contains("not run: the module 'cluster tests'")
                .doesNotContain("org.junit")
                .endsWith("\n0 passed, 1 failed, 0 skipped\n");
    }

    @Test
    void reportsFailedBuildWithCause() throws Exception {
        write("tests", "echo '[ERROR] A.java:[1,2] cannot find symbol'; exit 1");

        assertThat(runScript(1)).containsSubsequence("FAILED: the build", "cannot find symbol", "\n0 passed, 1 failed");
    }

    @Test
    void reportsFailedStaticChecksWithFindings() throws Exception {
        write("checks", "echo '[WARNING] A.java:[1,2] [UnusedVariable]'; echo '[ERROR] warnings found'; exit 1");

        assertThat(runScript(1, "--rest"))
                .containsSubsequence("FAILED: the checks", "UnusedVariable", "\n1 passed, 1 failed");
    }

    @Test
    void runsNoTestsIfToolInstallationFails() throws Exception {
        Files.delete(root.resolve("bin/zsh"));
        writeStub("bin/apt-get", "echo 'E: no mirror'; exit 100");

        assertThat(runScript(1, "--long", "faults")).contains("the installation failed", "E: no mirror");
        assertThat(root.resolve("target/logs/build.log")).doesNotExist();
    }

    private String runScript(int exitCode, String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of("bash", root + "/scripts/test"));
        command.addAll(List.of(arguments));
        Shell.Result result = Shell.run(command, environment, "");
        assertThat(result.exitCode()).as(result.output()).isEqualTo(exitCode);
        return result.output();
    }

    private Process startScript(String testClass) throws IOException {
        ProcessBuilder script = new ProcessBuilder("bash", root + "/scripts/test", testClass)
                .redirectErrorStream(true)
                .redirectOutput(root.resolve(testClass + ".log").toFile());
        script.environment().putAll(environment);
        return script.start();
    }

    /** Makes the Maven stub write a Surefire report with the given test cases, and then run the shell commands. */
    private void stubTestResults(String cases, String commands) throws IOException {
        write("surefire-reports/TEST-a.xml", "<testsuite name='KillTest' time='61.2'>" + cases + "</testsuite>");
        write("tests", "mkdir -p cluster-tests/target; cp -r surefire-reports cluster-tests/target\n" + commands);
    }

    private void writeStub(String file, String commands) throws IOException {
        write(file, "#!/usr/bin/env bash\n" + commands + "\n");
        Files.setPosixFilePermissions(root.resolve(file), PosixFilePermissions.fromString("rwx------"));
    }

    private void write(String file, String text) throws IOException {
        Files.createDirectories(root.resolve(file).getParent());
        Files.writeString(root.resolve(file), text);
    }

    private String read(String file) throws IOException {
        return Files.readString(root.resolve(file));
    }
}
