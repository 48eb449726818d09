package dev.quorumgate.clustertests.harness.shipped;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorumgate.clustertests.harness.Build;
import dev.quorumgate.clustertests.harness.ClassArchive;
import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.Folders;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.JavaCommand;
import dev.quorumgate.clustertests.harness.NodeLog;
import dev.quorumgate.clustertests.harness.NodeProcess;
import dev.quorumgate.clustertests.harness.QuorumgateProgram;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.Waiting;
import dev.quorumgate.clustertests.harness.machine.NamespaceNetwork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Machines on which commands from documents run unchanged, on their real ports: host1, host2 and so on, {@link #OPERATOR} and
 * {@link #BALANCER}. Each has a network namespace, a host name, a hosts file like Debian's, and a home folder. The home folder also contains
 * the machine's {@code /var} and {@code /spare}; all machines share {@code /backups}.
 */
public final class Machines {
    public static final String OPERATOR = "laptop";
    public static final String BALANCER = "balancer";

    private static final Pattern OWN_FOLDER = Pattern.compile("(?<=[ =])/(var|spare|backups)/");

    /** Copies to the home folder of another machine, where the hosts new1 and host1 are the same. */
    private static final String SCP = """
            #!/bin/bash
            target=${*: -1}
            machine=${target%%:*}
            exec cp "${@:1:$#-1}" "../${machine/new/host}/${target#*:}"
            """;

    private final TestRun run;
    private final NamespaceNetwork network;
    private final List<String> names = new ArrayList<>(List.of(OPERATOR, BALANCER));
    private final List<NodeProcess> processes = new ArrayList<>();

    private Machines(TestRun run, NamespaceNetwork network) {
        this.run = run;
        this.network = network;
    }

    /** Makes them, with this number of hosts, until the test ends. Skips the test where that cannot be done. */
    public static Machines create(TestRun run, int hosts) throws IOException, InterruptedException {
        for (String program : List.of("curl", "unshare")) {
            assumeTrue(Shell.has(program), "skipped: the program '" + program + "' is missing");
        }
        Machines machines = new Machines(run, NamespaceNetwork.create(run));
        IntStream.rangeClosed(1, hosts).forEach(number -> machines.names.add("host" + number));
        for (String name : machines.names) {
            machines.network.join(name);
            Folders.create(machines.storage(name).resolve("..").normalize());
            Folders.create(machines.home(name).resolve("spare"));
            Files.writeString(machines.profile(name), "export QUORUMGATE_TIMEOUT=" + Cli.TIMEOUT + "\n");
        }
        machines.writeHostsFiles();
        machines.install();
        return machines;
    }

    /** {@code quorumgate} is the packaged node and CLI, with the options that make their starts short. */
    private void install() throws IOException {
        List<String> command =
                new ArrayList<>(JavaCommand.of(run.folder("java.tmp"), ClassArchive.options(), Build.nodeClassPath()));
        command.add(QuorumgateProgram.MAIN_CLASS);
        install("quorumgate", "#!/bin/sh\nexec '" + String.join("' '", command) + "' \"$@\"\n");
        install("scp", SCP);
        Files.copy(
                Build.root().resolve("docker/haproxy.cfg"),
                run.folder(BALANCER + "/docker").resolve("haproxy.cfg"));
    }

    private void install(String name, String script) throws IOException {
        Path program = Files.writeString(run.folder("bin").resolve(name), script);
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    /** Runs a line of shell on a machine to its end. An {@code export} holds for the later lines on that machine. */
    public Shell.Result run(String host, String line) throws IOException, InterruptedException {
        if (line.startsWith("export ")) {
            Files.writeString(profile(host), line + "\n", StandardOpenOption.APPEND);
        }
        return Shell.run(command(host, "set -o pipefail; " + line), Map.of(), "");
    }

    /** Runs a line that must succeed, and returns its output. */
    public String require(String host, String line) throws IOException, InterruptedException {
        Shell.Result result = run(host, line);
        assertThat(result.exitCode())
                .as("on %s: %s\n%s", host, line, result.output())
                .isZero();
        return result.output();
    }

    /** Starts a line that keeps running, such as {@code quorumgate serve}. */
    public NodeProcess start(String host, String line) throws IOException {
        NodeProcess process = run.process(host + "-" + processes.size(), command(host, "exec " + line));
        processes.add(process);
        process.start();
        return process;
    }

    /** The logs of all lines that were started. */
    public List<NodeLog> logs() {
        return processes.stream().map(NodeProcess::log).toList();
    }

    /** Waits until port 9091 of a machine is ready. */
    public void awaitReady(String host) {
        Waiting.until(host + " is ready", gateway(host)::isReady);
    }

    public Gateway gateway(String host) {
        return new Gateway(network.address(host).httpUri());
    }

    /** What {@code /var/lib/quorumgate} is on a machine. */
    public Path storage(String host) {
        return home(host).resolve("var/lib/quorumgate");
    }

    public Path home(String host) {
        return run.folder(host);
    }

    /** From now on nothing comes from the other machines to this one, or from it to them. */
    public void isolate(String host) throws IOException, InterruptedException {
        network.isolate(host);
    }

    /** Gives a machine another address, under which the others find its name from now on. Nothing runs there meanwhile. */
    public void move(String host) throws IOException, InterruptedException {
        network.move(host);
        writeHostsFiles();
    }

    public void heal() throws IOException, InterruptedException {
        network.heal();
    }

    private Path profile(String host) {
        return home(host).resolve(".profile");
    }

    private List<String> command(String host, String line) {
        String withOwnFolders = OWN_FOLDER
                .matcher(line)
                .replaceAll(folder -> Matcher.quoteReplacement(
                        folder.group(1).equals("backups") ? run.folder("backups") + "/" : home(host) + folder.group()));
        List<String> command = new ArrayList<>(network.commandPrefix(host));
        command.addAll(List.of(
                "unshare",
                "--uts",
                "env",
                "-C",
                home(host).toString(),
                "PATH=" + run.folder("bin") + ":" + System.getenv("PATH"),
                "bash",
                "-c",
                "hostname " + host + " || exit; . ./.profile; " + withOwnFolders));
        return command;
    }

    /** As on Debian, a machine's own name is a loopback address. Each host also has a second name, such as new1. */
    private void writeHostsFiles() throws IOException {
        for (String host : names) {
            StringBuilder file = new StringBuilder("127.0.0.1 localhost\n127.0.1.1 " + host + "\n");
            for (String other : names) {
                String address = network.address(other).host();
                if (!other.equals(host)) {
                    file.append(address + " " + other + "\n");
                }
                if (other.startsWith("host")) {
                    file.append(address + " " + other.replace("host", "new") + "\n");
                }
            }
            network.setHostsFile(host, file.toString());
        }
    }
}
