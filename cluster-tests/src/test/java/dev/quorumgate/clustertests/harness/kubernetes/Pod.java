package dev.quorumgate.clustertests.harness.kubernetes;

import static dev.quorumgate.clustertests.harness.kubernetes.ApiServer.text;
import static dev.quorumgate.clustertests.harness.kubernetes.ApiServer.texts;
import static dev.quorumgate.clustertests.harness.shipped.Manifest.at;
import static dev.quorumgate.clustertests.harness.shipped.Manifest.list;
import static dev.quorumgate.clustertests.harness.shipped.Manifest.name;

import com.google.gson.JsonObject;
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
 * Simulates the lifecycle of a pod. After the init containers, the first container is started, probed for readiness,
 * restarted when it exits, and stopped after its preStop hook.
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
                pod, number, list(at(pod, "spec"), "containers").get(0));
        this.address = "10.244." + settings.machine() + "." + number;
    }

    void delete() {
        deleted.countDown();
    }

    @Override
    public void run() {
        try {
            settings.write();
            runtime("connect", List.of()).waitFor();
            if (!initialize()) {
                report("Pending", "{waiting: {reason: PodInitializing}}", false);
                deleted.await();
            } else if (settings.isHaProxy() || Files.exists(settings.image())) {
                do {
                    runContainer();
                } while (!deleted.await(RESTART_SECONDS, TimeUnit.SECONDS));
            } else {
                report("Pending", "{waiting: {reason: ImagePullBackOff}}", false);
                deleted.await();
            }
            runtime("disconnect", List.of()).waitFor();
            ApiServer.send("DELETE", path(), "{gracePeriodSeconds: 0, preconditions: {uid: '%s'}}".formatted(uid()));
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Runs each init container once, using the host's programs. Returns true if all succeeded. */
    private boolean initialize() throws IOException, InterruptedException {
        for (JsonObject container : list(at(pod, "spec"), "initContainers")) {
            new ContainerSettings(pod, settings.number(), container).write();
            if (runtime("run", List.of()).waitFor() != 0) {
                return false;
            }
        }
        return true;
    }

    private void runContainer() throws IOException, InterruptedException {
        settings.write();
        Process process = runtime("run", List.of());
        report("Running", "{running: {}}", false);
        JsonObject probe = at(settings.container(), "readinessProbe");
        int threshold = probe.get("failureThreshold").getAsInt();
        int failures = threshold;
        boolean isStopping = false;
        while (!process.waitFor(probe.get("periodSeconds").getAsInt(), TimeUnit.SECONDS)) {
            if (deleted.getCount() == 0 && !isStopping) {
                isStopping = true;
                new Thread(() -> stop(process)).start();
            }
            boolean wasReady = failures < threshold;
            failures = passes(probe) ? 0 : failures + 1;
            if (wasReady != (failures < threshold)) {
                report("Running", "{running: {}}", !wasReady);
            }
            settings.renewSecrets();
        }
        report("Running", "{terminated: {exitCode: " + process.exitValue() + "}}", false);
    }

    private void stop(Process process) {
        long grace = at(pod, "spec").get("terminationGracePeriodSeconds").getAsLong();
        try {
            runtime("exec", texts(at(settings.container(), "lifecycle", "preStop", "exec"), "command"))
                    .waitFor(grace, TimeUnit.SECONDS);
            for (String signal : List.of(settings.isHaProxy() ? "USR1" : "TERM", "KILL")) {
                if (process.isAlive()) {
                    runtime("stop", List.of(signal)).waitFor();
                    process.waitFor(grace, TimeUnit.SECONDS);
                }
            }
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private boolean passes(JsonObject probe) {
        JsonObject check = at(probe, probe.has("httpGet") ? "httpGet" : "tcpSocket");
        int port = list(settings.container(), "ports").stream()
                .filter(each -> each.get("name").equals(check.get("port")))
                .findFirst()
                .orElseThrow()
                .get("containerPort")
                .getAsInt();
        int millis = 1000 * probe.get("timeoutSeconds").getAsInt();
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(InetAddress.getAllByName(address)[0], port), millis);
            socket.setSoTimeout(millis);
            if (!check.has("path")) {
                return true;
            }
            socket.getOutputStream()
                    .write(("GET " + text(check, "path") + " HTTP/1.0\r\n\r\n").getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII)
                    .startsWith("HTTP/1.1 2");
        } catch (IOException e) {
            return false;
        }
    }

    private void report(String phase, String state, boolean isReady) throws IOException, InterruptedException {
        Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
        System.out.println(now + " " + name(pod) + " " + address + " " + state + (isReady ? " ready" : ""));
        ApiServer.send("PATCH", path() + "/status", """
    {metadata: {uid: '%s'}, status: {phase: %s, podIP: '%s', podIPs: [{ip: '%s'}, {ip: 'fd00:244:%s::%d'}],
     conditions: [{type: Ready, status: '%s', lastTransitionTime: '%s'}],
     containerStatuses: [{name: '%s', ready: %b, state: %s}]}}
    """.formatted(
                        uid(),
                        phase,
                        address,
                        address,
                        settings.machine(),
                        settings.number(),
                        isReady ? "True" : "False",
                        now,
                        text(settings.container(), "name"),
                        isReady,
                        state));
    }

    private Process runtime(String verb, List<String> arguments) throws IOException {
        List<String> command =
                new ArrayList<>(List.of("container", verb, settings.directory().toString()));
        command.addAll(arguments);
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        settings.directory().resolve("log").toFile()))
                .start();
    }

    private String path() {
        return "namespaces/" + settings.namespace() + "/pods/" + name(pod);
    }

    private String uid() {
        return text(at(pod, "metadata"), "uid");
    }
}
