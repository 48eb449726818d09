package dev.quorumgate.clustertests.harness.kubernetes;

import static dev.quorumgate.clustertests.harness.kubernetes.ApiServer.text;
import static dev.quorumgate.clustertests.harness.kubernetes.ApiServer.texts;
import static dev.quorumgate.clustertests.harness.shipped.Manifest.at;
import static dev.quorumgate.clustertests.harness.shipped.Manifest.list;
import static dev.quorumgate.clustertests.harness.shipped.Manifest.name;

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

    String namespace() {
        return text(at(pod, "metadata"), "namespace");
    }

    String machine() {
        return text(at(pod, "spec"), "nodeName").substring(1);
    }

    Path image() {
        return Path.of("registry", text(container(), "image").replaceAll("[/:]", "_"))
                .toAbsolutePath();
    }

    /**
     * Returns true for an HAProxy container, which runs the host's HAProxy with the image's command and stop signal.
     */
    boolean isHaProxy() {
        return text(container(), "image").matches("(docker\\.io/library/)?haproxy:.*");
    }

    /** Writes the settings file. Rereads the ConfigMaps, as Kubernetes does at each container startup. */
    void write() throws IOException, InterruptedException {
        JsonObject security = at(pod, "spec", "securityContext");
        Map<String, List<String>> settings =
                new TreeMap<>(Map.of("environment", environment(), "mounts", mounts(), "command", command()));
        Map.of(
                        "name",
                        name(pod),
                        "namespace",
                        namespace(),
                        "subdomain",
                        text(at(pod, "spec"), "subdomain"),
                        "machine",
                        machine(),
                        "number",
                        Integer.toString(number),
                        "image",
                        image().toString(),
                        "user",
                        text(security, "runAsUser"),
                        "group",
                        text(security, "runAsGroup"),
                        "fs_group",
                        text(security, "fsGroup"))
                .forEach((key, value) -> settings.put(key, List.of(value)));
        List<String> lines = new ArrayList<>();
        settings.forEach((key, values) -> lines.add(values.stream()
                .map(value -> "'" + value.replace("'", "'\\''") + "'")
                .collect(Collectors.joining(" ", key + "=(", ")"))));
        Files.write(Files.createDirectories(directory()).resolve("settings"), lines);
    }

    private List<String> command() {
        List<String> command = new ArrayList<>(texts(container(), "command"));
        if (command.isEmpty()) {
            command.addAll(
                    isHaProxy()
                            ? List.of("haproxy", "-W", "-db", "-f", "/usr/local/etc/haproxy/haproxy.cfg")
                            : List.of("entrypoint"));
        }
        command.addAll(texts(container(), "args"));
        return command;
    }

    private List<String> environment() throws IOException, InterruptedException {
        Map<String, String> all = new TreeMap<>(Map.of("PATH", "/usr/local/bin:/usr/sbin:/usr/bin"));
        for (JsonObject source : list(container(), "envFrom")) {
            all.putAll(data("configmaps", text(at(source, "configMapRef"), "name")));
        }
        for (JsonObject each : list(container(), "env")) {
            all.put(
                    text(each, "name"),
                    each.has("valueFrom")
                            ? text(
                                    at(pod, "metadata"),
                                    text(at(each, "valueFrom", "fieldRef"), "fieldPath")
                                            .replace("metadata.", ""))
                            : VARIABLE.matcher(text(each, "value"))
                                    .replaceAll(found -> all.getOrDefault(found.group(1), "")));
        }
        return all.entrySet().stream()
                .map(each -> each.getKey() + "=" + each.getValue())
                .toList();
    }

    private List<String> mounts() throws IOException, InterruptedException {
        List<String> mounts = new ArrayList<>();
        for (JsonObject volume : list(at(pod, "spec"), "volumes")) {
            Path source = volume.has("persistentVolumeClaim")
                    ? Kubelet.directoryOf(
                            get("persistentvolumeclaims", text(at(volume, "persistentVolumeClaim"), "claimName")))
                    : fill(volume);
            Shell.require(List.of(
                    "install",
                    "-d",
                    "-m",
                    "2775",
                    "-g",
                    text(at(pod, "spec", "securityContext"), "fsGroup"),
                    source.toString()));
            list(container(), "volumeMounts").stream()
                    .filter(mount -> mount.get("name").equals(volume.get("name")))
                    .forEach(mount -> mounts.add(source + ":" + text(mount, "mountPath")));
        }
        return mounts;
    }

    void renewSecrets() throws IOException, InterruptedException {
        for (JsonObject volume : list(at(pod, "spec"), "volumes")) {
            if (volume.has("secret")) {
                fill(volume);
            }
        }
    }

    private Path fill(JsonObject volume) throws IOException, InterruptedException {
        Path target = Files.createDirectories(directory().resolve(number + "-" + text(volume, "name")));
        Map<String, String> files = new TreeMap<>(Comparator.reverseOrder()); // a key before its certificate
        if (volume.has("configMap")) {
            files.putAll(data("configmaps", text(at(volume, "configMap"), "name")));
        } else if (volume.has("secret")) {
            data("secrets", text(at(volume, "secret"), "secretName"))
                    .forEach((file, text) ->
                            files.put(file, new String(Base64.getDecoder().decode(text), StandardCharsets.UTF_8)));
        }
        for (Map.Entry<String, String> each : files.entrySet()) {
            Path file = target.resolve(each.getKey());
            if (Files.notExists(file) || !Files.readString(file).equals(each.getValue())) {
                Files.move(
                        Files.writeString(target.resolve(".next"), each.getValue()),
                        file,
                        StandardCopyOption.ATOMIC_MOVE);
            }
        }
        return target;
    }

    private Map<String, String> data(String kind, String name) throws IOException, InterruptedException {
        JsonObject object = get(kind, name);
        return object.has("data")
                ? at(object, "data").entrySet().stream()
                        .collect(Collectors.toMap(
                                Map.Entry::getKey, each -> each.getValue().getAsString()))
                : Map.of();
    }

    private JsonObject get(String kind, String name) throws IOException, InterruptedException {
        return ApiServer.get("namespaces/" + namespace() + "/" + kind + "/" + name);
    }
}
