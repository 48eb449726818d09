package dev.quorumgate.clustertests.deployment;

import static dev.quorumgate.clustertests.harness.shipped.Machines.BALANCER;
import static dev.quorumgate.clustertests.harness.shipped.Machines.OPERATOR;

import dev.quorumgate.clustertests.harness.shipped.DebianPackage;
import dev.quorumgate.clustertests.harness.shipped.Machines;
import dev.quorumgate.clustertests.harness.shipped.Procedure;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * The cluster that the manual sets up in "Start a cluster" and assumes on its other pages. Each method runs the
 * documented commands of one step.
 */
final class ManualCluster {
    static final List<String> HOSTS = List.of("host1", "host2", "host3");
    static final String CLUSTERING = "docs/clustering.md";
    static final String START = "Start a cluster";

    private final Machines machines;

    /**
     * The commands that set up a member (step 2): install the package, certificates, users and flags, and start the
     * service.
     */
    private final List<String> onMember;

    private final List<String> checkAndRules;
    private final List<String> onBalancer;
    private final List<String> onClient;

    /** Boots the machines, uploads the package, and runs step 1 of "Start a cluster" on the operator's machine. */
    ManualCluster(Machines machines, Path debianPackage) throws IOException, InterruptedException {
        this.machines = machines;
        machines.boot(OPERATOR, BALANCER, "host1", "host2", "host3");
        machines.upload(debianPackage, OPERATOR);
        Procedure start = new Procedure(machines, CLUSTERING, START);
        runAll(OPERATOR, start.take(8));
        this.onMember = start.take(5);
        this.checkAndRules = start.take(2);
        this.onBalancer = start.take(4);
        this.onClient = start.take(2);
        start.end();
        new Procedure(machines, "docs/operating.md", "Operating Quorumgate").rest(OPERATOR);
    }

    /** Runs the documented steps up to a healthy three-member cluster, without the load balancer. */
    static ManualCluster start(Machines machines) throws IOException, InterruptedException {
        ManualCluster cluster = new ManualCluster(machines, DebianPackage.ofThisBuild());
        for (String host : HOSTS) {
            cluster.setUp(host);
        }
        cluster.check();
        return cluster;
    }

    /**
     * Installs, configures and starts a member. The {@code beforeStart} commands run just before the service starts.
     */
    void setUp(String host, String... beforeStart) throws IOException, InterruptedException {
        runAll(host, onMember.subList(0, 4));
        runAll(host, List.of(beforeStart));
        machines.require(host, onMember.get(4));
    }

    /** Installs a member's package, certificates and users, without writing its flags or starting it. */
    void installFiles(String host) throws IOException, InterruptedException {
        runAll(host, onMember.subList(0, 3));
    }

    void check() throws IOException, InterruptedException {
        runAll("host1", checkAndRules);
    }

    void balance(String host) throws IOException, InterruptedException {
        runAll(host, onBalancer);
        machines.awaitReady(host);
    }

    /** Runs the documented example push and scrape, and returns their output. */
    String pushAndScrape() throws IOException, InterruptedException {
        return runAll(OPERATOR, onClient);
    }

    /** Restarts a member with the commands of the manual's "Rolling restart" section. */
    void restart(String host) throws IOException, InterruptedException {
        Procedure restart = new Procedure(machines, "docs/operating/upgrades.md", "Rolling restart");
        runAll(
                host,
                restart.take(4).stream()
                        .map(line -> line.replace("host1", host))
                        .toList());
        restart.end();
    }

    /** Kills a node with SIGKILL, and prevents systemd from restarting it. */
    void kill(String host) throws IOException, InterruptedException {
        machines.require(host, "sudo systemctl kill --signal=KILL quorumgate && sudo systemctl stop quorumgate");
    }

    String runAll(String host, List<String> commands) throws IOException, InterruptedException {
        StringBuilder output = new StringBuilder();
        for (String command : commands) {
            output.append(machines.require(host, command));
        }
        return output.toString();
    }
}
