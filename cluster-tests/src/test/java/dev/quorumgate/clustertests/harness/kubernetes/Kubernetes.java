package dev.quorumgate.clustertests.harness.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorumgate.clustertests.harness.Build;
import dev.quorumgate.clustertests.harness.JavaCommand;
import dev.quorumgate.clustertests.harness.NodeProcess;
import dev.quorumgate.clustertests.harness.OlderBuild;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.programs.ClientTools;
import dev.quorumgate.clustertests.harness.shipped.Guide;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A Kubernetes test cluster with the machines m1, m2 and so on. The logs of its components and pods are in the test's
 * data directory.
 */
public final class Kubernetes {
    private final TestRun run;
    private final Path directory;
    private final int machineCount;
    private final List<String> commandPrefix;

    private Kubernetes(TestRun run, Path directory, int machineCount, List<String> commandPrefix) {
        this.run = run;
        this.directory = directory;
        this.machineCount = machineCount;
        this.commandPrefix = commandPrefix;
    }

    /** Starts the cluster, or skips the test if a prerequisite is missing. */
    public static Kubernetes start(TestRun run, int machineCount) throws IOException, InterruptedException {
        assumeTrue(
                Shell.isOnPath("nft")
                        && Shell.isOnPath("haproxy")
                        && Shell.run(List.of("unshare", "--net", "true")).succeeded(),
                "skipped: Kubernetes needs root, nftables and HAProxy");
        Path directory = run.directory("kubernetes");
        Files.createDirectory(directory.resolve("registry"));
        Path programs = ClientTools.fetchLibrary("kubernetes");
        List<String> environment = List.of(
                "env",
                "-i",
                "--chdir=" + Build.root(),
                "PATH=" + Build.root().resolve("cluster-tests/src/test/kubernetes") + ":" + programs + ":"
                        + ClientTools.fetchLibrary("helm") + ":/usr/sbin:/usr/bin",
                "HOME=" + directory,
                "LAB=" + directory,
                "KUBECONFIG=" + directory.resolve("kubeconfig"),
                "KUBERNETES=" + programs,
                "ETCD=" + ClientTools.fetchProgram("etcd"),
                "JAVA_HOME=" + System.getProperty("java.home"));
        List<String> command = new ArrayList<>(environment);
        command.addAll(List.of(
                "unshare",
                "--net",
                "--mount-proc",
                "--pid",
                "--kill-child",
                "cluster",
                Integer.toString(machineCount)));
        command.addAll(JavaCommand.of(run.tempDirectory("kubelet"), List.of(), System.getProperty("java.class.path")));
        command.add(Kubelet.class.getName());
        NodeProcess process = run.newProcess("kubernetes", command);
        process.start();
        await().atMost(Duration.ofMinutes(3))
                .failFast(() -> !process.isRunning())
                .until(() -> process.log().contains(Kubelet.READY));
        long initPid = ProcessHandle.of(process.pid())
                .orElseThrow()
                .children()
                .findFirst()
                .orElseThrow()
                .pid();
        List<String> commandPrefix =
                new ArrayList<>(List.of("nsenter", "--target=" + initPid, "--net", "--mount", "--pid"));
        commandPrefix.addAll(environment);
        return new Kubernetes(run, directory, machineCount, commandPrefix);
    }

    int machineCount() {
        return machineCount;
    }

    /** Runs a bash command in the checkout as a cluster operator, without checking the exit code. */
    public Shell.Result runUnchecked(String line) throws IOException, InterruptedException {
        return Shell.run(Stream.concat(commandPrefix.stream(), Stream.of("bash", "-e", "-o", "pipefail", "-c", line))
                .toList());
    }

    /** Runs a bash command that must succeed, and returns its output. */
    public String run(String line) throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        Shell.Result result = runUnchecked(line);
        run.logNote(TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos) + " s: " + line.strip());
        assertThat(result.exitCode()).as("%s%n%s", line, result.output()).isZero();
        return result.output().strip();
    }

    /** Returns the commands of a section of the Kubernetes pages. */
    public static List<String> guideCommands(String section) {
        return Guide.read(
                        Build.root().resolve("docs/kubernetes.md"),
                        Build.root().resolve("docs/reference/kubernetes.md"))
                .commands(section);
    }

    /** Runs all commands in a section of the Kubernetes pages, and logs their output, which the guide quotes. */
    public void runGuideSection(String section) throws IOException, InterruptedException {
        for (String line : guideCommands(section)) {
            run.logNote(run(line));
        }
    }

    /** Builds and pushes the image of this checkout, as the guide does. */
    public void pushImage() throws IOException, InterruptedException {
        run(String.join(" && ", guideCommands("Install").subList(0, 2)));
    }

    /** Builds and pushes the image of the previous release, with the tag {@code old}. */
    public void pushPreviousImage() throws IOException, InterruptedException {
        String image = "registry.example.org/quorumgate:old";
        runInPreviousRelease("docker build -t " + image + " && docker push " + image);
    }

    /** Installs the chart of the previous release, with its example of a password, and waits for its pods. */
    public void installPreviousRelease(String options) throws IOException, InterruptedException {
        runInPreviousRelease("helm install quorumgate docker/helm/quorumgate"
                + " --set image.registry=registry.example.org,image.tag=old"
                + " --values=docker/helm/quorumgate/examples/password.yaml " + options);
        awaitRollout();
    }

    public void runInPreviousRelease(String line) throws IOException, InterruptedException {
        run("cd " + OlderBuild.previousRelease().checkout() + " && " + line);
    }

    /** Changes values of the Helm release, and returns Helm's output. */
    public String helmUpgrade(String options) throws IOException, InterruptedException {
        return run("helm upgrade quorumgate docker/helm/quorumgate --reuse-values " + options);
    }

    /** Waits until all pods are updated and ready. */
    public void awaitRollout() throws IOException, InterruptedException {
        run("kubectl rollout status statefulset/quorumgate && kubectl rollout status daemonset/quorumgate-balancer");
    }

    /** Returns the output of all pods with this name, including their hooks. */
    public String readPodLog(String pod) throws IOException {
        return Files.readString(directory.resolve("pods").resolve(pod).resolve("log"));
    }
}
