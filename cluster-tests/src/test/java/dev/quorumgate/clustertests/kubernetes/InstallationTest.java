package dev.quorumgate.clustertests.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Certificates;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.kubernetes.Kubernetes;
import dev.quorumgate.clustertests.harness.kubernetes.PushWorkload;
import dev.quorumgate.clustertests.harness.programs.ClientTools;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Goal: the Helm chart installs on one Kubernetes node and on two workers, a wrong value can be corrected, and the
 * example values work. The chart can replace the plain manifest or a Pushgateway.
 */
@ClusterTest
@Tag("long")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class InstallationTest {
    @Test
    void installsOnSingleMachineAfterWrongImageIsCorrected(TestRun run) throws Exception {
        Kubernetes cluster = Kubernetes.start(run, 1);
        Path tls = run.directory("tls");
        Certificates.create(
                tls,
                "old=quorumgate",
                "new=renewed",
                "node=quorumgate-0.quorumgate-nodes,quorumgate-1.quorumgate-nodes,quorumgate-2.quorumgate-nodes");
        String secret =
                "kubectl create secret generic %2$s --dry-run=client -o yaml --from-file={tls.crt=%1$s/%3$s.crt,tls.key=%1$s/%3$s.key,%1$s/ca.crt} | kubectl apply -f -";
        cluster.run(secret.formatted(tls, "quorumgate-tls", "old"));
        cluster.run(secret.formatted(tls, "quorumgate-cluster-tls", "node"));

        assertThat(cluster.run("helm install quorumgate docker/helm/quorumgate --set service.ipDualStack.enabled=true"
                        + " --values=docker/helm/quorumgate/examples/{tls,node-tls,password}.yaml"))
                .contains("no registry has the image");
        cluster.run("kubectl wait --for=jsonpath={.status.replicas}=3 statefulset/quorumgate");
        cluster.run(String.join(" && ", Kubernetes.guideCommands("Install").subList(0, 2)));
        String notes = cluster.helmUpgrade("--set image.registry=registry.example.org,image.tag="
                + Kubernetes.guideCommands("Install").get(1).replaceFirst(".*:", ""));
        cluster.run(notes.lines()
                .filter(line -> line.contains("kubectl delete pod"))
                .findFirst()
                .orElseThrow());
        cluster.awaitRollout();

        List<String> addresses =
                List.of(cluster.run("kubectl get service quorumgate -o 'jsonpath={.spec.clusterIPs[*]}'")
                        .split(" "));
        assertThat(addresses).hasSize(2);
        String push = "echo 'a 1' | nsenter --net=/run/netns/m1 curl -sS -m 20 -w '%%{http_code}' --cacert " + tls
                + "/ca.crt -u batch:%3$s --resolve %1$s:9091:%2$s --data-binary @- https://%1$s:9091/metrics/job/a";
        for (String address : addresses) {
            awaitOutput(cluster, push.formatted("quorumgate", address, "change-me"), "200");
        }
        awaitOutput(cluster, push.formatted("quorumgate", addresses.get(0), "wrong"), "401");
        cluster.run(secret.formatted(tls, "quorumgate-tls", "new"));
        awaitOutput(cluster, push.formatted("renewed", addresses.get(0), "change-me"), "200");

        // Delete a follower's pod, because a new leader would need DNS to reach the other members.
        cluster.run("kubectl exec quorumgate-0 -- quorumgate leader transfer quorumgate-0");
        cluster.run("pkill coredns && kubectl delete pod quorumgate-1 --timeout=90s");
        assertThat(cluster.readPodLog("quorumgate-1"))
                .as("the preStop hook, without DNS")
                .contains("quorumgate-1 may be stopped now");
    }

    @Test
    void schedulesOnTwoWorkersIfControlPlaneIsTainted(TestRun run) throws Exception {
        Kubernetes cluster = Kubernetes.start(run, 3);
        cluster.run("kubectl taint node m1 node-role.kubernetes.io/control-plane:NoSchedule");

        cluster.runGuideSection("Install");

        assertThat(cluster.run(
                        "kubectl get pod -l app.kubernetes.io/name=quorumgate -o 'jsonpath={.items[*].spec.nodeName}'"))
                .contains("m2", "m3")
                .doesNotContain("m1");
    }

    @Test
    void deniesSumsAndExpiresByValuesAloneAndReloadsRulesWithoutRestart(TestRun run) throws Exception {
        Kubernetes cluster = Kubernetes.start(run, 1);
        Path rules = Files.writeString(run.directory("rules").resolve("rules.yml"), """
                rules: [{match: 'job="sum"', aggregate: true}, {match: 'job="brief"', expire_after: 1s}]
                access: [{user: batch, match: 'job=~"sum|brief"', may: push}, {user: batch, may: scrape}]
                """);
        List<String> install = Kubernetes.guideCommands("Install");
        cluster.run(String.join(" && ", install.subList(0, 3))
                + " --values=docker/helm/quorumgate/examples/password.yaml --set-file rules=" + rules);
        cluster.awaitRollout();
        String curl = "kubectl exec quorumgate-0 -- curl -sS -u batch:change-me http://localhost:9091/metrics";
        String push = curl + "/job/%s -o /dev/null -w '%%{http_code}' --data-binary $'calls_total 1\\n'";
        String pods = "kubectl get pod -o 'jsonpath={..metadata.uid}'";
        String podsBefore = cluster.run(pods);

        assertThat(cluster.run(push.formatted("other"))).isEqualTo("403");
        for (String job : List.of("sum", "sum", "brief")) {
            assertThat(cluster.run(push.formatted(job))).isEqualTo("200");
        }
        awaitOutput(
                cluster,
                curl + " | grep ^calls_total | paste -s | sed 's/^/only /'",
                "only calls_total{instance=\"\",job=\"sum\"} 2\n");

        Files.writeString(rules, Files.readString(rules).replace("sum|brief", "sum|other"));
        cluster.helmUpgrade("--set-file rules=" + rules);
        await().atMost(Duration.ofMinutes(3))
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> cluster.run(push.formatted("other")).equals("200"));
        assertThat(cluster.run(pods)).isEqualTo(podsBefore);
        assertThat(cluster.readPodLog("quorumgate-0")).containsOnlyOnce("starting Quorumgate");
    }

    @Test
    void missingTeamStopsOnlyANewCluster(TestRun run) throws Exception {
        Kubernetes cluster = Kubernetes.start(run, 1);
        cluster.pushImage();
        String create = "kubectl create configmap %s --from-literal='rules.yml=rules: []'";
        cluster.run(create.formatted("search"));
        cluster.run("helm install quorumgate docker/helm/quorumgate --set image.registry=registry.example.org"
                + " --set 'rulesConfigMap.names={payments,search}'");
        Await.until(
                "a pod names the missing file",
                () -> cluster.runUnchecked("grep -q \"payments.yml' does not exist\" $LAB/pods/*/log")
                        .succeeded());
        cluster.run(create.formatted("payments")
                + " && kubectl delete pod quorumgate-{0,1,2} --grace-period=1 --wait=false");
        cluster.awaitRollout();

        new PushWorkload(cluster).pushDuring(() -> {
            cluster.helmUpgrade("--set 'rulesConfigMap.names={payments,search,misspelled}'");
            cluster.awaitRollout();
            Await.until(
                    "the pods raise an alarm",
                    () -> cluster.readPodLog("quorumgate-0").contains("misspelled.yml' does not exist"));

            cluster.run(create.formatted("billing") + " && kubectl delete configmap payments");
            cluster.helmUpgrade("--set 'rulesConfigMap.names={search,billing}'");
            cluster.awaitRollout();
        });

        cluster.run("kubectl exec quorumgate-0 -- quorumgate health --wait 1m");
        assertThat(cluster.run("kubectl exec quorumgate-0 -- quorumgate rules get"))
                .contains("billing.yml", "search.yml")
                .doesNotContain("payments.yml");
    }

    @Test
    void helmAdoptsPlainManifest(TestRun run) throws Exception {
        Kubernetes cluster = Kubernetes.start(run, 3);
        cluster.run("sed -n 's/^#   //p' docker/kubernetes/quorumgate.yaml | grep -v 'kubectl exec' | bash -e");
        cluster.awaitRollout();
        PushWorkload jobs = new PushWorkload(cluster);

        jobs.pushDuring(() -> {
            cluster.runGuideSection("Without Helm");
            cluster.awaitRollout();
        });
        jobs.pushDuring(() -> {
            cluster.run(Kubernetes.guideCommands("Client IP addresses").get(0) + " --set podAntiAffinity=hard");
            cluster.awaitRollout();
        });

        cluster.helmUpgrade("--set balancer.kind=Deployment");
        cluster.run("kubectl rollout status deployment/quorumgate-balancer");
        jobs.assertAllPushesStored();
        String client = cluster.run("kubectl get pod quorumgate-0 -o jsonpath={.status.podIP}");
        cluster.run("kubectl exec quorumgate-0 -- curl -fsS -X DELETE http://quorumgate:9091/metrics/job/m2-1");
        awaitOutput(
                cluster,
                "sed -n 's/.*action=delete.*source=//p' $LAB/pods/quorumgate-?/log | grep -o '^[0-9.]*'",
                client + "\n");

        cluster.run("kubectl drain m1 --delete-emptydir-data --pod-selector=app.kubernetes.io/name=quorumgate");
        awaitOutput(
                cluster,
                "kubectl get pod -o 'jsonpath={..conditions[?(@.type==\"PodScheduled\")].reason}'",
                "Unschedulable");
    }

    @ParameterizedTest
    @ValueSource(strings = {"Deployment", "StatefulSet"})
    void replacesRunningPushgateway(String kind, TestRun run) throws Exception {
        Kubernetes cluster = Kubernetes.start(run, 1);
        String name = "pg-prometheus-pushgateway";
        cluster.run(String.join(" && ", Kubernetes.guideCommands("Install").subList(0, 2)));
        cluster.run(
                "install -D " + ClientTools.fetchProgram("pushgateway") + " $LAB/registry/pushgateway/bin/entrypoint");
        cluster.run("helm install pg cluster-tests/src/test/kubernetes/pushgateway-chart --wait --set kind=" + kind);
        List<String> pods = List.of(cluster.run("kubectl get pod -o 'jsonpath={.items[*].status.podIP}'")
                .split(" "));
        for (String pod : pods) {
            cluster.run("echo 'rows 7' | curl -fsS --data-binary @- http://%1$s:9091/metrics/job/%1$s".formatted(pod));
        }
        Path values = Files.writeString(
                run.directory("values").resolve("values.yaml"), """
    image: {registry: registry.example.org}
    extraArgs: [--persistence.file=/data/metrics]
    persistentVolume: {enabled: true}
    runAsStatefulSet: %b
    """.formatted(kind.equals("StatefulSet")));

        for (String line : Kubernetes.guideCommands("From a " + kind)) {
            cluster.run("name=" + name + "; " + line.replace("values.yaml", values.toString()));
        }

        cluster.run("kubectl rollout status statefulset/" + name);
        String exec = "kubectl exec " + name + "-2 -- ";
        await().atMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() -> {
                    assertThat(cluster.run(exec + "curl -fsS -m 10 http://" + name + ":9091/metrics"))
                            .contains(pods.stream()
                                    .map(pod -> "rows{instance=\"\",job=\"" + pod + "\"} 7")
                                    .toList());
                    assertThat(cluster.run(exec + "quorumgate status")).contains("3 voters, 3 healthy");
                });
    }

    private static void awaitOutput(Kubernetes cluster, String line, String expectedSuffix) {
        await().atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(
                        () -> assertThat(cluster.runUnchecked(line).output()).endsWith(expectedSuffix));
    }
}
