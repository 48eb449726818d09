package dev.quorumgate.clustertests.deployment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorumgate.clustertests.harness.Build;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.programs.Prerequisites;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Goal: on the current Java release, nodes start in each profile on a small machine, and the JVM warns of nothing.
 *
 * <p>Method: run {@code scripts/quorumgate serve} through {@code scripts/with-jdk}, which fetches that JDK. One case
 * has three nodes, because only a leader with followers runs all workarounds for Ratis.
 */
@ClusterTest
@EnabledOnOs(OS.LINUX)
@Tag("long")
class CurrentJavaTest {
    private static final String CURRENT_JAVA = "27";

    @BeforeAll
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    static void fetchJdk() throws Exception {
        assumeTrue(
                Shell.run(List.of("unshare", "--mount", "true")).succeeded(),
                "skipped: no mount namespace can be made here, that needs root");
        Build.publishNodeJar();
        Shell.Result java = Shell.run(withCurrentJava("java", "-version"), Duration.ofMinutes(14));
        Prerequisites.require(java.succeeded(), "JDK " + CURRENT_JAVA + " cannot be fetched: " + java.output());
        assertThat(java.output()).contains("version \"" + CURRENT_JAVA);
    }

    @ParameterizedTest
    @CsvSource({"burst, 2, 3", "burst, 1, 1", "throughput, 2, 1", "throughput, 1, 1", "small, 2, 1", "small, 1, 1"})
    void servesWithoutJvmWarning(String profile, int cores, int nodes, TestRun run) throws Exception {
        List<String> command = withCurrentJava(
                "env",
                "QUORUMGATE_PROFILE=" + profile,
                "QUORUMGATE_JAVA_OPTS=-XX:ActiveProcessorCount=" + cores,
                Build.root() + "/scripts/quorumgate",
                "serve");
        TestCluster cluster = run.cluster()
                .nodes(nodes)
                .program(temporary -> command)
                .useProductionDefaults()
                .start();

        assertThat(cluster.leader().gateway().push("/job/any", "m 1\n").status())
                .isEqualTo(200);

        for (ClusterNode node : cluster.allNodes()) {
            assertThat(node.gateway().scrapePushed().text()).contains("m{instance=\"\",job=\"any\"} 1");
            assertThat(node.log().lines())
                    .as("the JVM's warnings")
                    .noneMatch(line -> line.matches("WARNING: .*|.* VM warning: .*|.*\\[warning *\\].*"));
        }
    }

    private static List<String> withCurrentJava(String... arguments) {
        List<String> command = new ArrayList<>(List.of(Build.root() + "/scripts/with-jdk", CURRENT_JAVA));
        command.addAll(List.of(arguments));
        return command;
    }
}
