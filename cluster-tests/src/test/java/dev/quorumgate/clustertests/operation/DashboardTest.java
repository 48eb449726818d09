package dev.quorumgate.clustertests.operation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.programs.Prometheus;
import dev.quorumgate.clustertests.harness.shipped.Dashboard;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: the Grafana dashboard displays readable values.
 *
 * <p>Method: Grafana's library formats the data that Prometheus has scraped from a single node.
 */
@ClusterTest
@Tag("long")
class DashboardTest {
    private static final String RED = "#F2495C";

    @Test
    void healthyNodeHasNoRedPanelAndTableRowsStartWithJobName(TestRun run) throws Exception {
        ClusterNode node = run.cluster().nodes(1).start().node("n1");
        node.gateway().push("/job/etl/shard/120", "rows 1\n");
        node.gateway().get("/ping/job/backup/1");
        Prometheus prometheus =
                Prometheus.startForDashboards(run, node.address().http());
        prometheus.awaitScrapes(3);

        assertThat(Dashboard.load().renderAsText(prometheus))
                .contains("Failure tolerance: single node", "Failing jobs: Job=backup, Cause=exit_code")
                .containsPattern("pushed groups: Job=etl, Age=[\\d.]+ (s|mins?), .*shard=120\n")
                .doesNotContain(RED, "Time=");
    }
}
