package dev.quorumgate.clustertests.harness.kubernetes;

import static dev.quorumgate.clustertests.harness.kubernetes.ApiServer.stringField;
import static dev.quorumgate.clustertests.harness.kubernetes.ApiServer.stringListField;
import static dev.quorumgate.clustertests.harness.shipped.Manifest.name;
import static dev.quorumgate.clustertests.harness.shipped.Manifest.objectAt;
import static dev.quorumgate.clustertests.harness.shipped.Manifest.objectList;

import com.google.gson.JsonObject;
import dev.quorumgate.clustertests.harness.Shell;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Converts a pod's container spec into variables for the {@code container} script, and populates the pod's volumes. */
record ContainerSettings(JsonObject pod, int number, JsonObject container) {
    private static final Pattern VARIABLE = Pattern.compile("\\$\\((\\w+)\\)");

    Path directory() {
        return Path.of("pods", name(pod)).toAbsolutePath();
    }

    /** Returns the runtime's directory. An init container has its own, so that "kubectl exec" never enters it. */
    Path runtimeDirectory() {
        return objectList(objectAt(pod, "spec"), "initContainers").contains(container)
                ? directory().resolve("init")
                : directory();
    }

    String namespace() {
        return stringField(objectAt(pod, "metadata"), "namespace");
    }

    String machineNumber() {
        return stringField(objectAt(pod, "spec"), "nodeName").substring(1);
    }

    Path imagePath() {
        return Path.of("registry", stringField(container(), "image").replaceAll("[/:]", "_"))
                .toAbsolutePath();
    }

    /**
     * Returns true for an HAProxy container, which runs the host's HAProxy with the image's command and stop signal.
     */
    boolean isHaProxy() {
        return stringField(container(), "image").matches("(docker\\.io/library/)?haproxy:.*");
    }

    /** Writes the settings file. Rereads the ConfigMaps, as Kubernetes does at each container startup. */
    void write() throws IOException, InterruptedException {
        JsonObject security = objectAt(pod, "spec", "securityContext");
        Map<String, List<String>> settings = new TreeMap<>(
                Map.of("environment", buildEnvironment(), "mounts", prepareMounts(), "command", buildCommand()));
        Map.of(
                        "name",
                        name(pod),
                        "namespace",
                        namespace(),
                        "subdomain",
                        stringField(objectAt(pod, "spec"), "subdomain"),
                        "machine",
                        machineNumber(),
                        "number",
                        Integer.toString(number),
                        "image",
                        imagePath().toString(),
                        "user",
                        stringField(security, "runAsUser"),
                        "group",
                        stringField(security, "runAsGroup"),
                        "fs_group",
                        stringField(security, "fsGroup"))
                .forEach((key, value) -> settings.put(key, List.of(value)));
        List<String> lines = new ArrayList<>();
        settings.forEach((key, values) -> lines.add(values.stream()
                .map(value -> "'" + value.replace("'", "'\\''") + "'")
                .collect(Collectors.joining(" ", key + "=(", ")"))));
        Files.write(Files.createDirectories(runtimeDirectory()).resolve("settings"), lines);
    }

    private List<String> buildCommand() {
        List<String> command = new ArrayList<>(stringListField(container(), "command"));
        if (command.isEmpty()) {
            command.addAll(
                    isHaProxy()
                            ? List.of("haproxy", "-W", "-db", "-f", "/usr/local/etc/haproxy/haproxy.cfg")
                            : List.of("entrypoint"));
        }
        command.addAll(stringListField(container(), "args"));
        return command;
    }

    private List<String> buildEnvironment() throws IOException, InterruptedException {
        Map<String, String> variables = new TreeMap<>(Map.of(
                "PATH",
                "/usr/local/bin:/usr/sbin:/usr/bin",
                "KUBERNETES_SERVICE_HOST",
                "10.96.0.1",
                "KUBERNETES_SERVICE_PORT",
                "443"));
        for (JsonObject source : objectList(container(), "envFrom")) {
            variables.putAll(fetchResourceData("configmaps", stringField(objectAt(source, "configMapRef"), "name")));
        }
        for (JsonObject variable : objectList(container(), "env")) {
            variables.put(
                    stringField(variable, "name"),
                    variable.has("valueFrom")
                            ? readField(objectAt(variable, "valueFrom"))
                            : VARIABLE.matcher(stringField(variable, "value"))
                                    .replaceAll(found -> variables.getOrDefault(found.group(1), "")));
        }
        return variables.entrySet().stream()
                .map(variable -> variable.getKey() + "=" + variable.getValue())
                .toList();
    }

    private List<String> prepareMounts() throws IOException, InterruptedException {
        List<String> mounts = new ArrayList<>();
        for (JsonObject volume : objectList(objectAt(pod, "spec"), "volumes")) {
            Path source = volume.has("persistentVolumeClaim")
                    ? Kubelet.volumeDirectory(fetchResource(
                            "persistentvolumeclaims",
                            stringField(objectAt(volume, "persistentVolumeClaim"), "claimName")))
                    : populateVolume(volume);
            Shell.runChecked(List.of(
                    "install",
                    "-d",
                    "-m",
                    "2775",
                    "-g",
                    stringField(objectAt(pod, "spec", "securityContext"), "fsGroup"),
                    source.toString()));
            objectList(container(), "volumeMounts").stream()
                    .filter(mount -> mount.get("name").equals(volume.get("name")))
                    .forEach(mount -> mounts.add(source + ":" + stringField(mount, "mountPath")));
        }
        return mounts;
    }

    /** Returns whether each Secret has the items that a volume selects. Until then, Kubernetes starts no container. */
    boolean canMountVolumes() throws IOException, InterruptedException {
        for (JsonObject volume : objectList(objectAt(pod, "spec"), "volumes")) {
            if (volume.has("secret")
                    && !readSecret(objectAt(volume, "secret"))
                            .keySet()
                            .containsAll(selectedKeys(objectAt(volume, "secret")))) {
                return false;
            }
        }
        return true;
    }

    void refreshVolumes() throws IOException, InterruptedException {
        for (JsonObject volume : objectList(objectAt(pod, "spec"), "volumes")) {
            if (volume.has("secret") || volume.has("configMap")) {
                populateVolume(volume);
            }
        }
    }

    private Path populateVolume(JsonObject volume) throws IOException, InterruptedException {
        Path target = Files.createDirectories(directory().resolve(number + "-" + stringField(volume, "name")));
        Map<String, String> files = new TreeMap<>(Comparator.reverseOrder()); // a key before its certificate
        if (volume.has("configMap")) {
            files.putAll(fetchResourceData("configmaps", stringField(objectAt(volume, "configMap"), "name")));
        } else if (volume.has("secret")) {
            files.putAll(readSecret(objectAt(volume, "secret")));
        } else if (volume.has("projected")) {
            for (JsonObject source : objectList(objectAt(volume, "projected"), "sources")) {
                files.putAll(readProjection(source));
            }
        }
        for (Map.Entry<String, String> entry : files.entrySet()) {
            Path file = target.resolve(entry.getKey());
            if (Files.notExists(file) || !Files.readString(file).equals(entry.getValue())) {
                Files.move(
                        Files.writeString(target.resolve(".next"), entry.getValue()),
                        file,
                        StandardCopyOption.ATOMIC_MOVE);
            }
        }
        return target;
    }

    private Map<String, String> readSecret(JsonObject source) throws IOException, InterruptedException {
        Map<String, String> files = new TreeMap<>(fetchResourceData("secrets", stringField(source, "secretName")));
        files.replaceAll((file, text) -> new String(Base64.getDecoder().decode(text), StandardCharsets.UTF_8));
        if (source.has("items")) {
            files.keySet().retainAll(selectedKeys(source));
        }
        return files;
    }

    private static List<String> selectedKeys(JsonObject source) {
        return objectList(source, "items").stream()
                .map(item -> stringField(item, "key"))
                .toList();
    }

    private Map<String, String> readProjection(JsonObject source) throws IOException, InterruptedException {
        if (source.has("configMap")) {
            JsonObject configMap = objectAt(source, "configMap");
            Map<String, String> data = fetchResourceData("configmaps", stringField(configMap, "name"));
            return configMap.has("items")
                    ? objectList(configMap, "items").stream()
                            .filter(item -> data.containsKey(stringField(item, "key")))
                            .collect(Collectors.toMap(
                                    item -> stringField(item, "path"), item -> data.get(stringField(item, "key"))))
                    : data;
        }
        if (source.has("downwardAPI")) {
            return objectList(objectAt(source, "downwardAPI"), "items").stream()
                    .collect(Collectors.toMap(item -> stringField(item, "path"), this::readField));
        }
        String account = stringField(objectAt(pod, "spec"), "serviceAccountName");
        JsonObject request = ApiServer.send(
                "POST", "namespaces/" + namespace() + "/serviceaccounts/" + account + "/token", "{spec: {}}");
        // After an uninstall, the account is gone before its pods.
        return request.get("status").isJsonObject()
                ? Map.of(
                        stringField(objectAt(source, "serviceAccountToken"), "path"),
                        stringField(objectAt(request, "status"), "token"))
                : Map.of();
    }

    private String readField(JsonObject source) {
        return stringField(
                objectAt(pod, "metadata"),
                stringField(objectAt(source, "fieldRef"), "fieldPath").replace("metadata.", ""));
    }

    private Map<String, String> fetchResourceData(String kind, String name) throws IOException, InterruptedException {
        JsonObject object = fetchResource(kind, name);
        return object.has("data")
                ? objectAt(object, "data").entrySet().stream()
                        .collect(Collectors.toMap(
                                Map.Entry::getKey, each -> each.getValue().getAsString()))
                : Map.of();
    }

    private JsonObject fetchResource(String kind, String name) throws IOException, InterruptedException {
        return ApiServer.get("namespaces/" + namespace() + "/" + kind + "/" + name);
    }
}
