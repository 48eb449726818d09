package dev.quorumgate.clustertests.deployment;

import static dev.quorumgate.clustertests.harness.shipped.Manifest.environment;
import static dev.quorumgate.clustertests.harness.shipped.Manifest.firstContainer;
import static dev.quorumgate.clustertests.harness.shipped.Manifest.objectAt;
import static dev.quorumgate.clustertests.harness.shipped.Manifest.objectList;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.shipped.Chart;
import dev.quorumgate.clustertests.harness.shipped.Manifest;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.yaml.snakeyaml.Yaml;

/**
 * Goal: every Helm value of the prometheus-pushgateway chart either works in the Quorumgate chart, or is rejected with
 * a suggested replacement.
 *
 * <p>Method: Helm renders values that are typical for that chart's users. Rendering is slow, so each call combines many
 * values.
 */
@Tag("long")
class PushgatewayValuesTest {
    @ParameterizedTest
    @ValueSource(strings = {"64Mi", "0.125Gi", "200M", "2e8", "134217728", "512m"})
    void rejectsTooLowMemoryLimit(String limit) throws Exception {
        assertThat(renderExpectingError("resources: {limits: {memory: " + limit + "}}"))
                .containsPattern("resources.limits.memory is .*, but Quorumgate needs at least \\d+Mi; raise it");
    }

    @Test
    void parsesAllKubernetesQuantityNotations() throws Exception {
        Manifest manifest = render("""
                extraManifests:
                  - |
                    apiVersion: v1
                    kind: ConfigMap
                    metadata: {name: numbers}
                    data:
                      all: >-
                        {{ range list "1Ki" "1.5Mi" ".5Gi" "1Ti" "1Pi" "1Ei" "2k" "+2M" "2.G" "2T" "2P" "2E" "2E3" "2e-3" "250m" "5u" "5n" 7 -}}
                        {{ include "quorumgate.number" (list "x" .) | float64 | printf "%.4g " }}{{ end }}
                """);

        assertThat(objectAt(findObject(manifest, "ConfigMap", "numbers"), "data")
                        .get("all")
                        .getAsString())
                .isEqualToIgnoringWhitespace(
                        "1024 1.573e+06 5.369e+08 1.1e+12 1.126e+15 1.153e+18 2000 2e+06 2e+09 2e+12 2e+15 2e+18"
                                + " 2000 0.002 0.25 5e-06 5e-09 7");
        assertThat(renderExpectingError("resources: {limits: {memory: 512MB}}"))
                .contains("resources.limits.memory: '512MB' is not a quantity");
    }

    @Test
    void adjustsDefaultResourcesToCustomRequestsAndLimits() throws Exception {
        Manifest limits = render("""
                resources: {limits: {cpu: 0.2, memory: 0.25Gi}}
                balancer: {resources: {limits: {cpu: 20m, memory: 60M}}}
                """);
        Manifest requests = render("""
                resources: {requests: {memory: 4Gi}, limits: {cpu: 1}}
                balancer: {resources: {requests: {memory: 1Gi}}}
                """);

        assertEqualsYaml(objectAt(nodeContainer(limits), "resources", "requests"), "{cpu: 0.2, memory: 0.25Gi}");
        assertEqualsYaml(objectAt(balancerContainer(limits), "resources", "requests"), "{cpu: 20m, memory: 60M}");
        assertEqualsYaml(
                objectAt(nodeContainer(requests), "resources"),
                "{requests: {cpu: 250m, memory: 4Gi}, limits: {cpu: 1, memory: 4Gi}}");
        assertEqualsYaml(objectAt(balancerContainer(requests), "resources", "limits"), "{memory: 1Gi}");
        assertThat(renderExpectingError("resources: {requests: {cpu: 2}, limits: {cpu: 500m}}"))
                .contains("resources.requests.cpu (2) exceeds resources.limits.cpu (500m)");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{} | 512Mi",
                "{limits: {memory: 256Mi}} | 256Mi",
                "{limits: {memory: 512M}} | 512M",
                "{limits: {memory: 2Gi}} | 512Mi",
                "{requests: {memory: 256Mi}} | 256Mi",
            })
    void defaultMemoryRequestIsCappedByLimit(String resources, String request) throws Exception {
        assertEqualsYaml(
                objectAt(nodeContainer(render("resources: " + resources)), "resources", "requests")
                        .get("memory"),
                request);
    }

    @Test
    void warnsIfServiceNameIsTruncated() throws Exception {
        String longest = "a".repeat(50);
        String tooLong = "fullnameOverride: " + longest + "b";

        assertThat(render(tooLong).objectsOfKind("Service"))
                .extracting(Manifest::name)
                .contains(longest);
        assertThat(Chart.renderNotes(tooLong))
                .contains("WARNING: fullnameOverride", "The Service is named " + longest + ".");
        assertThat(Chart.renderNotes("fullnameOverride: " + longest))
                .contains("http://" + longest)
                .doesNotContain("fullnameOverride");
    }

    @Test
    void customHeapSizeRaisesDefaultMemoryLimit() throws Exception {
        String heap = "extraVars: [{name: QUORUMGATE_JAVA_OPTS, value: -Xmx1g}]\n";
        String fromConfigMap =
                "extraVars: [{name: QUORUMGATE_JAVA_OPTS, valueFrom: {configMapKeyRef: {name: jvm, key: options}}}]";

        assertEqualsYaml(objectAt(nodeContainer(render(heap)), "resources", "limits"), "{memory: 2Gi}");
        assertEqualsYaml(objectAt(nodeContainer(render(fromConfigMap)), "resources", "limits"), "{memory: 2Gi}");
        assertEqualsYaml(
                objectAt(nodeContainer(render(heap + "resources: {limits: {memory: 1Gi}}")), "resources", "limits"),
                "{memory: 1Gi}");
    }

    @Test
    void reportsAllInvalidValuesAtOnceWithFixes() throws Exception {
        String message = renderExpectingError("""
                image: {repository: example/prom-pushgateway-ttl}
                extraArgs: [--metric.timetolive, 120s, --web.listen-address=:8080, --log.level debug]
                persistentVolume: {enabled: false, existingClaim: old}
                strategy: {type: Recreate}
                podDisruptionBudget: {maxUnavailable: 50%}
                service: {targetPort: 9092, annotations: {a: b}}
                liveness: {probe: {httpGet: {scheme: HTTPS}}}
                podLabels: {app.kubernetes.io/name: gateway}
                podAnnotations: {prometheus.io/scrape: "true"}
                serviceAnnotations: {prometheus.io/scrape: "true"}
                extraVolumes: [{name: data, emptyDir: {}}]
                topologySpreadConstraints: [{labelSelector: {matchLabels: {app: prometheus-pushgateway}}}]
                webConfiguration: {existingSecret: {name: web}}
                serviceMonitor:
                  enabled: true
                  labels: {release: prometheus}
                  relabelings: [{sourceLabels: [__meta_kubernetes_pod_node_name], targetLabel: machine}]
                prometheus-pushgateway: {replicaCount: 1}
                """);

        assertThat(message)
                .contains(
                        "the values have 19 problems",
                        "image.repository names a Pushgateway image",
                        "{match: '{}', expire_after: 120s, keep_push_time: 0s}",
                        "set service.port",
                        "write --log.level=debug",
                        "persistentVolume.enabled must be true",
                        "add --persistence.file=/data/FILE",
                        "use RollingUpdate or OnDelete",
                        "maxUnavailable must be 1 or less",
                        "service.targetPort cannot be changed",
                        "write serviceAnnotations",
                        "set balancer.tls.secretName",
                        "set fullnameOverride",
                        "once for each pod",
                        "serviceAnnotations: with prometheus.io/scrape",
                        "the chart has a volume named data",
                        "select them by \"app.kubernetes.io/name: quorumgate\"",
                        "write serviceMonitor.additionalLabels",
                        "with a label from __meta_kubernetes_pod_node_name",
                        "move its contents to the top level");
    }

    @Test
    void acceptsEmptyValuesAndValidationOptOuts() throws Exception {
        Manifest manifest = render("""
                enabled: true
                extraArgs:
                extraVars:
                imagePullSecrets:
                resources:
                affinity:
                podLabels:
                lifecycle:
                global:
                strategy:
                priorityClassName:
                service: {port: "80", targetPort: metrics, nodePort: 32100}
                allowDuplicateScrapes: true
                podAnnotations: {prometheus.io/scrape: "true"}
                webConfiguration: {existingSecret: {name: web}}
                serviceMonitor: {enabled: true, namespace: null}
                """);

        assertEqualsYaml(nodeContainer(manifest).get("args"), "[serve]");
        assertEqualsYaml(
                objectAt(findObject(manifest, "Service", "quorumgate"), "spec").get("ports"),
                "[{name: http, port: 80, targetPort: http}]");
        assertThat(serviceMonitorEndpoints(manifest)).hasSize(2).noneMatch(endpoint -> endpoint.has("basicAuth"));
    }

    @Test
    void translatesPushgatewayPodSettings() throws Exception {
        Manifest manifest = render("""
                liveness: {probe: {httpGet: {path: /-/healthy, port: metrics}}}
                readiness: {probe: {tcpSocket: {port: metrics}}}
                strategy: {type: RollingUpdate, rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}
                affinity: {nodeAffinity: {preferredDuringSchedulingIgnoredDuringExecution: []}}
                podAnnotations: {agent/template: '{{ with secret "a" }}{{ end }}'}
                lifecycle: {postStart: {exec: {command: [date]}}}
                extraInitContainers: [{name: chown, image: busybox, volumeMounts: [{name: storage-volume, mountPath: /data}]}]
                extraVolumes: [{name: tmp, emptyDir: {sizeLimit: 1Gi}}]
                extraVolumeMounts: [{name: tmp, mountPath: /tmp}]
                """);

        JsonObject statefulSetSpec = objectAt(manifest.workload("quorumgate"), "spec");
        JsonObject pod = objectAt(statefulSetSpec, "template", "spec");
        assertEqualsYaml(
                objectAt(nodeContainer(manifest), "livenessProbe", "httpGet"),
                "{path: '/-/healthy?scope=process', port: http}");
        assertEqualsYaml(objectAt(nodeContainer(manifest), "readinessProbe", "tcpSocket"), "{port: http}");
        assertThat(objectAt(nodeContainer(manifest), "readinessProbe").keySet()).doesNotContain("httpGet");
        assertEqualsYaml(statefulSetSpec.get("updateStrategy"), "{type: RollingUpdate, rollingUpdate: {partition: 0}}");
        assertThat(objectAt(pod, "affinity").keySet()).containsExactly("nodeAffinity", "podAntiAffinity");
        assertThat(objectAt(pod, "affinity").toString()).doesNotContain("required");
        assertEqualsYaml(
                objectAt(statefulSetSpec, "template", "metadata", "annotations"),
                "{agent/template: '{{ with secret \"a\" }}{{ end }}', kubectl.kubernetes.io/default-container: quorumgate}");
        assertThat(objectAt(nodeContainer(manifest), "lifecycle").keySet()).containsExactly("postStart", "preStop");
        assertEqualsYaml(
                objectList(pod, "initContainers").get(0).get("volumeMounts"), "[{name: data, mountPath: /data}]");
        assertEqualsYaml(
                nodeContainer(manifest).get("volumeMounts"),
                "[{name: data, mountPath: /data}, {name: cluster-tls, mountPath: /etc/quorumgate/cluster-tls, readOnly: true},"
                        + " {name: tmp, mountPath: /tmp}]");
        assertThat(objectList(pod, "volumes"))
                .extracting(volume -> volume.get("name"))
                .doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @CsvSource({"/pg, m, /pg/m", "http://my_gateway/pg?a=/b, /m, /pg/m", "http:/pg, /m, /pg/m", "host:9091/pg, /m, /m"})
    void derivesScrapePathFromExternalUrlAndTelemetryPath(String url, String telemetryPath, String expected)
            throws Exception {
        Manifest manifest = render("""
                extraArgs: ["--web.external-url=%s", "--web.telemetry-path=%s"]
                serviceMonitor: {enabled: true}
                """.formatted(url, telemetryPath));

        assertThat(serviceMonitorEndpoints(manifest))
                .hasSize(2)
                .allSatisfy(endpoint -> assertEqualsYaml(endpoint.get("path"), expected));
    }

    @Test
    void probesAndScrapesUseRoutePrefixAndScrapesUseBasicAuth() throws Exception {
        Manifest manifest = render("""
                extraArgs: [--web.external-url=https://example.org/gateway/, --web.listen-address=:9091]
                webConfiguration: {basicAuthUsers: {batch: one, prometheus: two}}
                podLabels: {release: prometheus}
                serviceMonitor: {enabled: true, namespace: monitoring, basicAuthUser: prometheus, bearerTokenFile: /token}
                """);

        assertThat(environment(manifest.workload("quorumgate-balancer"))).containsEntry("ROUTE_PREFIX", "/gateway");
        assertThat(List.of("startupProbe", "livenessProbe", "readinessProbe"))
                .extracting(probe -> objectAt(nodeContainer(manifest), probe, "httpGet")
                        .get("path")
                        .getAsString())
                .allMatch(path -> path.startsWith("/gateway/-/"));
        JsonObject secret = findObject(manifest, "Secret", "quorumgate-scrape");
        assertEqualsYaml(secret.get("stringData"), "{user: prometheus, password: two}");
        assertEqualsYaml(objectAt(secret, "metadata").get("namespace"), "monitoring");
        assertThat(manifest.objectsOfKind("ServiceMonitor"))
                .allMatch(monitor -> objectAt(monitor, "metadata", "labels").has("release"));
        assertThat(serviceMonitorEndpoints(manifest)).hasSize(2).allSatisfy(endpoint -> {
            assertEqualsYaml(endpoint.get("path"), "/gateway/metrics");
            assertEqualsYaml(
                    endpoint.get("basicAuth"),
                    "{username: {name: quorumgate-scrape, key: user}, password: {name: quorumgate-scrape, key: password}}");
            assertThat(endpoint.keySet()).doesNotContain("bearerTokenFile");
        });
    }

    @Test
    void evaluatesTemplatesInValues() throws Exception {
        Manifest manifest = render("""
                namespaceOverride: batch
                serviceMonitor:
                  enabled: true
                  metricRelabelings: [{targetLabel: release, replacement: "{{ .Release.Name }}"}]
                ingress: {enabled: true, path: /*, hosts: ["{{ .Release.Name }}.example.org"]}
                route: {main: {enabled: true, parentRefs: [{name: edge}], hostnames: ["{{ .Release.Name }}.example.org"]}}
                extraManifests:
                  - apiVersion: v1
                    kind: ConfigMap
                    metadata: {name: '{{ include "prometheus-pushgateway.fullname" . }}-address'}
                    data: {host: '{{ template "prometheus-pushgateway.fullname" . }}.{{ include "prometheus-pushgateway.namespace" $ }}'}
                  - |
                    apiVersion: v1
                    kind: Service
                    metadata:
                      name: second
                      labels: {{- include "prometheus-pushgateway.defaultLabels" . | nindent 4 }}
                    spec:
                      selector: {{- include "prometheus-pushgateway.selectorLabels" . | nindent 4 }}
                      ports: [{port: 9091}]
                """);

        assertEqualsYaml(
                findObject(manifest, "ConfigMap", "quorumgate-address").get("data"), "{host: quorumgate.batch}");
        assertEqualsYaml(
                objectAt(findObject(manifest, "Service", "second"), "spec", "selector"),
                "{app.kubernetes.io/name: quorumgate-balancer}");
        assertEqualsYaml(
                serviceMonitorEndpoints(manifest).get(0).get("metricRelabelings"),
                "[{targetLabel: release, replacement: quorumgate}]");
        assertThat(manifest.objectsOfKind("Ingress").toString())
                .contains("quorumgate.example.org", "ImplementationSpecific");
        assertEqualsYaml(
                findObject(manifest, "HTTPRoute", "quorumgate").get("spec"),
                "{parentRefs: [{name: edge}], hostnames: [quorumgate.example.org], rules: [{backendRefs: [{name: quorumgate, port: 9091}]}]}");
        assertThat(renderExpectingError("extraManifests: ['{{ include \"prometheus-pushgateway.podSpec\" . }}']"))
                .contains("prometheus-pushgateway.podSpec; write its text instead");
    }

    @Test
    void mountsExistingPushgatewayPvcReadOnly() throws Exception {
        String values = """
                extraArgs: [--persistence.file, /store/old/metrics.data]
                persistentVolume: {existingClaim: old, mountPath: /store/, subPath: gateway, accessModes: [%s]}
                replicaCount: %d
                """;

        for (Manifest manifest :
                List.of(render(values.formatted("ReadWriteOnce", 1)), render(values.formatted("ReadWriteMany", 3)))) {
            assertEqualsYaml(
                    nodeContainer(manifest).get("args"),
                    "[serve, --persistence.file, /var/lib/pushgateway-claim/old/metrics.data]");
            assertEqualsYaml(
                    objectList(nodeContainer(manifest), "volumeMounts").get(1),
                    "{name: pushgateway-claim, mountPath: /var/lib/pushgateway-claim, readOnly: true, subPath: gateway}");
            assertEqualsYaml(
                    objectList(objectAt(manifest.workload("quorumgate"), "spec", "template", "spec"), "volumes")
                            .get(1),
                    "{name: pushgateway-claim, persistentVolumeClaim: {claimName: old, readOnly: true}}");
        }
        assertThat(renderExpectingError(values.formatted("ReadWriteOnce", 3)))
                .contains(
                        "only one Kubernetes node can mount the PVC old", "Set replicaCount to 1", "quorumgate import");
    }

    @Test
    void reusesPvcsOfPushgatewayStatefulSet() throws Exception {
        Manifest manifest = render("""
                runAsStatefulSet: true
                extraArgs: [--persistence.file=metrics.data]
                persistentVolume: {claimTemplateName: storage-volume, mountPath: /pushgateway}
                """);

        assertThat(objectList(objectAt(manifest.workload("quorumgate"), "spec"), "volumeClaimTemplates"))
                .extracting(Manifest::name)
                .containsExactly("storage-volume");
        assertEqualsYaml(
                objectList(nodeContainer(manifest), "volumeMounts").get(0),
                "{name: storage-volume, mountPath: /pushgateway}");
        assertEqualsYaml(nodeContainer(manifest).get("args"), "[serve, --persistence.file=/pushgateway/metrics.data]");
    }

    private static Manifest render(String values) throws Exception {
        Shell.Result rendered = Chart.template(values);
        assertThat(rendered.exitCode()).as(rendered.output()).isZero();
        Manifest manifest = Manifest.parse(rendered.output());
        manifest.validate();
        return manifest;
    }

    private static String renderExpectingError(String values) throws Exception {
        Shell.Result rendered = Chart.template(values);
        assertThat(rendered.exitCode()).as(values).isNotZero();
        return rendered.output();
    }

    private static void assertEqualsYaml(JsonElement actual, String yaml) {
        assertThat(actual).isEqualTo(new Gson().toJsonTree(new Yaml().<Object>load(yaml)));
    }

    private static JsonObject findObject(Manifest manifest, String kind, String name) {
        return manifest.objectsOfKind(kind).stream()
                .filter(object -> Manifest.name(object).equals(name))
                .findFirst()
                .orElseThrow();
    }

    private static JsonObject nodeContainer(Manifest manifest) {
        return firstContainer(manifest.workload("quorumgate"));
    }

    private static JsonObject balancerContainer(Manifest manifest) {
        return firstContainer(manifest.workload("quorumgate-balancer"));
    }

    private static List<JsonObject> serviceMonitorEndpoints(Manifest manifest) {
        return manifest.objectsOfKind("ServiceMonitor").stream()
                .flatMap(monitor -> objectList(objectAt(monitor, "spec"), "endpoints").stream())
                .toList();
    }
}
