package dev.quorumgate.clustertests.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestRun;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Goal: a node whose log output is never read keeps serving, counts the dropped lines, and can still shut down. */
@Tag("long")
@ClusterTest
class BlockedLogTest {
    @Test
    void nodeServesAndShutsDownWhileLogOutputIsBlocked(TestRun run) throws Exception {
        String pipe = run.directory("log").resolve("pipe").toString();
        Shell.runChecked(List.of("mkfifo", pipe));
        ClusterNode node = run.cluster()
                .nodes(1)
                .flags("--log.access")
                .commandPrefix("n1", List.of("sh", "-c", "exec \"$@\" 2<>\"$0\"", pipe))
                .start()
                .leader();
        Gateway gateway = node.gateway();

        for (int i = 0; i < 12_000; i++) {
            gateway.get("/" + "x".repeat(300));
        }

        assertThat(gateway.push("/job/a", "a 1\n").status()).isEqualTo(200);
        assertThat(gateway.delete("/job/a").status()).isEqualTo(202);
        assertThat(gateway.scrape().text()).containsPattern("\nquorumgate_log_dropped_lines_total\\S* [1-9]");
        assertThat(node.process().stop()).isZero();
    }
}
