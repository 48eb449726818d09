package dev.quorumgate.clustertests.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.kubernetes.Kubernetes;
import dev.quorumgate.clustertests.harness.kubernetes.PushWorkload;
import dev.quorumgate.clustertests.harness.shipped.Guide;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Goal: the procedures in the Kubernetes guide recover all pushes after the loss of one, two and all three volumes. */
@ClusterTest
@Tag("long")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class VolumeLossTest {
    @Test
    void recoversAllPushesAfterLosingOneTwoOrAllVolumes(TestRun run) throws Exception {
        Kubernetes cluster = Kubernetes.start(run, 3);
        cluster.runGuideSection("Install");
        assertThat(cluster.run(
                        "kubectl get pod -l app.kubernetes.io/name=quorumgate -o 'jsonpath={.items[*].spec.nodeName}'"))
                .contains("m1", "m2", "m3");
        PushWorkload jobs = new PushWorkload(cluster);
        jobs.pushDuring(() -> cluster.runGuideSection("A volume is lost"));

        cluster.run("kubectl exec quorumgate-0 -- quorumgate verify");
        destroyVolumes(cluster, "{1,2}");
        cluster.runGuideSection("Loss of quorum");
        jobs.assertAllPushesStored();

        cluster.run("""
    kubectl create -f - <<END
    apiVersion: v1
    kind: PersistentVolumeClaim
    metadata: {name: backups}
    spec: {accessModes: [ReadWriteMany], resources: {requests: {storage: 1Gi}}}
    END
    """);
        cluster.runGuideSection("Backups");
        String file = cluster.run("kubectl exec quorumgate-0 -- ls /backups | grep 'qgb$' | tail -n 1");
        destroyVolumes(cluster, "{0,1,2}");
        Await.until("a pod refuses to bootstrap", () -> {
            String logs = cluster.readPodLog("quorumgate-0")
                    + cluster.readPodLog("quorumgate-1")
                    + cluster.readPodLog("quorumgate-2");
            return logs.contains("--backup.restore-from=/backups/");
        });
        for (String line : Kubernetes.guideCommands("All volumes are lost")) {
            cluster.run(line.replaceFirst("[^=/]+\\.qgb", file));
        }
        jobs.assertAllPushesStored();

        // The Helm value that restores the backup is still set.
        jobs.pushDuring(() -> cluster.runGuideSection("A volume is lost"));
        run.logNote(jobs.toString());
    }

    @Test
    void restoresBackupViaInitContainerAfterAllPodsAreStopped(TestRun run) throws Exception {
        Kubernetes cluster = Kubernetes.start(run, 1);
        cluster.run(String.join(" && ", Kubernetes.guideCommands("Install").subList(0, 4)));
        PushWorkload jobs = new PushWorkload(cluster);
        jobs.pushDuring(
                () -> cluster.run(
                        "kubectl scale statefulset quorumgate --replicas=2 && kubectl wait --for=delete pod quorumgate-2 --timeout=90s"));
        Path files = run.directory("files");
        cluster.run("kubectl exec quorumgate-0 -- quorumgate backup save - >" + files.resolve("saved.qgb"));

        cluster.run("kubectl delete statefulset quorumgate");
        for (String pod : List.of("quorumgate-0", "quorumgate-1")) {
            Await.until(pod + " preserves quorum", () -> cluster.readPodLog(pod).contains("waiting: without " + pod));
        }
        cluster.run("for i in 0 1; do kubectl exec quorumgate-$i -- sh -c 'kill 1'; done");
        cluster.run("kubectl delete pvc data-quorumgate-{0,1,2} --timeout=90s");

        cluster.run("python3 -m http.server -b 10.200.0.100 -d " + files + " 8080 >$LAB/files.log 2>&1 &");
        String values = Guide.readCodeBlock("reference/kubernetes.md", "Backups without shared storage", "yaml")
                .replace("https://files.example.org", "http://10.200.0.100:8080");
        assertThat(cluster.helmUpgrade("-f " + Files.writeString(files.resolve("values.yaml"), values)))
                .doesNotContain("would violate PodSecurity");
        cluster.awaitRollout();
        jobs.assertAllPushesStored();
    }

    /** Kills the given pods before their preStop hooks can run, and deletes their volumes. */
    private static void destroyVolumes(Kubernetes cluster, String ordinals) throws Exception {
        cluster.run(
                "for i in %1$s; do container stop $LAB/pods/quorumgate-$i KILL; done; kubectl delete {pvc/data-,pod/}quorumgate-%1$s"
                        .formatted(ordinals));
    }
}
