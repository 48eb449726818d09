package dev.quorumgate.clustertests.harness.shipped;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.ToNumberPolicy;
import io.kubernetes.client.openapi.models.V1ConfigMap;
import io.kubernetes.client.openapi.models.V1DaemonSet;
import io.kubernetes.client.openapi.models.V1Deployment;
import io.kubernetes.client.openapi.models.V1Ingress;
import io.kubernetes.client.openapi.models.V1NetworkPolicy;
import io.kubernetes.client.openapi.models.V1PodDisruptionBudget;
import io.kubernetes.client.openapi.models.V1Role;
import io.kubernetes.client.openapi.models.V1RoleBinding;
import io.kubernetes.client.openapi.models.V1Secret;
import io.kubernetes.client.openapi.models.V1Service;
import io.kubernetes.client.openapi.models.V1ServiceAccount;
import io.kubernetes.client.openapi.models.V1StatefulSet;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.yaml.snakeyaml.Yaml;

/** The objects defined in a Kubernetes manifest. */
public record Manifest(List<JsonObject> objects) {
    private static final Gson GSON = new Gson()
            .newBuilder()
            .setObjectToNumberStrategy(ToNumberPolicy.LONG_OR_DOUBLE)
            .create();

    public static Manifest parse(String yaml) {
        List<JsonObject> objects = new ArrayList<>();
        for (Object document : new Yaml().loadAll(yaml)) {
            if (document != null) {
                objects.add(GSON.toJsonTree(document).getAsJsonObject());
            }
        }
        return new Manifest(objects);
    }

    public List<JsonObject> objectsOfKind(String... kinds) {
        return objects.stream()
                .filter(object -> List.of(kinds).contains(kind(object)))
                .toList();
    }

    /** Returns the StatefulSet, Deployment or DaemonSet with the given name. */
    public JsonObject workload(String name) {
        return objectsOfKind("StatefulSet", "Deployment", "DaemonSet").stream()
                .filter(object -> name(object).equals(name))
                .findFirst()
                .orElseThrow();
    }

    /**
     * Validates the objects against the Kubernetes API models.
     *
     * @throws IllegalArgumentException if an object has an unknown field; the message names the field
     */
    public void validate() throws IOException {
        for (JsonObject object : objects) {
            switch (kind(object)) {
                case "ConfigMap" -> V1ConfigMap.validateJsonElement(object);
                case "DaemonSet" -> V1DaemonSet.validateJsonElement(object);
                case "Deployment" -> V1Deployment.validateJsonElement(object);
                case "Ingress" -> V1Ingress.validateJsonElement(object);
                case "NetworkPolicy" -> V1NetworkPolicy.validateJsonElement(object);
                case "PodDisruptionBudget" -> V1PodDisruptionBudget.validateJsonElement(object);
                case "Role" -> V1Role.validateJsonElement(object);
                case "RoleBinding" -> V1RoleBinding.validateJsonElement(object);
                case "Secret" -> V1Secret.validateJsonElement(object);
                case "Service" -> V1Service.validateJsonElement(object);
                case "ServiceAccount" -> V1ServiceAccount.validateJsonElement(object);
                case "ServiceMonitor", "PrometheusRule", "HTTPRoute" -> {} // no models for custom resources
                case "StatefulSet" -> V1StatefulSet.validateJsonElement(object);
                default -> throw new IllegalArgumentException("no schema for " + kind(object));
            }
        }
    }

    public static String kind(JsonObject object) {
        return object.get("kind").getAsString();
    }

    public static String name(JsonObject object) {
        return object.getAsJsonObject("metadata").get("name").getAsString();
    }

    /** Returns the nested JSON object at the given key path. */
    public static JsonObject objectAt(JsonObject object, String... path) {
        JsonObject current = object;
        for (String key : path) {
            current = current.getAsJsonObject(key);
        }
        return current;
    }

    public static JsonObject firstContainer(JsonObject workload) {
        return objectAt(workload, "spec", "template", "spec")
                .getAsJsonArray("containers")
                .get(0)
                .getAsJsonObject();
    }

    /** Returns the environment variables of a workload's first container that have a literal value. */
    public static Map<String, String> environment(JsonObject workload) {
        return objectList(firstContainer(workload), "env").stream()
                .filter(each -> each.has("value"))
                .collect(Collectors.toMap(
                        each -> each.get("name").getAsString(),
                        each -> each.get("value").getAsString()));
    }

    /** Returns the JSON objects in an array field, or an empty list if the field is absent. */
    public static List<JsonObject> objectList(JsonObject parent, String key) {
        return parent.has(key)
                ? parent.getAsJsonArray(key).asList().stream()
                        .map(JsonElement::getAsJsonObject)
                        .toList()
                : List.of();
    }

    public static boolean selectorMatches(JsonObject selector, JsonObject labels) {
        Collection<Map.Entry<String, JsonElement>> requiredLabels = selector.entrySet();
        return requiredLabels.stream().allMatch(each -> each.getValue().equals(labels.get(each.getKey())));
    }
}
