package dev.quorumgate.clustertests.deployment;

import static dev.quorumgate.clustertests.harness.shipped.Machines.BALANCER;
import static dev.quorumgate.clustertests.harness.shipped.Machines.OPERATOR;

import dev.quorumgate.clustertests.harness.shipped.DebianPackage;
import dev.quorumgate.clustertests.harness.shipped.Machines;
import dev.quorumgate.clustertests.harness.shipped.Procedure;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** The cluster that the manual starts and that its other pages assume, with a method for each step of "Start a cluster". */
final class ManualCluster {
    static final List<String> HOSTS = List.of("host1", "host2", "host3");
    static final String CLUSTERING = "docs/clustering.md";
    static final String START = "Start a cluster";

    private final Machines machines;

    /** The commands of step 2: installation, certificates, users, flags and start. */
    private final List<String> onMember;

    private final List<String> checkAndRules;
    private final List<String> onBalancer;
    private final List<String> onClient;

    /** Takes the first step, with this package. */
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

    /** Takes the steps up to a healthy cluster. */
    static ManualCluster start(Machines machines) throws IOException, InterruptedException {
        ManualCluster cluster = new ManualCluster(machines, DebianPackage.ofThisBuild());
        for (String host : HOSTS) {
            cluster.setUp(host);
        }
        cluster.check();
        return cluster;
    }

    /** Takes step 2. {@code beforeStart} come before its last command. */
    void setUp(String host, String... beforeStart) throws IOException, InterruptedException {
        runAll(host, onMember.subList(0, 4));
        runAll(host, List.of(beforeStart));
        machines.require(host, onMember.get(4));
    }

    /** Takes step 2 without the flags and the start. */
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

    /** Takes the last step, and returns the scrape. */
    String pushAndScrape() throws IOException, InterruptedException {
        return runAll(OPERATOR, onClient);
    }

    /** Restarts a member as the manual does. */
    void restart(String host) throws IOException, InterruptedException {
        Procedure restart = new Procedure(machines, "docs/operating/upgrades.md", "Rolling restart");
        runAll(
                host,
                restart.take(4).stream()
                        .map(line -> line.replace("host1", host))
                        .toList());
        restart.end();
    }

    /** Ends a node with SIGKILL, and keeps systemd from starting it again. */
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
