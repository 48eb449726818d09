package dev.quorumgate.clustertests.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Build;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.OlderBuild;
import dev.quorumgate.clustertests.harness.Program;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.shipped.ComposeProject;
import dev.quorumgate.clustertests.harness.shipped.ComposedCluster;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: a Compose cluster of the previous release keeps its groups and rules when it gets this version's files.
 *
 * <p>Method: run that release with its own {@code compose.yaml}, update the files, and recreate the nodes.
 */
@ClusterTest
@Tag("long")
class ComposeUpgradeTest {
    private static final String RULES = "rules/rules.yml";
    private static final String AGGREGATE = "rules: [{match: '{job=\"functions\"}', aggregate: true}]\n";
    private static final String TOTAL = "calls_total{instance=\"\",job=\"functions\"} ";

    @Test
    void keepsStoredRulesWithoutRulesFile(TestRun run) throws Exception {
        ComposedCluster compose = startPreviousRelease(run);
        addToTotal(compose.cluster().leader());

        Files.delete(compose.project().path(RULES));
        compose.project().updateFrom(Build.root().resolve("docker"));
        compose.recreateNodes();

        addToTotal(compose.cluster().leader());
        assertThat(compose.cluster().awaitEqualStates().text()).contains(TOTAL + "2");
        assertThat(compose.execChecked("rules", "get")).contains(AGGREGATE);
        compose.execChecked("health", "--wait=60s");
    }

    /** Compose recreates all nodes at once, unless it is given the name of a service. */
    @Test
    void keepsOwnRulesFileAndLosesNothingIfNodesAreRecreatedSeparately(TestRun run) throws Exception {
        ComposedCluster compose = startPreviousRelease(run);
        TestCluster cluster = compose.cluster();
        compose.project().updateFrom(Build.root().resolve("docker"));
        compose.project().runCertificatesService();

        for (String name : List.of("n1", "n2", "n3")) {
            ClusterNode recreated = recreate(compose, cluster.node(name));
            TestCluster.awaitReady(recreated);
            addToTotal(recreated);
        }
        assertThat(cluster.awaitEqualStates().text()).contains(TOTAL + "3");

        compose.project().edit(RULES, text -> text + "# edited\n");
        Await.until(
                "the file applies", () -> compose.execChecked("rules", "get").contains("# edited"));
    }

    private static ComposedCluster startPreviousRelease(TestRun run) throws Exception {
        OlderBuild previous = OlderBuild.previousRelease();
        ComposeProject project = ComposeProject.copyOf(run, previous.checkout().resolve("docker"));
        Files.writeString(project.path(RULES), AGGREGATE);
        ComposedCluster compose = ComposedCluster.create(run, project, previous, Map.of());
        compose.startNodes();
        return compose;
    }

    private static ClusterNode recreate(ComposedCluster compose, ClusterNode old) throws Exception {
        assertThat(old.process().stop()).isZero();
        ClusterNode node = compose.createUpgradedNode(old, Program.QUORUMGATE);
        node.start();
        return node;
    }

    private static void addToTotal(ClusterNode node) throws Exception {
        assertThat(node.gateway().pushAdd("/job/functions", "calls_total 1\n").status())
                .isEqualTo(200);
    }
}
