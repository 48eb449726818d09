package dev.quorumgate.clustertests.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Build;
import dev.quorumgate.clustertests.harness.Certificates;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.kubernetes.Kubernetes;
import dev.quorumgate.clustertests.harness.kubernetes.PushWorkload;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Goal: the chart and the manifest close the Raft and admin ports with certificates that the pods generate and keep,
 * and no upgrade splits a cluster.
 *
 * <p>Method: a Kubernetes node tries the ports of a pod. The test cluster enforces no network policy.
 */
@ClusterTest
@Tag("long")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class PodCertificatesTest {
    private static final String EXAMPLES = " --values=docker/helm/quorumgate/examples/";
    private static final String TEMPLATE = "helm template quorumgate docker/helm/quorumgate"
            + " --set image.registry=registry.example.org" + EXAMPLES + "password.yaml";
    private static final String APPLY_MANIFEST = "sed 's|image: quorumgate:|image: registry.example.org/quorumgate:|'"
            + " docker/kubernetes/quorumgate.yaml | kubectl apply -f -";
    private static final String READ_CERTIFICATE =
            "kubectl get secret quorumgate-certificates -o 'jsonpath={.data.tls\\.crt}'";
    private static final String POD = "quorumgate-0.quorumgate-nodes";

    @Test
    void chartClosesPortsAndKeepsCertificateWhenAppliedAgain(TestRun run) throws Exception {
        Kubernetes cluster = Kubernetes.start(run, 1);
        cluster.pushImage();
        cluster.run(TEMPLATE + " | kubectl apply -f -");
        cluster.awaitRollout();

        assertPortsAreClosed(cluster, run);
        assertThat(cluster.runUnchecked("kubectl exec quorumgate-0 -- ls /var/run/secrets")
                        .output())
                .contains("No such file");
        assertThat(cluster.run(
                        "kubectl auth can-i --list --as=system:serviceaccount:default:quorumgate | grep secrets"))
                .matches("secrets +\\[] +\\[quorumgate-certificates] +\\[get patch]");

        String certificate = cluster.run(READ_CERTIFICATE);
        cluster.run(TEMPLATE + " | kubectl apply -f -");
        cluster.run(TEMPLATE + " | kubectl apply --server-side --force-conflicts -f -");
        assertThat(cluster.runUnchecked(TEMPLATE + " -s templates/certificates.yaml | kubectl replace -f -")
                        .output())
                .contains("field is immutable");
        assertThat(cluster.runUnchecked(TEMPLATE + " --set clusterTls.insecure=true | kubectl apply -f -")
                        .output())
                .contains("updates to statefulset spec");

        // Client TLS restarts all pods, which must read the same certificate again.
        Path tls = createSecrets(cluster, run);
        cluster.run(TEMPLATE + EXAMPLES + "tls.yaml | kubectl apply -f -");
        cluster.awaitRollout();
        assertThat(cluster.run(READ_CERTIFICATE)).isNotEmpty().isEqualTo(certificate);
        new PushWorkload(cluster, tls.resolve("ca.crt")).pushDuring(() -> assertHopIsEncrypted(cluster));
    }

    @Test
    void lostSecretIsRestoredFromARunningPod(TestRun run) throws Exception {
        Kubernetes cluster = Kubernetes.start(run, 1);
        cluster.run(String.join(" && ", Kubernetes.guideCommands("Install").subList(0, 4)));
        String readSecret = "kubectl get secret quorumgate-certificates -o 'jsonpath={.immutable} {.data}'";
        String secret = cluster.run(readSecret);

        new PushWorkload(cluster).pushDuring(() -> {
            cluster.run("kubectl delete secret/quorumgate-certificates pod/quorumgate-2");
            List<String> commands = Kubernetes.guideCommands("Restore a lost Secret");
            cluster.run(commands.get(0));
            Await.until(
                    "the new pod generates no certificate",
                    () -> cluster.readPodLog("quorumgate-2")
                            .contains("is running, and would reject a new certificate"));
            cluster.run(String.join(" && ", commands.subList(1, commands.size())));
            cluster.run("kubectl exec quorumgate-0 -- quorumgate health --wait 3m");
        });

        assertThat(cluster.run(readSecret)).isEqualTo(secret);
    }

    @Test
    void upgradeOfDefaultReleaseKeepsCertificateAndFailsNoPush(TestRun run) throws Exception {
        Kubernetes cluster = startWithPreviousImage(run);
        cluster.installPreviousRelease("");
        String certificate = cluster.run(READ_CERTIFICATE);

        new PushWorkload(cluster).pushDuring(() -> {
            cluster.run(Kubernetes.guideCommands("Upgrades and restarts").get(0));
            cluster.awaitRollout();
        });

        assertThat(cluster.run("kubectl get statefulset quorumgate -o 'jsonpath={..image}'"))
                .doesNotContain(":old");
        assertThat(cluster.run(READ_CERTIFICATE)).isNotEmpty().isEqualTo(certificate);
        assertPortsAreClosed(cluster, run);
    }

    @Test
    void manifestLeavesPlaintextClusterRunningUntilFullStop(TestRun run) throws Exception {
        Kubernetes cluster = startWithPreviousImage(run);
        // Like the manifest, but without certificates.
        cluster.runInPreviousRelease("helm template quorumgate docker/helm/quorumgate"
                + " --set image.registry=registry.example.org,image.tag=old,clusterTls.insecure=true"
                + " | grep -vE '^ +(app.kubernetes.io/(instance|managed-by)|helm.sh/chart):' | kubectl apply -f -");
        cluster.awaitRollout();
        assertThat(runCli(cluster, "group list").exitCode()).as("control").isZero();
        assertThat(curl(cluster, "--http2-prior-knowledge http://" + POD + ":9191")
                        .exitCode())
                .as("control")
                .isZero();
        PushWorkload jobs = new PushWorkload(cluster);
        String specs = "kubectl get statefulset,daemonset,pod -o 'jsonpath={.items[*].spec}'";
        String specsBefore = cluster.run(specs);

        jobs.pushDuring(() -> {
            Shell.Result applied = cluster.runUnchecked(APPLY_MANIFEST);
            run.logNote(applied.output());
            assertThat(applied.exitCode()).isNotZero();
            assertThat(applied.output()).contains("set-clusterTls.insecure", "or-first-delete-the-StatefulSet");
        });
        assertThat(cluster.run(specs)).isEqualTo(specsBefore);

        cluster.run(Kubernetes.guideCommands("Switch certificates").get(0));
        cluster.run(APPLY_MANIFEST);
        cluster.awaitRollout();
        jobs.pushDuring(() -> addPasswords(cluster));
        assertPortsAreClosed(cluster, run);
    }

    @Test
    void encryptsHopOfPreviousReleaseWithoutFailedPush(TestRun run) throws Exception {
        Kubernetes cluster = startWithPreviousImage(run);
        Path tls = createSecrets(cluster, run);
        cluster.installPreviousRelease("--set balancer.tls.toPods=false" + EXAMPLES + "{tls,node-tls}.yaml");
        PushWorkload jobs = new PushWorkload(cluster, tls.resolve("ca.crt"));
        assertThat(curl(cluster, "-f http://" + POD + ":9091/-/ready").exitCode())
                .as("control")
                .isZero();

        assertThat(cluster.runUnchecked(Kubernetes.guideCommands("Upgrades and restarts")
                                        .get(0) + " --set balancer.tls.toPods=null")
                        .output())
                .contains("HAProxy would start to use TLS to the pods");
        jobs.pushDuring(() -> {
            for (String line : Kubernetes.guideCommands("Client TLS")) {
                cluster.run(line.startsWith("helm") ? line + " --set image.tag=" + Build.version() : line);
            }
        });

        assertHopIsEncrypted(cluster);
    }

    private static Kubernetes startWithPreviousImage(TestRun run) throws Exception {
        Kubernetes cluster = Kubernetes.start(run, 1);
        cluster.pushImage();
        cluster.pushPreviousImage();
        return cluster;
    }

    /** Creates the Secrets that the examples name, and returns the directory of their files. */
    private static Path createSecrets(Kubernetes cluster, TestRun run) throws Exception {
        Path tls = run.directory("tls");
        Certificates.create(
                tls,
                "tls=quorumgate",
                "cluster-tls=" + POD + ",quorumgate-1.quorumgate-nodes,quorumgate-2.quorumgate-nodes");
        cluster.run("cd " + tls + "; for name in tls cluster-tls; do kubectl create secret generic quorumgate-$name"
                + " --from-file={tls.crt=$name.crt,tls.key=$name.key,ca.crt}; done");
        return tls;
    }

    private static void addPasswords(Kubernetes cluster) throws Exception {
        cluster.run(TEMPLATE + " -s templates/options.yaml | kubectl apply -f -");
        cluster.run("""
    kubectl patch statefulset quorumgate -p '
    spec: {template: {spec: {volumes: [{name: web, secret: {secretName: quorumgate-users}}], containers: [{name: quorumgate,
      args: [--web.config.file=/web/web-config.yaml], volumeMounts: [{name: web, mountPath: /web}]}]}}}'
    """);
        cluster.awaitRollout();
    }

    private static void assertPortsAreClosed(Kubernetes cluster, TestRun run) throws Exception {
        Path own = run.directory("own");
        cluster.run("for file in ca.crt tls.crt tls.key; do"
                + " kubectl exec quorumgate-0 -- cat /etc/quorumgate/cluster-tls/$file >" + own + "/$file; done");
        Path foreign = run.directory("foreign");
        Certificates.create(foreign, "tls=" + POD);
        String raft = "--cacert " + own + "/ca.crt https://" + POD + ":9191";
        String identity = " --cert %1$s/tls.crt --key %1$s/tls.key";
        String list = "group list --tls-ca-file=" + own + "/ca.crt";

        assertThat(curl(cluster, "-f http://" + POD + ":9091/metrics").output()).contains("401");
        assertThat(runCli(cluster, list + " --tls-dir=" + own).exitCode())
                .as("control")
                .isZero();
        assertThat(runCli(cluster, "group list").exitCode()).isEqualTo(4);
        for (String options : List.of("", " --tls-cert-file=%1$s/tls.crt --tls-key-file=%1$s/tls.key")) {
            Shell.Result listed = runCli(cluster, list + options.formatted(foreign));
            assertThat(listed.exitCode()).as(listed.output()).isEqualTo(7);
        }
        assertThat(curl(cluster, raft + identity.formatted(own)).exitCode())
                .as("control")
                .isZero();
        for (String request :
                List.of(raft, raft + identity.formatted(foreign), "--http2-prior-knowledge http://" + POD + ":9191")) {
            assertThat(curl(cluster, request).exitCode()).as(request).isNotZero();
        }
    }

    /** The pods reject plaintext, so a push that succeeds was encrypted. */
    private static void assertHopIsEncrypted(Kubernetes cluster) throws Exception {
        assertThat(curl(cluster, "-f http://" + POD + ":9091/-/ready").output()).contains("400");
        String balancer = cluster.run("kubectl get pod -l app.kubernetes.io/name=quorumgate-balancer"
                + " --sort-by=.metadata.creationTimestamp -o 'jsonpath={.items[-1].metadata.name}'");
        assertThat(cluster.run("kubectl exec " + balancer + " -- ls /etc/quorumgate/nodes-ca"))
                .isEqualTo("ca.crt");
    }

    private static Shell.Result runCli(Kubernetes cluster, String arguments) throws Exception {
        return cluster.runUnchecked("echo " + podAddress(cluster) + " " + POD + " >$LAB/hosts;"
                + " QUORUMGATE_JAVA_OPTS=-Djdk.net.hosts.file=$LAB/hosts nsenter --net=/run/netns/m1"
                + " $LAB/registry/*_" + Build.version() + "/opt/bin/quorumgate " + arguments
                + " --timeout=60s --endpoints=" + POD
                + ":9192");
    }

    private static Shell.Result curl(Kubernetes cluster, String arguments) throws Exception {
        return cluster.runUnchecked(
                "nsenter --net=/run/netns/m1 curl -sS -m 20 --connect-to ::" + podAddress(cluster) + ": " + arguments);
    }

    private static String podAddress(Kubernetes cluster) throws Exception {
        return cluster.run("kubectl get pod quorumgate-0 -o jsonpath={.status.podIP}");
    }
}
