package dev.quorumgate.clustertests.wiring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Program;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.machine.ProcessThreads;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Goal: a node lowers the priority of its C2 threads and of no others, and also runs where that fails. */
@ClusterTest
@EnabledOnOs(OS.LINUX)
class CompilerPriorityTest {
    private static final Program WITH_C2 = Program.withOptions(
            "-XX:TieredStopAtLevel=4",
            "-XX:CICompilerCount=2",
            "-XX:-UseDynamicNumberOfCompilerThreads",
            "-Dquorumgate.c2Nice=19");

    @Test
    void lowersOnlyC2Threads(TestRun run) throws Exception {
        int usualNice = Integer.parseInt(Shell.runChecked(List.of("nice")).strip());
        Predicate<ProcessThreads.Task> isC2 = thread -> thread.name().startsWith("C2 ");

        ClusterNode node = run.cluster().program(WITH_C2).startSingle("n1");

        assertThat(ProcessThreads.of(node.process().pid()))
                .anyMatch(isC2)
                .allSatisfy(thread ->
                        assertThat(thread.nice()).as(thread.name()).isEqualTo(isC2.test(thread) ? 19 : usualNice));
    }

    @Test
    void warnsAndServesWithoutRenice(TestRun run) throws Exception {
        ClusterNode node = run.cluster()
                .program(WITH_C2)
                .commandPrefix("n1", List.of("env", "PATH=/nowhere"))
                .startSingle("n1");

        assertThat(node.gateway().push("/job/a", "m 1\n").status()).isEqualTo(200);
        node.process().log().awaitMessage("cannot lower the priority of the C2 compiler");
    }
}
