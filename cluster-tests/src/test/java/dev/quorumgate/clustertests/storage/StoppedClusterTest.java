package dev.quorumgate.clustertests.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Build;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Exposition;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.NodeAddress;
import dev.quorumgate.clustertests.harness.Response;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: a cluster that halted permanently under revision c7911ca1 starts and serves again. The cause was a series whose
 * labels contradict its total's grouping key.
 *
 * <p>Method: start the data directories from {@code record-stopped} at the recorded addresses. The snapshot of n3
 * already differs from its peers in one group's timestamps and in one total, because the members disagreed on the
 * outcome of one push. It must therefore stop serving.
 */
@ClusterTest
class StoppedClusterTest {
    private static final Path RECORDING = Build.root().resolve("node/src/test/resources/formats/v0.1-log7-stopped");
    private static final String TOTAL = "runs_total{instance=\"h1\",job=\"b\"}";
    private static final int FIRST_PORT = 11_511;

    @Tag("long")
    @Test
    void startsAndServesAcknowledgedPushes(TestRun run) throws Exception {
        TestCluster cluster = unpackRecordedCluster(run);

        run.expectDivergence();
        cluster.startAll();
        cluster.node("n3").log().awaitMessage("alarm=DIVERGED");
        assertThat(cluster.node("n3").gateway().scrapePushed().status()).isEqualTo(503);
        assertThat(cluster.node("n3").process().stop()).isZero();
        cluster.runningNodes().forEach(TestCluster::awaitReady);

        Map<String, Double> before = parseComparableSamples(Files.readString(RECORDING.resolve("n1-scrape.txt")));
        assertThat(before).isNotEmpty();
        assertThat(assertSameSamplesOnRunningNodes(cluster)).containsAllEntriesOf(before);

        Gateway gateway = cluster.node("n1").gateway();
        Response retried = gateway.pushAdd("/job/b", "runs_total{instance=\"h1\"} 5\n");
        assertThat(retried.status()).as("%s", retried).isEqualTo(400);
        assertThat(gateway.pushAdd("/job/sum/instance/h1", "done_total 1\n").status())
                .isEqualTo(200);
        assertThat(Exposition.parse(gateway.scrapePushed().text()).samples())
                .as("the three acknowledged pushes")
                .containsEntry(TOTAL, 11.0);
        assertThat(assertSameSamplesOnRunningNodes(cluster))
                .containsEntry("done_total{instance=\"h1\",job=\"sum\"}", 3.0);
    }

    private static Map<String, Double> assertSameSamplesOnRunningNodes(TestCluster cluster) {
        return parseComparableSamples(cluster.awaitEqualStates().text());
    }

    /**
     * Returns a scrape's samples, except for the series on which the recorded members diverge. Fails if a series occurs
     * twice.
     */
    private static Map<String, Double> parseComparableSamples(String scrape) {
        Map<String, Double> values = new TreeMap<>(Exposition.parse(scrape).samples());
        values.keySet().removeIf(series -> series.startsWith("push_") && series.endsWith("{instance=\"\",job=\"b\"}"));
        values.remove(TOTAL);
        return values;
    }

    private static TestCluster unpackRecordedCluster(TestRun run) throws Exception {
        Path directory = run.directory("unpacked");
        Shell.runChecked(
                List.of("tar", "-xzf", RECORDING.resolve("members.tar.gz").toString(), "-C", directory.toString()));
        String members = Stream.of(1, 2, 3)
                .map(i -> nodeAddress(i).toMemberSpec("n" + i))
                .collect(Collectors.joining(","));
        List<ClusterNode> nodes = new ArrayList<>();
        for (int i = 1; i <= 3; i++) {
            String name = "n" + i;
            NodeAddress address = nodeAddress(i);
            Path storage = directory.resolve("members").resolve(name);
            List<String> flags = List.of(
                    "--cluster.node-id=" + name,
                    "--cluster.initial-members=" + members,
                    "--web.listen-address=" + address.http(),
                    "--shutdown.delay=0s",
                    "--storage.path=" + storage);
            nodes.add(
                    new ClusterNode(name, run.newNode(name, flags), address, new Gateway(address.httpUri()), storage));
        }
        return TestCluster.of(run.cluster(), nodes);
    }

    private static NodeAddress nodeAddress(int number) {
        int port = FIRST_PORT + 3 * (number - 1);
        return new NodeAddress("127.0.0.1", port, port + 1, port + 2);
    }
}
