package dev.quorumgate.clustertests.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Directories;
import dev.quorumgate.clustertests.harness.Exposition;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.machine.WrongClock;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Goal: one member's clock cannot move cluster time. If a quorum's clocks have moved it into the future, an alarm is
 * raised, and restoring a rewound backup corrects the time without data loss.
 */
@ClusterTest
class WrongClockTest {
    private static final String COUNTER_BODY = "# TYPE runs_total counter\nruns_total 1\n";

    @Test
    void clusterTimeFollowsQuorumOfClocks(TestRun run) throws Exception {
        WrongClock clocks = WrongClock.create(run);
        TestCluster.Builder builder = run.cluster().nodes(3).flags(TestCluster.LONG_ELECTION_TIMEOUT);
        for (String name : List.of("n1", "n2", "n3")) {
            builder.commandPrefix(name, clocks.forMachine(name).commandPrefix());
        }
        TestCluster cluster = builder.start();
        ClusterNode leader = cluster.leader();
        Gateway gateway = leader.gateway();
        assertPushTimeIsAheadBy(Duration.ZERO, gateway);

        // After all clocks have jumped, as after a suspend, even the first push has the new time.
        for (ClusterNode node : cluster.nodesExcept(leader)) {
            clocks.forMachine(node.name()).setAhead();
        }
        clocks.forMachine(leader.name()).setAhead();
        assertPushTimeIsAheadBy(Duration.ofDays(30), gateway);
        assertThat(gateway.push("/job/deleted", COUNTER_BODY).status()).isEqualTo(200);
        assertThat(gateway.delete("/job/deleted").status()).isEqualTo(202);

        clocks.forMachine(leader.name()).setAhead();
        assertPushTimeIsAheadBy(Duration.ofDays(30), gateway);
        assertThat(gateway.get("/api/v2/trash").text()).contains("\"deleted\"");
        leader.log().awaitMessage("alarm=CLOCK_SKEW member=" + leader.name());
    }

    private static void assertPushTimeIsAheadBy(Duration ahead, Gateway gateway) throws Exception {
        long earliest = Instant.now().plus(ahead).getEpochSecond() - 1;
        // A request that is in flight during a jump fails.
        Await.untilAsserted(
                "a push is stored",
                () -> assertThat(gateway.push("/job/a", COUNTER_BODY).status()).isEqualTo(200));
        assertThat(Exposition.parse(gateway.scrapePushed().text()).value("push_time_seconds{instance=\"\",job=\"a\"}"))
                .isBetween((double) earliest, Instant.now().plus(ahead).getEpochSecond() + 1.0);
    }

    @Tag("long")
    @ParameterizedTest(name = "{0} nodes")
    @ValueSource(ints = {1, 3})
    void restoringRewoundBackupCorrectsClusterTime(int size, TestRun run) throws Exception {
        WrongClock clock = WrongClock.create(run);
        TestCluster.Builder builder = run.cluster().nodes(size);
        for (int i = 1; i <= size; i++) {
            builder.commandPrefix("n" + i, clock.commandPrefix());
        }
        TestCluster cluster = builder.start();
        Gateway gateway = cluster.leader().gateway();
        cluster.cli().applyRules("rules: [{match: '{job=\"sums\"}', aggregate: true, expire_after: 1h}]");
        clock.setAhead();
        assertThat(gateway.push("/job/sums", COUNTER_BODY).status()).isEqualTo(200);
        clock.correct();
        assertThat(gateway.get("/ping/job/backup/0?expected_every=1m&grace=1s").status())
                .isEqualTo(200);

        Await.untilAsserted(
                "doctor names the time",
                () -> assertThat(cluster.cli().run("doctor", "-o", "json").out())
                        .contains("CLOCK_SKEW: cluster time is 29d23h"));
        String saved = run.directory("backups").resolve("saved.qgb").toString();
        Path rewound = run.directory("backups").resolve("rewound.qgb");
        cluster.cli().runChecked("backup", "save", saved);
        assertThat(cluster.cli()
                        .runChecked("backup", "restore", saved, "--dry-run", "--storage.path=" + saved + ".data")
                        .err())
                .contains("backup rewind");
        cluster.cli().runChecked("backup", "rewind", saved, rewound.toString());
        assertThat(cluster.cli()
                        .run("backup", "rewind", rewound.toString(), saved)
                        .err())
                .contains("already exists");
        assertThat(cluster.cli()
                        .run("backup", "rewind", rewound.toString(), saved + "2")
                        .err())
                .contains("nothing to rewind");
        for (ClusterNode node : cluster.allNodes()) {
            node.kill();
            Directories.deleteContents(node.storage());
            cluster.restore(node, rewound);
        }
        cluster.startAll();
        cluster.awaitAllReady();

        assertThat(gateway.push("/job/sums", COUNTER_BODY).status()).isEqualTo(200);
        Exposition scrape = Exposition.parse(cluster.awaitEqualStates().text());
        assertThat(scrape.value("runs_total{instance=\"\",job=\"sums\"}")).isEqualTo(2);
        assertThat(scrape.samples().values())
                .allMatch(value -> value < Instant.now().getEpochSecond() + 1);
        Awaitility.await("the silent job is overdue")
                .atMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> gateway.get("/api/v2/jobs?job=backup").text().contains("\"state\":\"overdue\""));
        cluster.cli().runChecked("health");
    }
}
