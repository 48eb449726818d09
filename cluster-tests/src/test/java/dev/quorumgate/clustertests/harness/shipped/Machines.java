package dev.quorumgate.clustertests.harness.shipped;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Build;
import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.Directories;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.NodeLog;
import dev.quorumgate.clustertests.harness.NodeProcess;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.machine.NamespaceNetwork;
import dev.quorumgate.clustertests.harness.programs.Prerequisites;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Debian machines with a real systemd, on which the commands of the manual run unchanged. Each is a container with its
 * own network namespace and control group; {@code src/test/systemd/machine} describes them. A machine boots when it is
 * first used.
 */
public final class Machines {
    public static final String OPERATOR = "laptop";
    public static final String BALANCER = "balancer1";
    public static final String SECOND_BALANCER = "balancer2";

    /** The host name at which clients reach the load balancers. */
    public static final String GATEWAY = "gateway";

    private static final List<String> HOSTS = List.of("host1", "host2", "host3", "host4", "host5");
    private static final String SCRIPT =
            Build.root().resolve("cluster-tests/src/test/systemd/machine").toString();
    private static final Duration IMAGE_BUILD_TIMEOUT = Duration.ofMinutes(15);

    private final TestRun run;
    private final NamespaceNetwork network;
    private final Map<String, NodeProcess> running = new HashMap<>();
    private final Map<String, NodeLog> journals = new HashMap<>();
    private String gatewayAddress = "";
    private int processCount;

    private Machines(TestRun run, NamespaceNetwork network) {
        this.run = run;
        this.network = network;
    }

    /** Creates machines that exist until the test ends. Skips the test if the host cannot run them. */
    public static Machines create(TestRun run) throws IOException, InterruptedException {
        Machines machines = new Machines(run, NamespaceNetwork.create(run));
        Shell.Result image = Shell.run(List.of(SCRIPT, "image"), IMAGE_BUILD_TIMEOUT);
        Prerequisites.require(image.succeeded(), "there is no Debian with systemd: " + image.output());
        for (String name : hostNames()) {
            machines.network.addNode(name);
        }
        machines.gatewayAddress = machines.address(BALANCER);
        return machines;
    }

    private static List<String> hostNames() {
        return Stream.concat(Stream.of(OPERATOR, BALANCER, SECOND_BALANCER), HOSTS.stream())
                .toList();
    }

    /**
     * Runs a shell command as the user alice, and waits for it to exit. An {@code export} applies to later commands on
     * the same machine.
     */
    public Shell.Result run(String host, String line) throws IOException, InterruptedException {
        boot(host);
        if (line.startsWith("export ")) {
            return Shell.run(buildCommandAs("alice", host, "cat >> .exports"), Map.of(), line + "\n");
        }
        return Shell.run(buildShellCommand(host, line));
    }

    /**
     * Runs a shell command, asserts that it succeeds, and returns its output. Logs the command and the output to the
     * {@code transcript} file in the log directory.
     */
    public String runChecked(String host, String line) throws IOException, InterruptedException {
        Shell.Result result = run(host, line);
        run.log("transcript", host + "$ " + line + "\n" + result.output());
        assertThat(result.exitCode())
                .as("on %s: %s\n%s", host, line, result.output())
                .isZero();
        return result.output();
    }

    /** Starts a long-running shell command, without waiting for it to exit. */
    public NodeProcess start(String host, String line) throws IOException {
        return startProcess(host + "-terminal", buildShellCommand(host, "exec " + line));
    }

    /** Copies a file to the home directory of the user alice. */
    public void upload(Path file, String host) throws IOException, InterruptedException {
        boot(host);
        List<String> command = new ArrayList<>(List.of("sh", "-c", "exec \"$@\" < \"$0\"", file.toString()));
        command.addAll(buildCommandAs("alice", host, "cat > " + file.getFileName()));
        Shell.runChecked(command);
    }

    /**
     * Boots the machines that are not running yet. Tests need this only for machines that are first accessed over the
     * network.
     */
    public void boot(String... hosts) throws IOException, InterruptedException {
        List<String> stoppedHosts =
                Stream.of(hosts).filter(host -> !running.containsKey(host)).toList();
        for (String host : stoppedHosts) {
            NodeProcess machine =
                    startProcess(host + "-console", List.of(SCRIPT, "boot", directory(host), network.namespace(host)));
            running.put(host, machine);
            run.addCleanup(machine::stop); // unlike a kill, removes the cgroup
        }
        for (String host : stoppedHosts) {
            Await.until(
                    host + " has booted",
                    () -> Shell.run(buildCommandAs("root", host, "systemctl is-system-running --wait"))
                            .succeeded());
            writeHostsFile(host);
            Shell.runChecked(
                    buildCommandAs("alice", host, "echo export QUORUMGATE_TIMEOUT=" + Cli.TIMEOUT + " > .exports"));
            captureLog(host);
        }
    }

    private void captureLog(String host) throws IOException {
        String follow = "exec journalctl -f -n 0 -o cat -u quorumgate -u keepalived";
        journals.put(
                host, startProcess(host, buildCommandAs("root", host, follow)).log());
    }

    /** Powers off a machine and deletes its disk. The next use boots a fresh Debian installation. */
    public void destroy(String host) throws InterruptedException {
        Objects.requireNonNull(running.remove(host)).stop();
        journals.remove(host);
        Directories.delete(Path.of(directory(host)));
    }

    /** Returns the captured journal of each running machine. */
    public List<NodeLog> logs() {
        return List.copyOf(journals.values());
    }

    public String address(String host) {
        return network.address(host).host();
    }

    /** Returns a plain HTTP client for port 9091 of a machine. */
    public Gateway plainHttpClient(String host) {
        return new Gateway(network.address(host).httpUri());
    }

    /**
     * Returns an HTTPS client for port 9091 of a machine or {@link #GATEWAY}, authenticated as the manual's
     * {@code batch} user.
     */
    public Gateway pushClient(String host) {
        return createClient(host, "batch:BATCH_PASSWORD");
    }

    /**
     * Returns an HTTPS client for port 9091 of a machine or {@link #GATEWAY}, authenticated as the manual's
     * {@code prometheus} user.
     */
    public Gateway scrapeClient(String host) {
        return createClient(host, "prometheus:PROMETHEUS_PASSWORD");
    }

    private Gateway createClient(String host, String credentials) {
        String address = host.equals(GATEWAY) ? gatewayAddress : address(host);
        return Gateway.withTlsAndAuth(URI.create("https://" + address + ":9091"), credentials);
    }

    public void awaitReady(String host) {
        Gateway gateway = pushClient(host);
        Await.until(host + " is ready", gateway::isReady);
    }

    /** Points the host name {@link #GATEWAY} at an unassigned IP address, and returns the address. */
    public String moveGatewayToFreeAddress() throws IOException, InterruptedException {
        gatewayAddress = address(BALANCER).replaceFirst("\\d+$", "250");
        for (String host : running.keySet()) {
            writeHostsFile(host);
        }
        return gatewayAddress;
    }

    /** Partitions a machine from the other listed machines, in both directions. */
    public void isolate(String host, List<String> peers) throws IOException, InterruptedException {
        for (String other : peers) {
            if (!other.equals(host)) {
                network.cutLink(host, other);
                network.cutLink(other, host);
            }
        }
    }

    public void heal() throws IOException, InterruptedException {
        network.heal();
    }

    private NodeProcess startProcess(String name, List<String> command) throws IOException {
        NodeProcess process = run.newProcess(name + "-" + processCount++, command);
        process.start();
        return process;
    }

    private String directory(String host) {
        return run.directory("machines").resolve(host).toString();
    }

    private List<String> buildShellCommand(String host, String line) {
        return buildCommandAs("alice", host, ". ./.exports; set -o pipefail\n" + line);
    }

    private List<String> buildCommandAs(String user, String host, String line) {
        return List.of(SCRIPT, "run", directory(host), user, line);
    }

    /**
     * Writes a machine's {@code /etc/hosts}. As on Debian, the local host name resolves to a loopback address. Each
     * host also has an alias, such as {@code new1} for "host1".
     */
    private void writeHostsFile(String host) throws IOException, InterruptedException {
        StringBuilder file = new StringBuilder("127.0.0.1 localhost\n" + gatewayAddress + " " + GATEWAY + "\n");
        for (String other : hostNames()) {
            file.append((other.equals(host) ? "127.0.1.1" : address(other)) + " " + other + "\n");
        }
        HOSTS.forEach(other -> file.append(address(other) + " " + other.replace("host", "new") + "\n"));
        Shell.runChecked(buildCommandAs("root", host, "echo '" + file + "' > /etc/hosts"));
    }
}
