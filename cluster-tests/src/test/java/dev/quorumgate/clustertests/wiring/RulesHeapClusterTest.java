package dev.quorumgate.clustertests.wiring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Goal: rules that the member with the smallest heap cannot hold are rejected, and the old rules stay. */
@ClusterTest
class RulesHeapClusterTest {
    private static final int REFUSED = 6;
    private static final List<String> SMALL_HEAP = List.of("env", "_JAVA_OPTIONS=-Xmx51m");

    @Test
    void smallestMemberLimitsRulesEvenWhileItIsDown(TestRun run) throws Exception {
        Path file = writeRules(run, "rules.yml", 100);
        TestCluster cluster = run.cluster()
                .nodes(3)
                .commandPrefix("n3", SMALL_HEAP)
                .flags("--rules.file=" + file)
                .start();
        ClusterNode large = cluster.node("n1");
        ClusterNode small = cluster.node("n3");
        InProcessCli cli = InProcessCli.of(large);
        assertThat(small.gateway().nodeMetrics().value("quorumgate_heap_used_bytes{instance=\"n3\",part=\"rules\"}"))
                .isBetween(200e3, 400e3);

        writeRules(run, "rules.yml", 4000);
        small.log().awaitMessage("MiB, and this node has");
        large.log().awaitMessage("MiB, and n3 has");
        Nodes.awaitAlarm(large, Alarm.Kind.BAD_CONFIG);
        Nodes.push(small, "/job/a", "a 1\n");
        assertThat(cli.runChecked("rules", "get").out()).hasLineCount(101);

        small.kill();
        Cli.Result diff = cli.run("rules", "diff", file);
        assertThat(diff.exitCode()).isEqualTo(REFUSED);
        assertThat(diff.err()).contains("the rules need a heap of about", "n3 has", "-Xmx");
        cli.runChecked("rules", "diff", writeRules(run, "fewer.yml", 200));
    }

    private static Path writeRules(TestRun run, String name, int count) throws IOException {
        String matchers =
                IntStream.range(0, 15).mapToObj(i -> ",l" + i + "=\"x\"").collect(Collectors.joining());
        return Files.writeString(
                run.directory("rules").resolve(name),
                IntStream.range(0, count)
                        .mapToObj(i -> "  - {match: '{job=\"job" + i + "\"" + matchers + "}', grace: 1h}\n")
                        .collect(Collectors.joining("", "rules:\n", "")));
    }
}
