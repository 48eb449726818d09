package dev.quorumgate.clustertests.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Response;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: a wipe is atomic. No scrape shows a partial wipe, and no scrape after the response shows an older group.
 *
 * <p>Method: pushes numbered groups sequentially, while all nodes are scraped and different nodes receive wipes. The
 * numbers in each scrape must be consecutive, and end with the last push acknowledged before the scrape. After a wipe,
 * no previously acknowledged number may remain.
 */
@ClusterTest
class WipeTest {
    private static final int ROUNDS = 4;
    private static final int PUSHES_PER_ROUND = 25;

    @Tag("long")
    @Test
    void wipeIsAtomicOnAllNodes(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().flags("--web.enable-admin-api").start();
        List<ClusterNode> nodes = cluster.allNodes();
        int pushed = 0;
        int scrapes = 0;

        for (int round = 0; round < ROUNDS; round++) {
            CompletableFuture<Void> wipe = new CompletableFuture<>();
            for (int i = 0; i < PUSHES_PER_ROUND; i++) {
                pushed++;
                ClusterNode target = nodes.get(pushed % nodes.size());
                assertThat(target.gateway().push("/job/j/n/" + pushed, "m 1\n").status())
                        .isEqualTo(200);
                if (i == PUSHES_PER_ROUND / 2) {
                    wipe = wipeAsync(nodes.get(round % nodes.size()));
                }
                List<CompletableFuture<Response>> responses = nodes.stream()
                        .map(node -> node.gateway().scrapePushedAsync())
                        .toList();
                for (CompletableFuture<Response> response : responses) {
                    List<Integer> numbers = parseGroupNumbers(response.join());
                    assertConsecutive(numbers, pushed);
                    scrapes++;
                }
            }
            wipe.join();
            int before = pushed;

            assertThat(nodes.get((round + 1) % nodes.size())
                            .gateway()
                            .send("PUT", "/api/v1/admin/wipe", "")
                            .status())
                    .isEqualTo(202);

            for (ClusterNode node : nodes) {
                assertThat(parseGroupNumbers(node.gateway().scrapePushed()))
                        .as("after a wipe when %d were pushed", before)
                        .isEmpty();
            }
        }

        run.logNote("%d pushes, %d wipes, %d scrapes judged".formatted(pushed, 2 * ROUNDS, scrapes));
        cluster.awaitEqualStates();
    }

    /** Sends a wipe from a new thread, because the common pool may have only one thread on two cores. */
    private static CompletableFuture<Void> wipeAsync(ClusterNode node) {
        return CompletableFuture.runAsync(
                () -> {
                    try {
                        assertThat(node.gateway()
                                        .send("PUT", "/api/v1/admin/wipe", "")
                                        .status())
                                .isEqualTo(202);
                    } catch (Exception e) {
                        throw new IllegalStateException(e);
                    }
                },
                task -> new Thread(task).start());
    }

    /** Asserts that the group numbers are consecutive and end with {@code last}. A wipe may have removed any prefix. */
    private static void assertConsecutive(List<Integer> numbers, int last) {
        for (int i = 0; i < numbers.size(); i++) {
            assertThat(numbers.get(i)).as("%s of %d", numbers, last).isEqualTo(last - numbers.size() + 1 + i);
        }
    }

    private static List<Integer> parseGroupNumbers(Response scrape) {
        assertThat(scrape.status()).isEqualTo(200);
        List<Integer> numbers = new ArrayList<>();
        scrape.text()
                .lines()
                .filter(line -> line.startsWith("m{"))
                .forEach(line -> numbers.add(Integer.parseInt(line.replaceAll(".*,n=\"(\\d+)\".*", "$1"))));
        numbers.sort(Integer::compare);
        return numbers;
    }
}
