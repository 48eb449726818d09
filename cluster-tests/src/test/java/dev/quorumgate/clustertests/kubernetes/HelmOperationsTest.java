package dev.quorumgate.clustertests.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.kubernetes.Kubernetes;
import dev.quorumgate.clustertests.harness.kubernetes.PushWorkload;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Goal: no push fails while a Helm release on three Kubernetes nodes is upgraded, restarted, and scaled up and down.
 * The switch to certificates needs a full stop, and keeps the data.
 */
@ClusterTest
@Tag("long")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class HelmOperationsTest {
    @Test
    void noPushFailsDuringUpgradeRestartAndScaling(TestRun run) throws Exception {
        Kubernetes cluster = Kubernetes.start(run, 3);
        cluster.pushImage();
        cluster.pushPreviousImage();
        cluster.installPreviousRelease("--set clusterTls.insecure=true");
        PushWorkload jobs = new PushWorkload(cluster);

        List<String> upgrade = Kubernetes.guideCommands("Upgrades and restarts");
        assertThat(cluster.runUnchecked(upgrade.get(0) + " --set clusterTls.insecure=false")
                        .output())
                .contains("the running pods have no certificates", "set clusterTls.insecure=true", "kubectl delete");
        assertThat(cluster.run("helm history quorumgate -o json")).containsOnlyOnce("\"revision\"");
        jobs.pushDuring(() -> {
            cluster.run(upgrade.get(0));
            cluster.awaitRollout();
        });
        cluster.runGuideSection("Switch certificates");
        jobs.assertAllPushesStored();
        assertThat(cluster.runUnchecked("helm upgrade quorumgate docker/helm/quorumgate --set clusterTls.insecure=true")
                        .output())
                .contains("the running pods have generated certificates", "clients would need no password");
        jobs.pushDuring(() -> {
            cluster.run("kubectl delete pod quorumgate-0 quorumgate-1");
            cluster.awaitRollout();
        });
        jobs.pushDuring(() -> cluster.runGuideSection("Expand the volumes"));
        jobs.pushDuring(() -> cluster.runGuideSection("Scale up"));
        assertThat(cluster.runUnchecked(
                                "helm upgrade quorumgate docker/helm/quorumgate --reuse-values --set replicaCount=1")
                        .output())
                .contains("quorumgate-1 is still a member");
        jobs.pushDuring(() -> {
            cluster.awaitRollout();
            cluster.runGuideSection("Scale down");
            cluster.awaitRollout();
        });
        jobs.pushDuring(() -> exhaustWorkerCpu(cluster));
        jobs.pushDuring(() -> {
            cluster.runGuideSection("Kubernetes node failure");
            cluster.awaitRollout();
        });
        jobs.pushDuring(() -> scaleDownBypassingHelm(cluster));
        run.logNote(jobs.toString());
    }

    /**
     * Displaces HAProxy from Kubernetes node m2 with a batch pod that reserves the CPU. The pod's image is missing, so
     * the pod never completes.
     */
    private static void exhaustWorkerCpu(Kubernetes cluster) throws Exception {
        cluster.run("""
    kubectl create namespace batch && kubectl wait -n batch --for=create serviceaccount/default
    kubectl create -n batch -f - <<END
    apiVersion: v1
    kind: Pod
    metadata: {name: large}
    spec:
      nodeName: m2
      automountServiceAccountToken: false
      containers: [{name: job, image: missing, resources: {requests: {cpu: 1750m}}}]
    END
    kubectl delete pod -l app.kubernetes.io/name=quorumgate-balancer --field-selector spec.nodeName=m2
    kubectl wait --for=jsonpath={.status.numberReady}=2 daemonset/quorumgate-balancer
    """);
    }

    private static void scaleDownBypassingHelm(Kubernetes cluster) throws Exception {
        cluster.run("truncate -s 0 $LAB/pods/quorumgate-[12]/log && kubectl scale statefulset quorumgate --replicas=1");
        cluster.run("kubectl wait --for=jsonpath={.status.replicas}=2 statefulset/quorumgate --timeout=2m");
        await().during(Duration.ofSeconds(40))
                .atMost(Duration.ofMinutes(2))
                .until(() -> cluster.readPodLog("quorumgate-1").contains("may be stopped now")
                        != cluster.readPodLog("quorumgate-2").contains("may be stopped now"));
        cluster.run("kubectl scale statefulset quorumgate --replicas=3");
    }
}
