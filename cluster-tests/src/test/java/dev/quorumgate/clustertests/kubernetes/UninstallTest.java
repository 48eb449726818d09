package dev.quorumgate.clustertests.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.kubernetes.Kubernetes;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Goal: pods that are needed for quorum keep running, unless the whole cluster is stopped. */
@ClusterTest
@Tag("long")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class UninstallTest {
    private static final String AWAIT_POD_DELETION =
            "kubectl wait --for=delete pod -l app.kubernetes.io/name=quorumgate --timeout=90s";

    @Test
    void scalingToZeroTerminatesAllPods(TestRun run) throws Exception {
        Kubernetes cluster = Kubernetes.start(run, 1);
        cluster.runGuideSection("Install");

        cluster.run("kubectl scale statefulset quorumgate --replicas=0 && " + AWAIT_POD_DELETION);
    }

    @Test
    void podsNeededForQuorumKeepRunningUntilUninstall(TestRun run) throws Exception {
        Kubernetes cluster = Kubernetes.start(run, 1);
        cluster.runGuideSection("Install");
        cluster.run("kubectl scale statefulset quorumgate --replicas=2");
        cluster.run("kubectl wait --for=delete pod quorumgate-2 --timeout=90s");

        cluster.run("kubectl delete pod quorumgate-0 quorumgate-1 --wait=false");
        await().during(Duration.ofSeconds(35))
                .atMost(Duration.ofSeconds(90))
                .untilAsserted(() -> assertThat(cluster.readPodLog("quorumgate-0") + cluster.readPodLog("quorumgate-1"))
                        .contains("waiting: without quorumgate-0", "waiting: without quorumgate-1")
                        .doesNotContain("may be stopped now", "Terminated"));

        cluster.run("helm uninstall quorumgate && " + AWAIT_POD_DELETION);
    }
}
