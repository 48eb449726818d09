package dev.quorumgate.clustertests.harness.kubernetes;

import static dev.quorumgate.clustertests.harness.kubernetes.ApiServer.stringField;
import static dev.quorumgate.clustertests.harness.kubernetes.ApiServer.stringListField;
import static dev.quorumgate.clustertests.harness.shipped.Manifest.name;
import static dev.quorumgate.clustertests.harness.shipped.Manifest.objectAt;
import static dev.quorumgate.clustertests.harness.shipped.Manifest.objectList;

import com.google.gson.JsonObject;
import dev.quorumgate.clustertests.harness.Shell;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Simulates the lifecycle of a pod. After the init containers, the first container is started, probed for startup and
 * readiness, restarted when it exits, and stopped after its preStop hook.
 */
final class Pod implements Runnable {
    private static final int RESTART_SECONDS = 10;

    private final ContainerSettings settings;
    private final JsonObject pod;
    private final String address;
    private final CountDownLatch deleted = new CountDownLatch(1);

    /** Creates a pod whose IP addresses end in {@code number}. */
    Pod(JsonObject pod, int number) {
        this.pod = pod;
        this.settings = new ContainerSettings(
                pod, number, objectList(objectAt(pod, "spec"), "containers").get(0));
        this.address = "10.244." + settings.machineNumber() + "." + number;
    }

    void delete() {
        deleted.countDown();
    }

    @Override
    public void run() {
        try {
            settings.write();
            startRuntimeCommand("connect", List.of()).waitFor();
            if (initialize()) {
                runUntilDeleted();
            }
            startRuntimeCommand("disconnect", List.of()).waitFor();
            ApiServer.send("DELETE", apiPath(), "{gracePeriodSeconds: 0, preconditions: {uid: '%s'}}".formatted(uid()));
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Retries the mounts and init containers until they succeed. Returns false if the pod is deleted first. */
    private boolean initialize() throws IOException, InterruptedException {
        while (!settings.canMountVolumes() || !runInitContainers()) {
            reportStatus("Pending", "{waiting: {reason: PodInitializing}}", false);
            if (deleted.await(RESTART_SECONDS, TimeUnit.SECONDS)) {
                return false;
            }
        }
        return true;
    }

    private void runUntilDeleted() throws IOException, InterruptedException {
        if (settings.isHaProxy() || Files.exists(settings.imagePath())) {
            do {
                runContainer();
            } while (!deleted.await(RESTART_SECONDS, TimeUnit.SECONDS));
        } else {
            reportStatus("Pending", "{waiting: {reason: ImagePullBackOff}}", false);
            deleted.await();
        }
    }

    /** Runs each init container once, using the host's programs. Returns true if all succeeded. */
    private boolean runInitContainers() throws IOException, InterruptedException {
        for (JsonObject container : objectList(objectAt(pod, "spec"), "initContainers")) {
            ContainerSettings init = new ContainerSettings(pod, settings.number(), container);
            init.write();
            if (startRuntimeCommand(init, "run", List.of()).waitFor() != 0) {
                return false;
            }
        }
        return true;
    }

    private void runContainer() throws IOException, InterruptedException {
        settings.write();
        Process process = startRuntimeCommand("run", List.of());
        reportStatus("Running", "{running: {}}", false);
        JsonObject probe = objectAt(settings.container(), "readinessProbe");
        int threshold = probe.get("failureThreshold").getAsInt();
        int failures = threshold;
        boolean isStopping = false;
        boolean hasStarted = !settings.container().has("startupProbe");
        while (!process.waitFor(probe.get("periodSeconds").getAsInt(), TimeUnit.SECONDS)) {
            if (deleted.getCount() == 0 && !isStopping) {
                isStopping = true;
                new Thread(() -> stop(process)).start();
            }
            boolean wasReady = failures < threshold;
            hasStarted = hasStarted || passesProbe(objectAt(settings.container(), "startupProbe"));
            failures = hasStarted && passesProbe(probe) ? 0 : failures + 1;
            if (wasReady != (failures < threshold)) {
                reportStatus("Running", "{running: {}}", !wasReady);
            }
            settings.refreshVolumes();
        }
        reportStatus("Running", "{terminated: {exitCode: " + process.exitValue() + "}}", false);
    }

    private void stop(Process process) {
        long grace = objectAt(pod, "spec").get("terminationGracePeriodSeconds").getAsLong();
        try {
            startRuntimeCommand(
                            "exec",
                            stringListField(objectAt(settings.container(), "lifecycle", "preStop", "exec"), "command"))
                    .waitFor(grace, TimeUnit.SECONDS);
            for (String signal : List.of(settings.isHaProxy() ? "USR1" : "TERM", "KILL")) {
                if (process.isAlive()) {
                    startRuntimeCommand("stop", List.of(signal)).waitFor();
                    process.waitFor(grace, TimeUnit.SECONDS);
                }
            }
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private boolean passesProbe(JsonObject probe) throws IOException, InterruptedException {
        JsonObject check = objectAt(probe, probe.has("httpGet") ? "httpGet" : "tcpSocket");
        int port = objectList(settings.container(), "ports").stream()
                .filter(each -> each.get("name").equals(check.get("port")))
                .findFirst()
                .orElseThrow()
                .get("containerPort")
                .getAsInt();
        if (stringField(check, "scheme").equals("HTTPS")) {
            String url = "https://" + address + ":" + port + stringField(check, "path");
            // A kubelet does not verify the certificate.
            return Shell.run(List.of("curl", "-fsk", "-m", stringField(probe, "timeoutSeconds"), url))
                    .succeeded();
        }
        int millis = 1000 * probe.get("timeoutSeconds").getAsInt();
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(InetAddress.getAllByName(address)[0], port), millis);
            socket.setSoTimeout(millis);
            if (!check.has("path")) {
                return true;
            }
            socket.getOutputStream()
                    .write(("GET " + stringField(check, "path") + " HTTP/1.0\r\n\r\n")
                            .getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII)
                    .startsWith("HTTP/1.1 2");
        } catch (IOException e) {
            return false;
        }
    }

    private void reportStatus(String phase, String state, boolean isReady) throws IOException, InterruptedException {
        Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
        System.out.println(now + " " + name(pod) + " " + address + " " + state + (isReady ? " ready" : ""));
        ApiServer.send("PATCH", apiPath() + "/status", """
    {metadata: {uid: '%s'}, status: {phase: %s, podIP: '%s', podIPs: [{ip: '%s'}, {ip: 'fd00:244:%s::%d'}],
     conditions: [{type: Ready, status: '%s', lastTransitionTime: '%s'}],
     containerStatuses: [{name: '%s', ready: %b, state: %s}]}}
    """.formatted(
                        uid(),
                        phase,
                        address,
                        address,
                        settings.machineNumber(),
                        settings.number(),
                        isReady ? "True" : "False",
                        now,
                        stringField(settings.container(), "name"),
                        isReady,
                        state));
    }

    private Process startRuntimeCommand(String subcommand, List<String> arguments) throws IOException {
        return startRuntimeCommand(settings, subcommand, arguments);
    }

    private Process startRuntimeCommand(ContainerSettings container, String subcommand, List<String> arguments)
            throws IOException {
        List<String> command = new ArrayList<>(
                List.of("container", subcommand, container.runtimeDirectory().toString()));
        command.addAll(arguments);
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        settings.directory().resolve("log").toFile()))
                .start();
    }

    private String apiPath() {
        return "namespaces/" + settings.namespace() + "/pods/" + name(pod);
    }

    private String uid() {
        return stringField(objectAt(pod, "metadata"), "uid");
    }
}
