package dev.quorumgate.clustertests.deployment;

import static dev.quorumgate.clustertests.harness.shipped.Manifest.environment;
import static dev.quorumgate.clustertests.harness.shipped.Manifest.firstContainer;
import static dev.quorumgate.clustertests.harness.shipped.Manifest.kind;
import static dev.quorumgate.clustertests.harness.shipped.Manifest.name;
import static dev.quorumgate.clustertests.harness.shipped.Manifest.objectAt;
import static dev.quorumgate.clustertests.harness.shipped.Manifest.objectList;
import static dev.quorumgate.clustertests.harness.shipped.Manifest.selectorMatches;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.quorumgate.clustertests.harness.Build;
import dev.quorumgate.clustertests.harness.Certificates;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.programs.ClientTools;
import dev.quorumgate.clustertests.harness.shipped.Chart;
import dev.quorumgate.clustertests.harness.shipped.Dashboard;
import dev.quorumgate.clustertests.harness.shipped.Manifest;
import dev.quorumgate.gateway.rules.RulesText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Goal: the Helm chart's output, with and without the example values, and the static manifest are valid for Kubernetes
 * and HAProxy, and the references between their objects resolve.
 *
 * <p>Method: use Helm, the models of the official Kubernetes client, and HAProxy's configuration check. The test
 * compares names and selectors itself, because no schema checks them.
 */
class KubernetesFilesTest {
    private static final Path DOCKER = Build.root().resolve("docker");
    private static final Path MANIFEST = DOCKER.resolve("kubernetes/quorumgate.yaml");

    @Test
    void staticManifestMatchesRenderedChart() throws Exception {
        String path = ClientTools.fetchLibrary("helm") + ":" + System.getenv("PATH");

        Shell.Result rendered =
                Shell.run(List.of(DOCKER.resolve("kubernetes/render").toString()), Map.of("PATH", path), "");

        assertThat(rendered.output())
                .as("docker/kubernetes/render makes the file anew")
                .isEqualTo(Files.readString(MANIFEST));
    }

    @Test
    void staticManifestIsValid(@TempDir Path directory) throws Exception {
        Manifest manifest = Manifest.parse(Files.readString(MANIFEST));

        assertValidManifest(manifest, directory);

        JsonObject container = firstContainer(manifest.workload("quorumgate"));
        container.add("readynessProbe", container.remove("readinessProbe"));
        assertThatThrownBy(manifest::validate).hasMessageContaining("readynessProbe");
    }

    /**
     * Kubernetes rejects a StatefulSet update that changes the selector, service name, pod management policy or volume
     * claim templates. That must happen exactly if the update would switch to or from generated certificates.
     */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "clusterTls: {insecure: true}",
                "clusterTls: {secretName: own}",
                "extraArgs: [--cluster.tls-dir=/own]",
                "extraArgs: [--cluster.insecure]",
                "extraVars: [{name: QUORUMGATE_CLUSTER_INSECURE, value: 'true'}]"
            })
    void immutableFieldsMatchEarlierReleasesUnlessCertificatesAreGenerated(String values) throws Exception {
        Manifest manifest = Manifest.parse(Chart.template(values).output());
        Manifest generated = Manifest.parse(Files.readString(MANIFEST));

        assertThat(manifest.objectsOfKind("Role", "ServiceAccount", "Secret")).isEmpty();
        assertThat(List.of("quorumgate", "quorumgate-balancer"))
                .allSatisfy(name -> assertThat(objectAt(manifest.workload(name), "spec", "selector"))
                        .isEqualTo(parseJson("{matchLabels: {'app.kubernetes.io/name': %s}}".formatted(name)))
                        .isNotEqualTo(objectAt(generated.workload(name), "spec", "selector")));
        JsonObject spec = objectAt(manifest.workload("quorumgate"), "spec");
        assertThat(spec.get("serviceName").getAsString()).isEqualTo("quorumgate-nodes");
        assertThat(spec.get("podManagementPolicy").getAsString()).isEqualTo("Parallel");
        assertThat(spec.get("volumeClaimTemplates"))
                .hasToString("[{\"metadata\":{\"name\":\"data\"},\"spec\":{\"accessModes\":[\"ReadWriteOnce\"],"
                        + "\"resources\":{\"requests\":{\"storage\":\"10Gi\"}}}}]");
    }

    @Test
    void generatesCertificatesWithTokenOnlyInInitContainer() throws Exception {
        Manifest manifest = Manifest.parse(Files.readString(MANIFEST));
        JsonObject nodes = manifest.workload("quorumgate");
        JsonObject pod = objectAt(nodes, "spec", "template", "spec");

        assertThat(MANIFEST).content().doesNotContain("INSECURE");
        assertThat(environment(nodes)).containsKey("QUORUMGATE_CLUSTER_TLS_CERT_FILE");
        assertThat(manifest.objectsOfKind("Secret").get(0).keySet()).containsOnly("apiVersion", "kind", "metadata");
        assertThat(objectList(manifest.objectsOfKind("Role").get(0), "rules"))
                .containsExactly(
                        parseJson(
                                "{apiGroups: [''], resources: [secrets], resourceNames: [quorumgate-certificates], verbs: [get, patch]}"));
        assertThat(pod.get("automountServiceAccountToken").getAsBoolean()).isFalse();
        assertThat(pod.get("initContainers").toString()).contains("quorumgate-token", "quorumgate-4.quorumgate-nodes");
        assertThat(pod.get("containers").toString()).doesNotContain("quorumgate-token");
        assertThat(Chart.template("clusterTls: {insecure: true}").output()).contains("QUORUMGATE_CLUSTER_INSECURE");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "replicaCount=3 | web-config-tls.yaml",
                "clusterTls.secretName=own,webConfiguration.basicAuthUsers.a=b | web-config-tls.yaml",
                "webConfiguration.existingSecret.name=own,balancer.tls.toPods=true | web-config.yaml",
                "balancer.tls.toPods=false |",
                "clusterTls.insecure=true |",
            })
    void clientTlsExtendsToPodsWithTheirProbesAndScrapes(String values, String webConfig) throws Exception {
        Manifest manifest = Manifest.parse(
                Chart.template(List.of("--set=balancer.tls.secretName=tls,serviceMonitor.enabled=true," + values))
                        .output());
        boolean isTls = webConfig != null;
        JsonObject nodes = manifest.workload("quorumgate");

        assertThat(environment(manifest.workload("quorumgate-balancer")).containsKey("NODES_CA"))
                .isEqualTo(isTls);
        assertThat(environment(nodes).get("QUORUMGATE_WEB_CONFIG_FILE"))
                .isEqualTo(isTls ? "/etc/quorumgate/web/" + webConfig : null);
        assertThat(manifest.objectsOfKind("Secret").toString().contains("tls_server_config"))
                .isEqualTo("web-config-tls.yaml".equals(webConfig));
        assertThat(List.of("startupProbe", "livenessProbe", "readinessProbe"))
                .allMatch(probe ->
                        objectAt(firstContainer(nodes), probe, "httpGet").has("scheme") == isTls);
        assertThat(manifest.objectsOfKind("ServiceMonitor").toString().contains("ca.crt"))
                .isEqualTo(isTls);
    }

    @Test
    void changedRulesRestartNoPod() throws Exception {
        Manifest before = Manifest.parse(Chart.template("rules: 'rules: []'").output());
        Manifest after = Manifest.parse(Chart.template("rules: \"# all\\nrules: [{match: '{}', aggregate: true}]\"")
                .output());

        after.validate();
        assertThat(after.workload("quorumgate")).isEqualTo(before.workload("quorumgate"));
        assertThat(after.workload("quorumgate").toString())
                .contains("/etc/quorumgate/rules/rules.yml", "\"name\":\"quorumgate-rules\",\"optional\"");
        assertThat(after.objects())
                .filteredOn(object ->
                        objectAt(object, "metadata").get("name").getAsString().equals("quorumgate-rules"))
                .singleElement()
                .extracting(object -> objectAt(object, "data").get("rules.yml").getAsString())
                .isEqualTo("# all\nrules: [{match: '{}', aggregate: true}]");
    }

    @Test
    void mountsExistingRulesConfigMap() throws Exception {
        String rendered = Chart.template("rulesConfigMap: {name: mine, key: gateway.yaml}")
                .output();

        assertThat(Manifest.parse(rendered).workload("quorumgate").toString())
                .contains("/etc/quorumgate/rules/gateway.yaml", "\"configMap\":{\"name\":\"mine\"");
    }

    @Test
    void projectsOneConfigMapPerTeamIntoRulesDirectory() throws Exception {
        Manifest manifest = Manifest.parse(
                Chart.template("rulesConfigMap: {names: [payments, search]}").output());

        manifest.validate();
        assertThat(manifest.workload("quorumgate").toString())
                .contains(
                        "\"value\":\"/etc/quorumgate/rules\"",
                        "{\"key\":\"rules.yml\",\"path\":\"payments.yml\"}",
                        "{\"key\":\"rules.yml\",\"path\":\"search.yml\"}");
    }

    /** Fills the volume as a kubelet does, which leaves out what an optional ConfigMap lacks. */
    @Test
    void rulesDirectoryIsInvalidWhileATeamsConfigMapIsMissing(@TempDir Path volume) throws Exception {
        Manifest manifest = Manifest.parse(
                Chart.template("rulesConfigMap: {names: [payments, search]}").output());
        Map<String, JsonObject> configMaps = manifest.objectsOfKind("ConfigMap").stream()
                .collect(Collectors.toMap(Manifest::name, each -> objectAt(each, "data")));
        configMaps.put(
                "search", JsonParser.parseString("{'rules.yml': 'rules: []'}").getAsJsonObject());
        JsonObject rules =
                objectList(objectAt(manifest.workload("quorumgate"), "spec", "template", "spec"), "volumes").stream()
                        .filter(each -> each.get("name").getAsString().equals("quorumgate-rules"))
                        .findFirst()
                        .orElseThrow();
        for (JsonObject source : objectList(objectAt(rules, "projected"), "sources")) {
            JsonObject configMap = objectAt(source, "configMap");
            JsonObject data = configMaps.getOrDefault(configMap.get("name").getAsString(), new JsonObject());
            for (JsonObject item : objectList(configMap, "items")) {
                JsonElement text = data.get(item.get("key").getAsString());
                if (text == null) {
                    assertThat(configMap.get("optional").getAsBoolean())
                            .as("the pod starts")
                            .isTrue();
                } else {
                    Files.writeString(volume.resolve(item.get("path").getAsString()), text.getAsString());
                }
            }
        }

        assertThatThrownBy(() -> RulesText.read(volume)).hasMessageContaining("payments.yml' does not exist");
        Files.writeString(volume.resolve("payments.yml"), "rules: []");
        assertThat(RulesText.split(RulesText.read(volume)))
                .extracting(RulesText.Part::file)
                .containsExactly("payments.yml", "search.yml");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void suspendedBackupsStayMountedForARestore(boolean isSuspended) throws Exception {
        String values = "backup: {existingClaim: backups, restoreFrom: a.qgb, suspend: " + isSuspended + "}";
        JsonObject nodes = Manifest.parse(Chart.template(values).output()).workload("quorumgate");

        assertThat(nodes.toString()).contains("\"mountPath\":\"/backups\"");
        assertThat(nodes.toString().contains("QUORUMGATE_BACKUP_PATH")).isNotEqualTo(isSuspended);
    }

    @Test
    void balancerAvoidsKubernetesNodesThatCannotRunIt() throws Exception {
        JsonObject balancer = Manifest.parse(Files.readString(MANIFEST)).workload("quorumgate-balancer");

        assertThat(objectAt(balancer, "spec", "template", "spec", "affinity", "nodeAffinity")
                        .toString())
                .contains("\"NotIn\",\"values\":[\"windows\"]", "\"NotIn\",\"values\":[\"fargate\"]");
    }

    @Test
    void standardLabelsAppearOnlyInObjectMetadata() throws Exception {
        String rendered = Chart.template("""
                balancer: {kind: Deployment}
                serviceAccount: {create: true}
                webConfiguration: {basicAuthUsers: {batch: secret}}
                networkPolicy: {customSelectors: [{podSelector: {}}]}
                ingress: {enabled: true}
                route: {main: {enabled: true, parentRefs: [{name: edge}]}}
                serviceMonitor: {enabled: true}
                prometheusRule: {enabled: true}
                grafanaDashboard: {enabled: true}
                """).output();
        JsonObject standard = parseJson("""
                {'app.kubernetes.io/instance': quorumgate, 'app.kubernetes.io/managed-by': Helm,
                 'app.kubernetes.io/version': '%1$s', 'helm.sh/chart': 'quorumgate-%1$s'}
                """.formatted(Build.version()));

        assertThat(Manifest.parse(rendered).objects()).isNotEmpty().allSatisfy(object -> {
            assertThat(objectAt(object, "metadata", "labels").asMap()).containsAllEntriesOf(standard.asMap());
            assertThat(String.valueOf(object.get("spec"))).doesNotContain(standard.keySet());
        });
        assertThat(MANIFEST).content().contains("app.kubernetes.io/version").doesNotContain("managed-by", "helm.sh/");
    }

    @Test
    void rendersPlaintextPortPasswordListAndAllowedNames() throws Exception {
        Manifest manifest = Manifest.parse(Chart.template("""
                balancer: {plaintext: {enabled: true, port: 80}}
                clusterTls: {secretName: own, allowedNames: [alice]}
                webConfiguration: {basicAuthUsers: {batch: [new, old]}}
                serviceMonitor: {enabled: true}
                """).output());

        assertThat(environment(manifest.workload("quorumgate-balancer"))).containsEntry("BALANCER_PLAINTEXT", ":9080");
        assertThat(manifest.objectsOfKind("Service").toString()).contains("{\"name\":\"plaintext\",\"port\":80,");
        assertThat(environment(manifest.workload("quorumgate")))
                .containsEntry("QUORUMGATE_CLUSTER_TLS_ALLOWED_NAMES", "*.quorumgate-nodes,alice");
        assertThat(manifest.objectsOfKind("Secret").toString())
                .contains("\"password\":\"new\"")
                .containsPattern("batch\\W+\\[\\W+sha256[^,]+,\\W+sha256");
    }

    @Test
    void customLabelsOverrideStandardLabels() throws Exception {
        String rendered = Chart.template("""
                serviceLabels: &own {app.kubernetes.io/version: own}
                serviceAccountLabels: *own
                serviceAccount: {create: true}
                route: {main: {enabled: true, parentRefs: [{name: edge}], labels: *own}}
                serviceMonitor: {enabled: true, additionalLabels: *own}
                prometheusRule: {enabled: true}
                grafanaDashboard: {enabled: true, labels: *own}
                """).output();

        assertThat(rendered.split("\n---\n"))
                .allSatisfy(object -> assertThat(object).containsOnlyOnce("app.kubernetes.io/version:"))
                .filteredOn(object -> object.contains("app.kubernetes.io/version: own"))
                .hasSize(7);
    }

    /** Values that set a registry or a repository must yield the same image names as with earlier chart versions. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "replicaCount=3 | quorumgate:VERSION | docker.io/library/haproxy:3.2",
                "image.tag=latest,balancer.image.tag=lts | quorumgate:latest | docker.io/library/haproxy:lts",
                "global.imageRegistry=a.example | a.example/quorumgate:VERSION | a.example/haproxy:3.2",
                "image.registry=a.example,balancer.image.registry=b.example | a.example/quorumgate:VERSION | b.example/haproxy:3.2",
                "image.repository=a.example/q,balancer.image.repository=b.example/h | a.example/q:VERSION | b.example/h:3.2",
            })
    void buildsImageNamesFromRegistryRepositoryAndTag(String values, String node, String balancer) throws Exception {
        Manifest manifest =
                Manifest.parse(Chart.template(List.of("--set=" + values)).output());

        assertThat(Stream.of("quorumgate", "quorumgate-balancer"))
                .extracting(name ->
                        firstContainer(manifest.workload(name)).get("image").getAsString())
                .containsExactly(node.replace("VERSION", Build.version()), balancer);
    }

    @Test
    void spreadsPodsAcrossHostsHonoringTaints() throws Exception {
        JsonObject pod =
                objectAt(Manifest.parse(Files.readString(MANIFEST)).workload("quorumgate"), "spec", "template", "spec");

        assertThat(objectList(pod, "topologySpreadConstraints")).containsExactly(parseJson("""
                {maxSkew: 1, topologyKey: 'kubernetes.io/hostname', whenUnsatisfiable: DoNotSchedule, nodeTaintsPolicy: Honor,
                 labelSelector: {matchLabels: {'app.kubernetes.io/name': quorumgate}}}
                """));
        assertThat(pod.keySet()).doesNotContain("affinity");
        assertThat(Chart.template("podAntiAffinity: hard").output())
                .contains("requiredDuringSchedulingIgnoredDuringExecution")
                .doesNotContain("topologySpreadConstraints");
    }

    @Test
    void setsTrustedProxiesOnlyIfConfigured() throws Exception {
        String variable = "QUORUMGATE_WEB_TRUSTED_PROXIES";

        Shell.Result rendered = Chart.template("trustedProxies: [10.244.0.0/16, 'fd00::/64']");

        assertThat(environment(Manifest.parse(rendered.output()).workload("quorumgate")))
                .containsEntry(variable, "10.244.0.0/16,fd00::/64");
        assertThat(MANIFEST).content().doesNotContain(variable);
    }

    @Test
    void passesValidProfileToNodePods() throws Exception {
        Shell.Result rendered = Chart.template("profile: throughput");

        assertThat(environment(Manifest.parse(rendered.output()).workload("quorumgate")))
                .containsEntry("QUORUMGATE_PROFILE", "throughput");
        assertThat(Chart.template("profile: fast").output())
                .contains("profile", "throughput")
                .doesNotContain("kind:");
    }

    @ParameterizedTest
    @CsvSource({"1.27.0, false", "1.33.5, false", "1.34.0-gke.1, true"})
    void serviceRoutesClusterWideAndPrefersSameNodeIfSupported(String version, boolean prefersSameNode)
            throws Exception {
        String rendered = Chart.template(List.of("--kube-version=" + version, "--set=service.type=NodePort"))
                .output();

        assertThat(rendered).contains("internalTrafficPolicy: Cluster", "externalTrafficPolicy: Cluster");
        assertThat(rendered.contains("trafficDistribution: PreferSameNode")).isEqualTo(prefersSameNode);
    }

    @Test
    void basicAuthConfigRendersDeterministically() throws Exception {
        assertThat(renderExample("password"))
                .contains("basic_auth_users")
                .doesNotContain("change-me")
                .isEqualTo(renderExample("password"));
    }

    @Test
    void openShiftExampleSetsNoUserOrGroupIds() throws Exception {
        assertThat(renderExample("openshift"))
                .contains("runAsNonRoot")
                .doesNotContain("runAsUser", "runAsGroup", "fsGroup:");
    }

    @Test
    void rendersPerReleaseScrapeJobAlertsAndDashboard(@TempDir Path directory) throws Exception {
        Manifest manifest = Manifest.parse(renderExample("scrape"));
        JsonObject rule = manifest.objectsOfKind("PrometheusRule").get(0);
        Path rules = Files.writeString(
                directory.resolve("rules.yml"), objectAt(rule, "spec").toString());

        assertThat(manifest.objectsOfKind("ServiceMonitor").toString()).contains("quorumgate/staging/quorumgate");
        assertThat(objectAt(rule, "metadata", "labels").keySet()).contains("release");
        assertThat(rules).content().contains("QuorumgateNoLeader", "quorumgate/staging/quorumgate");
        Shell.runChecked(List.of(ClientTools.fetchProgram("promtool").toString(), "check", "rules", rules.toString()));
        assertThat(parseJson(configMapData(manifest, "quorumgate-dashboard").getOrDefault("quorumgate.json", "")))
                .isEqualTo(Dashboard.load().json());
    }

    private static String renderExample(String name) throws Exception {
        return Chart.template(List.of(
                        "--namespace=staging", "--values=" + Chart.DIRECTORY.resolve("examples/" + name + ".yaml")))
                .output();
    }

    static Stream<List<String>> chartOptions() throws IOException {
        List<List<String>> optionSets = new ArrayList<>(List.of(
                List.of("--set=replicaCount=1,liveness.probe.terminationGracePeriodSeconds=null"),
                List.of("--set=replicaCount=5"),
                List.of("--set=founded=false"), // as --reuse-values passes it on from the chart of 0.6.0
                List.of("--set=balancer.kind=Deployment,ingress.enabled=true,serviceAccount.create=true")));
        try (Stream<Path> examples = Files.list(Chart.DIRECTORY.resolve("examples"))) {
            examples.sorted().forEach(example -> optionSets.add(List.of("--values=" + example)));
        }
        return optionSets.stream();
    }

    @ParameterizedTest
    @MethodSource("chartOptions")
    void chartPassesLintAndRendersValidManifest(List<String> options, @TempDir Path directory) throws Exception {
        Shell.Result linted = Chart.lint(options);
        Shell.Result rendered = Chart.template(options);

        assertThat(linted.exitCode()).as(linted.output()).isZero();
        assertThat(rendered.exitCode()).as(rendered.output()).isZero();
        assertValidManifest(Manifest.parse(rendered.output()), directory);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "replicaCont=3               | additional properties 'replicaCont' not allowed",
                "replicaCount=2              | value must be one of 1, 3, 5",
                "persistentVolume.enabled=no | persistentVolume.enabled must be true",
                "strategy.type=Recreate      | would stop all pods at once",
                "maintenance={quorumgate-3}  | is not a pod of this release",
                "backup.restoreFrom=a.qgb    | names a file on backup.existingClaim",
                "backup.restoreFrom=/x/a.qgb | is not on a mounted volume",
                "backup.restoreFrom=s3://a   | must be a file path, not a URL",
                "backup.interval=1w          | need backup.existingClaim",
                "serviceAccount.name=default | other pods could read the key",
                "image.tag=0.6.0             | cannot generate certificates",
                "automountServiceAccountToken=true,extraContainers[0].name=a | extra containers could read the key",
                "clusterTls.insecure=true,clusterTls.secretName=a | clusterTls.insecure contradicts",
                "balancer.tls.toPods=true    | needs balancer.tls.secretName",
                "balancer.tls.secretName=a,webConfiguration.existingSecret.name=b | tls_server_config",
                "balancer.tls.secretName=a,extraArgs={--cluster.tls-dir=/b} | HAProxy needs the CA",
                "lifecycle.preStop=x         | lifecycle cannot be changed",
                "extraArgs={--otlp.grpc-listen-address=:4317} | the chart sets --otlp.grpc-listen-address",
            })
    void chartRejectsUnsupportedValues(String value, String message) throws Exception {
        Shell.Result rendered = Chart.template(List.of("--set=" + value.replace("=no", "=false")));

        assertThat(rendered.succeeded()).isFalse();
        assertThat(rendered.output()).contains(message);
    }

    private static void assertValidManifest(Manifest manifest, Path directory) throws Exception {
        manifest.validate();
        assertProbeScopeAndGracePeriod(manifest);
        assertSelectorsMatchPods(manifest);
        assertMemberAddresses(manifest);
        assertBalancerBackends(manifest);
        assertGrpcReachesEachNode(manifest);
        assertValidHaProxyConfig(manifest, directory);
        for (JsonObject monitor : manifest.objectsOfKind("ServiceMonitor")) {
            assertThat(manifest.objectsOfKind("Service"))
                    .as(name(monitor))
                    .filteredOn(service -> selectorMatches(
                            objectAt(monitor, "spec", "selector", "matchLabels"),
                            objectAt(service, "metadata", "labels")))
                    .hasSize(1);
        }
    }

    /**
     * Asserts that startup and liveness probes check only the process, and set a short grace period. Otherwise, after a
     * failed probe, the preStop hook gets the pod's full grace period.
     */
    private static void assertProbeScopeAndGracePeriod(Manifest manifest) {
        List<JsonObject> probes = manifest.objectsOfKind("StatefulSet", "Deployment", "DaemonSet").stream()
                .map(Manifest::firstContainer)
                .flatMap(container -> Stream.of("startupProbe", "livenessProbe")
                        .filter(container::has)
                        .map(container::getAsJsonObject))
                .toList();

        assertThat(probes).isNotEmpty().allSatisfy(probe -> {
            assertThat(probe.keySet()).contains("terminationGracePeriodSeconds");
            assertThat(probe.get("terminationGracePeriodSeconds").getAsInt()).isBetween(1, 60);
            if (probe.has("httpGet")) {
                assertThat(objectAt(probe, "httpGet").get("path").getAsString()).endsWith("/-/healthy?scope=process");
            }
        });
    }

    private static void assertSelectorsMatchPods(Manifest manifest) {
        for (JsonObject object : manifest.objectsOfKind("Service", "PodDisruptionBudget", "NetworkPolicy")) {
            JsonObject spec = object.getAsJsonObject("spec");
            JsonObject selector =
                    spec.getAsJsonObject(kind(object).equals("NetworkPolicy") ? "podSelector" : "selector");
            JsonObject labels =
                    (kind(object).equals("Service") ? selector : objectAt(selector, "matchLabels")).deepCopy();
            JsonElement pod = labels.remove("statefulset.kubernetes.io/pod-name");
            assertThat(pod == null || pod.getAsString().equals(name(object))).isTrue();
            List<JsonObject> workloads = manifest.objectsOfKind("StatefulSet", "Deployment", "DaemonSet").stream()
                    .filter(each -> selectorMatches(labels, objectAt(each, "spec", "template", "metadata", "labels")))
                    .toList();

            assertThat(workloads).as(kind(object) + " " + name(object)).hasSize(1);
            List<String> ports = objectList(firstContainer(workloads.get(0)), "ports").stream()
                    .map(port -> port.get("name").getAsString())
                    .toList();
            for (JsonObject port : objectList(spec, "ports")) {
                assertThat(ports).contains(port.get("targetPort").getAsString());
            }
            for (JsonObject rule : objectList(spec, "ingress")) {
                for (JsonObject port : objectList(rule, "ports")) {
                    assertThat(ports).contains(port.get("port").getAsString());
                }
            }
        }
    }

    private static void assertMemberAddresses(Manifest manifest) {
        JsonObject statefulSet = manifest.workload("quorumgate");
        String service = objectAt(statefulSet, "spec").get("serviceName").getAsString();
        int replicas = objectAt(statefulSet, "spec").get("replicas").getAsInt();

        assertThat(manifest.objectsOfKind("Service")).extracting(Manifest::name).contains(service);
        String members = formatNodeList(replicas, "quorumgate-%1$d=quorumgate-%1$d." + service + ":9191:9192");
        String endpoints = formatNodeList(replicas, "quorumgate-%d." + service + ":9192");
        assertThat(configMapData(manifest, "quorumgate"))
                .containsEntry("QUORUMGATE_ENDPOINTS", endpoints)
                .containsEntry("QUORUMGATE_CLUSTER_INITIAL_MEMBERS", members)
                .containsEntry("QUORUMGATE_CLUSTER_AUTO_JOIN", "true");
    }

    private static Map<String, String> configMapData(Manifest manifest, String name) {
        return manifest.objectsOfKind("ConfigMap").stream()
                .filter(each -> name(each).equals(name))
                .flatMap(each -> objectAt(each, "data").entrySet().stream())
                .collect(Collectors.toMap(
                        Map.Entry::getKey, each -> each.getValue().getAsString()));
    }

    private static String formatNodeList(int count, String format) {
        return IntStream.range(0, count).mapToObj(i -> String.format(format, i)).collect(Collectors.joining(","));
    }

    private static void assertBalancerBackends(Manifest manifest) {
        int replicas = objectAt(manifest.workload("quorumgate"), "spec")
                .get("replicas")
                .getAsInt();
        Map<String, String> balancer = environment(manifest.workload("quorumgate-balancer"));

        for (int i = 0; i < 5; i++) {
            String address = balancer.getOrDefault("QUORUMGATE_" + (i + 1), "");
            String service = "quorumgate-" + i;
            assertThat(address).isEqualTo(i < replicas ? service + ".$(NAMESPACE).svc.cluster.local:9091" : "");
            assertThat(manifest.objectsOfKind("Service").stream()
                            .anyMatch(each -> name(each).equals(service)))
                    .isEqualTo(i < replicas);
        }
    }

    private static void assertGrpcReachesEachNode(Manifest manifest) {
        JsonObject statefulSet = manifest.workload("quorumgate");
        int replicas = objectAt(statefulSet, "spec").get("replicas").getAsInt();
        String port = environment(statefulSet)
                .getOrDefault("QUORUMGATE_OTLP_GRPC_LISTEN_ADDRESS", "")
                .replace(":", "");
        JsonObject balancer = manifest.workload("quorumgate-balancer");

        assertThat(port).as("a collector in the pod may use the usual port").isNotEqualTo("4317");
        assertThat(objectList(firstContainer(statefulSet), "ports"))
                .contains(parseJson("{name: grpc, containerPort: %s}".formatted(port)));
        for (int i = 0; i < 5; i++) {
            assertThat(environment(balancer).get("QUORUMGATE_GRPC_" + (i + 1)))
                    .isEqualTo(i < replicas ? "quorumgate-" + i + ".$(NAMESPACE).svc.cluster.local:" + port : null);
        }
        assertThat(manifest.objectsOfKind("Service"))
                .filteredOn(service -> name(service).matches("quorumgate-\\d"))
                .hasSize(replicas)
                .allSatisfy(service -> assertThat(objectList(objectAt(service, "spec"), "ports"))
                        .contains(parseJson("{name: grpc, port: %s, targetPort: grpc}".formatted(port))));
        assertThat(objectList(objectAt(manifest.objectsOfKind("NetworkPolicy").get(0), "spec"), "ingress"))
                .contains(parseJson("{ports: [{port: grpc}], from: [{podSelector: {matchLabels: %s}}]}"
                        .formatted(objectAt(balancer, "spec", "selector", "matchLabels"))));
    }

    private static JsonObject parseJson(String text) {
        return JsonParser.parseString(text).getAsJsonObject();
    }

    private static void assertValidHaProxyConfig(Manifest manifest, Path directory) throws Exception {
        assumeTrue(Shell.isOnPath("haproxy"), "skipped: the program 'haproxy' is missing");
        Path file = Files.writeString(
                directory.resolve("haproxy.cfg"),
                configMapData(manifest, "quorumgate-balancer").getOrDefault("haproxy.cfg", ""));
        Map<String, String> environment = new HashMap<>(environment(manifest.workload("quorumgate-balancer")));
        // Kubernetes service names do not resolve on the test machine.
        environment.replaceAll((variable, value) -> value.replaceFirst("^quorumgate-.*:", "127.0.0.1:"));
        assertThat(environment).as("for Prometheus").containsEntry("BALANCER_METRICS", ":8405");
        if (environment.containsKey("BALANCER_CERTIFICATE")) {
            Certificates certificates = Certificates.create(directory, "tls=quorumgate");
            environment.put(
                    "BALANCER_CERTIFICATE", certificates.certificate("tls").toString());
            environment.replace("NODES_CA", directory.resolve("ca.crt").toString());
        }

        Shell.Result checked = Shell.run(List.of("haproxy", "-c", "-f", file.toString()), environment, "");

        assertThat(checked.exitCode()).as(checked.output()).isZero();
        assertThat(checked.output()).doesNotContain("WARNING");
    }
}
