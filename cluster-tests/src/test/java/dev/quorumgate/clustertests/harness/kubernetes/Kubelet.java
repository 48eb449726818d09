package dev.quorumgate.clustertests.harness.kubernetes;

import static dev.quorumgate.clustertests.harness.kubernetes.ApiServer.stringField;
import static dev.quorumgate.clustertests.harness.shipped.Manifest.name;
import static dev.quorumgate.clustertests.harness.shipped.Manifest.objectAt;
import static dev.quorumgate.clustertests.harness.shipped.Manifest.objectList;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Simulates the kubelets of all machines, and a volume provisioner. Runs in the test cluster's directory and network
 * namespace.
 */
public final class Kubelet {
    static final String READY = "the kubelets are running";

    private final Map<String, Pod> pods = new HashMap<>();

    private Kubelet() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        Kubelet kubelet = new Kubelet();
        System.out.println(READY);
        while (true) {
            provisionVolumes();
            kubelet.reconcilePods();
            TimeUnit.MILLISECONDS.sleep(500);
        }
    }

    static Path volumeDirectory(JsonObject claim) {
        return Path.of("volumes", stringField(objectAt(claim, "metadata"), "uid"))
                .toAbsolutePath();
    }

    private static void provisionVolumes() throws IOException, InterruptedException {
        for (JsonObject claim : objectList(ApiServer.get("persistentvolumeclaims"), "items")) {
            Path directory = volumeDirectory(claim);
            if (Files.notExists(directory)) {
                Files.createDirectories(directory.resolve("lost+found"));
                ApiServer.send("POST", "persistentvolumes", """
    {metadata: {name: '%1$s'}, spec: {storageClassName: folders, capacity: %2$s, accessModes: %3$s, hostPath: {path: '%4$s'},
     claimRef: {namespace: '%5$s', name: '%6$s', uid: '%1$s'}}}
    """.formatted(
                                directory.getFileName(),
                                objectAt(claim, "spec", "resources", "requests"),
                                objectAt(claim, "spec").get("accessModes"),
                                directory,
                                stringField(objectAt(claim, "metadata"), "namespace"),
                                name(claim)));
            }
        }
    }

    private void reconcilePods() throws IOException, InterruptedException {
        Set<String> desiredUids = new HashSet<>();
        for (JsonObject pod : objectList(ApiServer.get("pods"), "items")) {
            String uid = stringField(objectAt(pod, "metadata"), "uid");
            if (objectAt(pod, "spec").has("nodeName") && !pods.containsKey(uid)) {
                Pod started = new Pod(pod, pods.size() + 2);
                pods.put(uid, started);
                new Thread(started, name(pod)).start();
            }
            if (!objectAt(pod, "metadata").has("deletionTimestamp")) {
                desiredUids.add(uid);
            }
        }
        pods.forEach((uid, pod) -> {
            if (!desiredUids.contains(uid)) {
                pod.delete();
            }
        });
    }
}
