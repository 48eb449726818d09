package dev.quorumgate.clustertests.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Build;
import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestRun;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Goal: nodes and commands behave the same in every locale.
 *
 * <p>Method: runs the real launcher and node in the {@link TurkishLocale}.
 */
@ClusterTest
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LocaleTest {
    private List<String> launcher;
    private ClusterNode node;

    @BeforeAll
    void startNode(TestRun run) throws Exception {
        Path home = run.directory("package");
        Path bin = Files.createDirectory(home.resolve("bin"));
        Files.copy(Build.root().resolve("docker/package/launcher"), bin.resolve("quorumgate"));
        Files.createSymbolicLink(bin.resolve("launcher.d"), Build.root().resolve("docker/package/launcher.d"));
        Files.createSymbolicLink(home.resolve("quorumgate-node.jar"), Build.nodeJar());
        Files.createSymbolicLink(home.resolve("lib"), Build.nodeJar().resolveSibling("lib"));
        launcher = new ArrayList<>(List.of(
                "env",
                "JAVA_HOME=" + System.getProperty("java.home"),
                "QUORUMGATE_PROFILE=small",
                // Saves the warm-up, and the creation of a class archive.
                "QUORUMGATE_JAVA_OPTS=-Dquorumgate.warmUp=false -Xshare:auto"));
        launcher.addAll(TurkishLocale.compile(run.directory("locale")));
        launcher.add(bin.resolve("quorumgate").toString());
        node = run.cluster().program(tempDir -> launcher).startSingle("n1");
    }

    @Test
    void manualAnchorsKeepTheirSpelling() throws Exception {
        assertThat(node.gateway().get("/docs?page=docs/faq.md").text())
                .contains("id=\"how-do-i-get-high-availability\"");
    }

    @Test
    void busyPortIsRecognized(TestRun run) throws Exception {
        ClusterNode second = run.cluster()
                .nodes(1)
                .program(tempDir -> launcher)
                .flags("--web.listen-address=" + node.address().http())
                .build()
                .node("n1");

        second.start();
        second.process().awaitExit();

        assertThat(second.log().lines())
                .last()
                .asString()
                .contains("Address already in use", "If a Pushgateway uses it");
    }

    @Test
    void editorKeepsOperatorLanguage() throws Exception {
        List<String> command = new ArrayList<>(launcher);
        command.addAll(List.of("rules", "edit", "--endpoints=" + node.address().admin(), "--timeout=" + Cli.TIMEOUT));

        Shell.Result result = Shell.run(command, Map.of("VISUAL", "echo \"[$LANGUAGE]\""), "");

        assertThat(result.output()).contains("[tr]");
    }
}
