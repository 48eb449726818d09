package dev.quorumgate.clustertests.operation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.programs.Prometheus;
import dev.quorumgate.clustertests.harness.shipped.Dashboard;
import dev.quorumgate.clustertests.harness.shipped.Wrapper;
import dev.quorumgate.clustertests.wiring.InProcessCli;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Goal: in a real Prometheus, the dashboard for job owners shows each team its states, runs and durations. */
@ClusterTest
class JobsDashboardTest {
    @Test
    void everyPanelHasTheDataOfTheSelectedTeam(TestRun run) throws Exception {
        ClusterNode node = run.cluster().startSingle("n1");
        InProcessCli.of(node).applyRules(run, "rules: [{match: 'job=\"etl\"', labels: {team: data}}]");
        String url = node.gateway().url();
        for (String job : List.of("etl", "mail --label team=web", "idle", "plain")) {
            Wrapper.run(url, job + " --every 1d", "true");
        }
        InProcessCli.of(node).runChecked("job", "pause", "idle", "--for=1d");
        Prometheus prometheus =
                Prometheus.startForDashboards(run, node.address().http());
        prometheus.awaitScrapes(2);
        Dashboard all = Dashboard.loadJobs(".*");
        Dashboard web = Dashboard.loadJobs("web");

        Wrapper.run(url, "etl", "exit 1");

        Await.untilAsserted(
                "all panels have data",
                () -> assertThat(all.findEmptyPanels(prometheus)).isEmpty());
        assertThat(Stream.of("Failing", "Overdue", "Paused", "OK").map(title -> all.queryValue(prometheus, title)))
                .containsExactly(1.0, 0.0, 1.0, 2.0);
        assertThat(all.queryValuesByLabel(prometheus, "Failed runs, by job", "team"))
                .containsOnlyKeys("data");
        assertThat(all.queryValuesByLabel(prometheus, "Runs, by team", "team")).containsOnlyKeys("", "data", "web");
        assertThat(web.queryValue(prometheus, "Failing")).isZero();
        assertThat(web.queryValuesByLabel(prometheus, "Duration of the last run", "pushed_job"))
                .containsOnlyKeys("mail");
    }
}
