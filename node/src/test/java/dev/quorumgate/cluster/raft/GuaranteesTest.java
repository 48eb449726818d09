package dev.quorumgate.cluster.raft;

import static dev.quorumgate.cluster.raft.LocalCluster.TIMEOUT;
import static dev.quorumgate.cluster.raft.LocalCluster.awaitResult;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.view.StateView;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks the README's three guarantees: durable pushes, consistent reads and failover. {@code SelfFencingTest} covers a
 * member that is degraded instead of down.
 */
@Tag("slow")
class GuaranteesTest {
    @AutoClose
    private LocalCluster cluster;

    @BeforeEach
    void startCluster(@TempDir Path directory) throws Exception {
        cluster = LocalCluster.of(directory, 3);
    }

    @Test
    @SuppressWarnings("try") // the log hangs for the duration of the block
    void acknowledgesPushOnlyAfterQuorumHasPersisted() throws Exception {
        Member leader = cluster.leader();
        List<Member> followers = cluster.followers();
        CompletableFuture<Outcome> push;
        try (HungLog hung = new HungLog(cluster, followers.get(0))) {
            await().atMost(TIMEOUT)
                    .until(() -> cluster.node(followers.get(0)).leader().isPresent());
            cluster.stop(followers.get(1));

            push = cluster.pushTo(leader);

            await().atMost(TIMEOUT)
                    .until(() -> cluster.node(followers.get(0))
                            .progress()
                            .orElseThrow()
                            .written()
                            .hasPendingEntries());
            await().during(Duration.ofSeconds(1)).until(() -> !push.isDone());
        }
        assertThat(awaitResult(push)).isEqualTo(Outcome.ACCEPTED);
    }

    @Test
    void readOnAnyMemberIncludesAllAcknowledgedPushes() throws Exception {
        for (Member writer : cluster.initialMembers().members()) {
            for (Member reader : cluster.initialMembers().members()) {
                assertThat(awaitResult(cluster.pushTo(writer))).isEqualTo(Outcome.ACCEPTED);
                assertThat(cluster.readGroupCount(reader)).isEqualTo(cluster.pushCount());
            }
        }
    }

    /**
     * The leader cannot know whether its followers are down or have elected another leader. Without our read index
     * check, Ratis would serve the second read.
     */
    @Test
    void leaderWithoutQuorumServesNoRead() throws Exception {
        Member leader = cluster.leader();
        List<Member> followers = cluster.followers();
        cluster.stop(followers.get(0));
        assertThat(cluster.readGroupCount(leader)).isEqualTo(cluster.pushCount());

        cluster.stop(followers.get(1));

        CompletableFuture<StateView> read = cluster.node(leader).readLinearizable();
        await().during(Duration.ofSeconds(1)).until(() -> !read.isDone() || read.isCompletedExceptionally());
    }

    @Test
    void failoverKeepsPushStoredOnSingleSurvivor() throws Exception {
        Member lagging = cluster.follower();
        cluster.stop(lagging);
        cluster.push();

        cluster.stop(cluster.leader());
        cluster.start(lagging);

        assertThat(awaitResult(cluster.pushTo(lagging)))
                .as("a push during the election")
                .isEqualTo(Outcome.ACCEPTED);
        assertThat(cluster.readGroupCount(lagging)).isEqualTo(cluster.pushCount());
    }
}
