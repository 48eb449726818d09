package dev.quorumgate.clustertests.pages;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Build;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.Waiting;
import dev.quorumgate.clustertests.harness.programs.Browser;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: the web UI's cluster page shows member failures, and the remaining members warn when their data may be stale.
 */
@Tag("long")
@ClusterTest
class ClusterPageTest {
    @Test
    void showsTheLossOfTheLeaderAndOfTheMajority(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().start();
        Browser browser = Browser.open(run);
        ClusterNode leader = cluster.leader();
        ClusterNode watched = cluster.except(leader).get(0);
        ClusterNode other = cluster.except(leader).get(1);
        assertThat(leader.gateway().push("/job/kept", "m 1\n").status()).isEqualTo(200);
        browser.go(watched.gateway().url() + "/cluster");
        browser.awaitScript();
        browser.await("#leader", leader.name());
        browser.await("#answering", "3 of 3");
        for (ClusterNode node : cluster.all()) {
            browser.await(member(node), "ready");
            browser.await(member(node), Build.version());
        }

        leader.kill();
        browser.await(member(leader), "unreachable");
        browser.await(member(leader), "unknown");
        browser.await(member(leader), "no response from");
        Waiting.until(
                "another leader is shown",
                () -> List.of(watched.name(), other.name()).contains(browser.text("#leader")));
        browser.await("#answering", "2 of 3");
        Waiting.until("nothing is wrong any more", () -> browser.count("#notices .notice:not([hidden])") == 0);

        browser.go(watched.gateway().url() + "/");
        browser.await("#health", "Degraded: 2 of 3 members up, " + leader.name() + " unreachable.");

        other.kill();
        browser.await("#notices", "no quorum");
        browser.go(watched.gateway().url() + "/groups");
        browser.await("#notices", "may be out of date");
        browser.await("#rows", "job=\"kept\"");

        browser.click("[data-delete]");
        browser.click("dialog .sure");
        browser.await("dialog .mistake", "Not deleted: the cluster has no leader");
        browser.click("dialog [value=no]");

        leader.start();
        other.start();
        Waiting.until("all is well again", () -> browser.count("#notices .notice:not([hidden])") == 0);
        browser.await("#health", "Healthy: tolerates the loss of 1 member.");
        watched.kill();
        browser.await("#unreachable", "Connection to " + watched.name() + " lost");
        assertThat(browser.shown("#health")).isZero();
        browser.click("#unreachable a");
        browser.await(".jobs", "kept");
    }

    private static String member(ClusterNode node) {
        return ".members tr[data-key=" + node.name() + "]";
    }
}
