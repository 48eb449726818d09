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

/**
 * Goal: the scripts reject an outdated Maven or JDK before the build starts.
 *
 * <p>Method: copies of the scripts run in a fake macOS environment ({@link FakeMacOs}). Maven is a stub that prints
 * its version in bold, as Debian's Maven does.
 */
class BuildToolsTest {
    @TempDir
    Path root;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "3.6.3 | 17.0.15 | needs Maven 3.8.6 or newer, but this is 3.6.3",
                "3.8.5 | 21      | needs Maven 3.8.6 or newer, but this is 3.8.5",
                "3.9.9 | 11.0.27 | needs JDK 17 or newer, but Maven uses Java 11",
            })
    void rejectsOutdatedMavenOrJdk(String maven, String java, String message) throws Exception {
        for (String script : List.of("quorumgate build", "test")) {
            Shell.Result result = runScript(script, maven, java);

            assertThat(result.exitCode()).as(result.output()).isEqualTo(1);
            assertThat(result.output()).contains(message);
            assertThat(root.resolve("built")).doesNotExist();
        }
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
        String line = "cd \"$0\" && cp -R \"$1/scripts\" . && scripts/" + script;
        return Shell.run(
                List.of("bash", "-c", line, root.toString(), Build.root().toString()), environment, "");
    }
}
