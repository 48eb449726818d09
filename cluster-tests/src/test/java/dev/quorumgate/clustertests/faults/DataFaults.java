package dev.quorumgate.clustertests.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.Response;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.limits.DataShapes;
import dev.quorumgate.clustertests.limits.ManyGroups;
import dev.quorumgate.clustertests.limits.ReadWorkload;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;

/** The {@link FaultInjector} that clients cause with large amounts of data. These faults affect all nodes equally. */
final class DataFaults {
    private static final int GROUPS = 5000;
    private static final int HISTOGRAMS = 200;
    private static final int BUCKETS = 2000;
    private static final int SCRAPERS_PER_NODE = 2;

    private DataFaults() {}

    /**
     * Pushes until the first 507, and then scrapes all nodes concurrently. Uses native histograms because their text
     * format is short, so the scrapes of the linearizability check can continue.
     */
    static FaultInjector.Action fillHeaps(TestCluster cluster, ClusterNode receiver) throws Exception {
        Gateway gateway = receiver.gateway();
        long acknowledged = 0;
        Response response;
        int groups = 0;
        do {
            response = DataShapes.pushNativeHistograms(gateway, ManyGroups.path("heap", groups++), HISTOGRAMS, BUCKETS);
            acknowledged += response.status() == 200 ? HISTOGRAMS : 0;
        } while (response.status() != 507);
        assertThat(response.text()).contains("memory");
        List<Callable<Long>> scrapes = new ArrayList<>();
        for (int i = 0; i < SCRAPERS_PER_NODE; i++) {
            cluster.allNodes().forEach(node -> scrapes.add(new ReadWorkload(node.gateway())::countScrapedSeries));
        }
        for (long series : ReadWorkload.runConcurrently(scrapes)) {
            assertThat(series).isGreaterThanOrEqualTo(acknowledged);
        }
        return () -> {
            assertThat(ManyGroups.delete(gateway, "heap").get().status()).isEqualTo(200);
            assertThat(cluster.runningNodes()).isEqualTo(cluster.allNodes());
            cluster.cli().runChecked("health", "--wait=60s"); // pushes are rejected until the alarms clear
        };
    }

    /**
     * Kills a node, possibly the leader, during a large deletion. The deletion must still complete and get a response.
     */
    static FaultInjector.Action killDuringDeletion(TestCluster cluster, ClusterNode victim) throws Exception {
        Gateway gateway = cluster.nodesExcept(victim).get(0).gateway();
        ManyGroups.push(gateway, "deleted", GROUPS);
        CompletableFuture<Response> deletion = ManyGroups.delete(gateway, "deleted");
        Await.until(
                "the deletion has begun",
                () -> gateway.get("/api/v2/groups" + ManyGroups.path("deleted", 0))
                                .status()
                        == 404);
        victim.kill();
        return () -> {
            assertThat(deletion.get().text()).contains("\"deleted\":" + GROUPS);
            assertThat(ManyGroups.mayHaveGroups(gateway, "deleted")).isFalse();
            victim.start();
        };
    }

    static FaultInjector.Action expireManyGroups(TestCluster cluster, ClusterNode receiver) throws Exception {
        ManyGroups.push(receiver.gateway(), "expired", GROUPS);
        cluster.cli()
                .applyRules(
                        "rules: [{match: '{job=\"expired\"}', expire_after: 1s, keep_push_time: 0s, max_groups: 1}]");
        return () -> {
            Await.until("all groups have expired", () -> !ManyGroups.mayHaveGroups(receiver.gateway(), "expired"));
            cluster.cli().applyRules("rules: []");
        };
    }
}
