package dev.quorumgate.clustertests.pages;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Build;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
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
    void showsLeaderLossAndQuorumLoss(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().start();
        Browser browser = Browser.open(run);
        ClusterNode leader = cluster.leader();
        ClusterNode viewedNode = cluster.nodesExcept(leader).get(0);
        ClusterNode other = cluster.nodesExcept(leader).get(1);
        assertThat(leader.gateway().push("/job/kept", "m 1\n").status()).isEqualTo(200);
        browser.navigateTo(viewedNode.gateway().url() + "/cluster");
        browser.awaitScriptReady();
        browser.awaitText("#leader", leader.name());
        browser.awaitText("#answering", "3 of 3");
        for (ClusterNode node : cluster.allNodes()) {
            browser.awaitText(memberRowSelector(node), "ready");
            browser.awaitText(memberRowSelector(node), Build.version());
        }

        leader.kill();
        browser.awaitText(memberRowSelector(leader), "unreachable");
        browser.awaitText(memberRowSelector(leader), "unknown");
        browser.awaitText(memberRowSelector(leader), "no response from");
        Await.until(
                "another leader is shown",
                () -> List.of(viewedNode.name(), other.name()).contains(browser.text("#leader")));
        browser.awaitText("#answering", "2 of 3");
        Await.until("nothing is wrong any more", () -> browser.count("#notices .notice:not([hidden])") == 0);

        browser.navigateTo(viewedNode.gateway().url() + "/");
        browser.awaitText("#health", "Degraded: 2 of 3 members up, " + leader.name() + " unreachable.");

        other.kill();
        browser.awaitText("#notices", "no quorum");
        browser.navigateTo(viewedNode.gateway().url() + "/groups");
        browser.awaitText("#notices", "may be out of date");
        browser.awaitText("#rows", "job=\"kept\"");

        browser.click("[data-delete]");
        browser.click("dialog .sure");
        browser.awaitText("dialog .mistake", "Not deleted: the cluster has no leader");
        browser.click("dialog [value=no]");

        leader.start();
        other.start();
        Await.until("all is well again", () -> browser.count("#notices .notice:not([hidden])") == 0);
        browser.awaitText("#health", "Healthy: tolerates the loss of 1 member.");
        viewedNode.kill();
        browser.awaitText("#unreachable", "Connection to " + viewedNode.name() + " lost");
        assertThat(browser.countVisible("#health")).isZero();
        browser.click("#unreachable a");
        browser.awaitText(".jobs", "kept");
    }

    private static String memberRowSelector(ClusterNode node) {
        return ".members tr[data-key=" + node.name() + "]";
    }
}
