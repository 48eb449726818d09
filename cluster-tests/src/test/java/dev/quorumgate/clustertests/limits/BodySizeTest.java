package dev.quorumgate.clustertests.limits;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Program;
import dev.quorumgate.clustertests.harness.Response;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Goal: {@code --push.max-body-size} limits only new pushes, not stored data or pushes that another node accepted. */
@ClusterTest
class BodySizeTest {
    private static final int MEBIBYTE = 1 << 20;
    /** A heap for large pushes: parsing a body takes up to 24 times its size in memory. */
    private static final Program LARGE_HEAP = Program.withHeap("1500m");

    @Tag("long")
    @Test
    void replaysLargePushAfterRestartWithSmallerLimit(TestRun run) throws Exception {
        TestCluster cluster = run.cluster()
                .nodes(1)
                .program(LARGE_HEAP)
                .flags("--push.max-body-size=24MiB")
                .build();
        ClusterNode node = cluster.node("n1");
        node.start();
        TestCluster.awaitReady(node);
        assertThat(node.gateway().push("/job/large", randomBody(20)).status()).isEqualTo(200);
        node.kill();

        ClusterNode smaller = run.cluster()
                .nodes(1)
                .flags("--push.max-body-size=1MiB", "--storage.path=" + node.storage())
                .build()
                .node("n1");
        smaller.start();

        TestCluster.awaitReady(smaller);
        assertThat(smaller.gateway().scrapePushed().text()).contains("job=\"large\"");
        assertThat(smaller.gateway().push("/job/a", randomBody(2)).status()).isEqualTo(413);
    }

    @Tag("long")
    @Test
    void membersWithDifferentLimitsStoreAcceptedPushes(TestRun run) throws Exception {
        TestCluster cluster = run.cluster()
                .program(LARGE_HEAP)
                .flags("--push.max-body-size=1MiB")
                .nodeFlags("n1", "--push.max-body-size=6MiB")
                .nodeFlags("n2", "--push.max-body-size=24MiB")
                .start();

        for (String leader : new String[] {"n1", "n2", "n3"}) {
            if (!cluster.leader().name().equals(leader)) {
                cluster.cli().runChecked("leader", "transfer", leader);
            }
            assertThat(cluster.node("n1")
                            .gateway()
                            .push("/job/a", randomBody(5))
                            .status())
                    .as("led by " + leader)
                    .isEqualTo(200);

            // The other members report their size limits once a second.
            Await.until("n2 refuses what the others cannot store", () -> {
                CompletableFuture<Response> tooLarge =
                        cluster.node("n2").gateway().pushAsync("/job/b", randomBody(23));
                assertThat(cluster.node("n3").gateway().push("/job/c", "m 1\n").status())
                        .isEqualTo(200);
                Response response = tooLarge.join();
                assertThat(response.text()).contains("--push.max-body-size");
                return response.status() == 503;
            });
        }
        cluster.awaitEqualStates();
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = {"--log.level=info", "--check=config"})
    void rejectsLimitTooLargeForHeap(String flag, TestRun run) throws Exception {
        ClusterNode node = run.cluster()
                .nodes(1)
                .program(Program.withHeap("51m"))
                .flags("--push.max-body-size=32MiB", flag)
                .build()
                .node("n1");

        node.start();

        assertThat(node.process().awaitExit()).isNotZero();
        node.log().awaitMessage("--push.max-body-size: this size needs a heap of more than 72 MiB");
    }

    /** Builds a push body of random characters, which the Raft log cannot compress below 80% of its size. */
    private static String randomBody(int mebibytes) {
        return new Random(1)
                        .ints(mebibytes * MEBIBYTE - MEBIBYTE / 2, '!', '~')
                        .map(each -> each == '\\' ? '~' : each)
                        .collect(
                                () -> new StringBuilder("# HELP m "),
                                StringBuilder::appendCodePoint,
                                StringBuilder::append)
                + "\nm 1\n";
    }
}
