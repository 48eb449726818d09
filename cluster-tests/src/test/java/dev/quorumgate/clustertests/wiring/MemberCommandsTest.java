package dev.quorumgate.clustertests.wiring;

import static dev.quorumgate.clustertests.wiring.Nodes.scrape;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Directories;
import dev.quorumgate.clustertests.harness.Exposition;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Goal: each CLI command that changes members or leadership has its effect, and an unsafe change needs {@code --force}.
 *
 * <p>Method: the tests share a cluster, and each leaves it with three ready voters. The cluster starts from a backup,
 * whose data each new member must receive.
 */
@ClusterTest
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MemberCommandsTest {
    private static final int REFUSED = 6;
    private static final int REMOVED = 12;

    private TestCluster cluster;
    private InProcessCli cli;

    @BeforeAll
    void startCluster(TestRun run) throws Exception {
        TestCluster.Builder builder = run.cluster().flags(TestCluster.LONG_ELECTION_TIMEOUT);
        for (String name : List.of("n1", "n2", "n3")) {
            builder.nodeFlags(name, "--cluster.auto-join", "--backup.restore-from=" + Fixtures.BACKUP);
        }
        cluster = builder.start();
        cli = InProcessCli.of(cluster.node("n1"));
    }

    @BeforeEach
    void awaitHealthyCluster() {
        cli.runChecked("health", "--wait=60s");
    }

    @Test
    void transfersLeadership() {
        ClusterNode follower = cluster.followers().get(0);

        cli.runChecked("leader", "transfer", follower);

        assertThat(cluster.leader()).isEqualTo(follower);
    }

    /** The same node may win the election, so only the term shows that there was one. */
    @Test
    void stepsDown() throws Exception {
        double term = readLeaderTerm();

        cli.runChecked("leader", "step-down");

        assertThat(readLeaderTerm()).isGreaterThan(term);
    }

    private double readLeaderTerm() throws Exception {
        return cluster.leader().gateway().nodeMetrics().valueOf("quorumgate_raft_term");
    }

    @Test
    void drainsAndUndrainsLeader() throws Exception {
        ClusterNode leader = cluster.leader();

        cli.runChecked("drain", leader);
        assertThat(leader.gateway().get("/-/ready").text()).contains("drained");
        TestCluster.leaderAmong(cluster.nodesExcept(leader));

        cli.runChecked("undrain", leader);
        TestCluster.awaitReady(leader);
    }

    @Test
    void replacesMemberThatLostItsDisk() throws Exception {
        ClusterNode lost = cluster.node("n2");
        cli.runChecked("leader", "transfer", "n1"); // saves an election
        lost.kill();
        Directories.deleteContents(lost.storage());
        lost.start();
        lost.log().awaitMessage("is waiting to be added");

        cli.runChecked("member", "replace", lost, "--wait=60s");

        TestCluster.awaitReady(lost);
        assertThat(scrape(lost)).contains(Fixtures.BACKUP_SAMPLE);
        awaitMembers(3, 0);
    }

    @Test
    void removesThirdVoterOnlyIfForcedThenAddsAndPromotesAnother() throws Exception {
        ClusterNode leaving = cluster.node("n3");

        Cli.Result unforced = cli.run("member", "remove", leaving);
        assertThat(unforced.exitCode()).as("%s", unforced).isEqualTo(REFUSED);
        assertThat(unforced.err()).contains("the next failure stops the cluster");
        awaitMembers(3, 0);

        cli.runChecked("member", "remove", leaving, "--force=" + cli.clusterId());
        awaitMembers(2, 0);
        assertThat(leaving.process().awaitExit()).isEqualTo(REMOVED);
        cluster.unregister(leaving);

        ClusterNode added = cluster.addJoiningNode("n4");
        added.start();
        cli.runChecked("member", "add", cluster.memberSpec(added), "--wait=60s");
        awaitMembers(2, 1);
        TestCluster.awaitReady(added);
        assertThat(scrape(added)).contains(Fixtures.BACKUP_SAMPLE);

        cli.runChecked("member", "promote", added);
        awaitMembers(3, 0);
    }

    private void awaitMembers(int voters, int nonVoters) {
        Await.untilAsserted("n1 has the expected members", () -> {
            Exposition metrics = cluster.node("n1").gateway().nodeMetrics();
            assertThat(metrics.valueOf("quorumgate_raft_voters")).isEqualTo(voters);
            assertThat(metrics.valueOf("quorumgate_raft_non_voters")).isEqualTo(nonVoters);
        });
    }
}
