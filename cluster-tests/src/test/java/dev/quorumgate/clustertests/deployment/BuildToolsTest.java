package dev.quorumgate.clustertests.deployment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorumgate.clustertests.harness.Build;
import dev.quorumgate.clustertests.harness.Shell;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Goal: the scripts replace an outdated Maven with that of the wrapper, and reject an outdated JDK before the build.
 *
 * <p>Method: copies of the scripts run in a fake macOS environment ({@link FakeMacOs}). Maven is a stub that prints
 * its version in bold, as Debian's Maven does.
 */
class BuildToolsTest {
    @TempDir
    Path root;

    @ParameterizedTest
    @ValueSource(strings = {"quorumgate build", "test"})
    void rejectsOutdatedJdk(String script) throws Exception {
        Shell.Result result = runScript(script, "3.9.9", "11.0.27");

        assertThat(result.exitCode()).as(result.output()).isEqualTo(1);
        assertThat(result.output()).contains("needs JDK 17 or newer, but Maven uses Java 11");
        assertThat(root.resolve("built")).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource({"quorumgate build, 3.6.3", "test, 3.8.5"})
    void usesWrapperInsteadOfOutdatedMaven(String script, String maven) throws Exception {
        FakeMacOs.writeScript(root.resolve("mvnw"), "echo 'Maven home: " + root + "/a maven'; echo 'Java version: 21'");
        FakeMacOs.writeScript(root.resolve("a maven/bin/mvn"), ": >wrapped; exit 1");

        Shell.Result result = runScript(script, maven, "21");

        assertThat(root.resolve("wrapped")).as(result.output()).exists();
        assertThat(root.resolve("built")).doesNotExist();
    }

    @Test
    void reportsWhyWrapperFails() throws Exception {
        FakeMacOs.writeScript(root.resolve("mvnw"), "echo 'curl: Failed to fetch' >&2; exit 1");

        Shell.Result result = runScript("quorumgate build", "3.6.3", "21");

        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.output()).containsSubsequence("cannot download or start Maven", "curl: Failed to fetch");
    }

    @ParameterizedTest
    @CsvSource({"3.8.6, 17.0.15", "3.10.0, 21", "4.0.0-rc-5, 25", "unknown, unknown"})
    void startsBuildWithSupportedOrUnknownVersions(String maven, String java) throws Exception {
        Shell.Result result = runScript("quorumgate build", maven, java);

        assertThat(root.resolve("built")).as(result.output()).exists();
    }

    @Test
    void mavenEnforcerRequiresSameMinimumVersionsAsScripts() {
        assertThat(Build.root().resolve("pom.xml"))
                .content()
                .containsSubsequence("<version>[3.8.6,)", "needs Maven 3.8.6 or newer", "<version>[17,)");
    }

    private Shell.Result runScript(String script, String maven, String java) throws Exception {
        assumeTrue(Shell.isOnPath("perl"), "skipped: the program 'perl' is missing");
        FakeMacOs.writeScript(root.resolve("bin/mvn"), """
                [ "$2" = --version ] || { : >built; exit 1; }
                printf '\\033[1mApache Maven %s\\033[m\\nJava version: %s, vendor: Debian\\n'
                """.formatted(maven, java));
        Map<String, String> environment = new HashMap<>(FakeMacOs.createEnvironment(root.resolve("bin")));
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        environment.put("QUORUMGATE_TEST_LOCK", root + "/lock");
        String line = "cd \"$0\" && cp -R \"$1\"/{scripts,docker} . && scripts/" + script;
        return Shell.run(
                List.of("bash", "-c", line, root.toString(), Build.root().toString()), environment, "");
    }
}
