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
final class DocumentedCluster {
    static final List<String> HOSTS = List.of("host1", "host2", "host3");
    static final String CLUSTERING = "docs/clustering.md";
    static final String START = "Start a cluster";

    private final Machines machines;

    /**
     * The commands that set up a member (step 2): install the package, certificates, users and flags, and start the
     * service.
     */
    private final List<String> memberCommands;

    private final List<String> healthAndRulesCommands;
    private final List<String> balancerCommands;
    private final List<String> clientCommands;

    /** Boots the machines, uploads the package, and runs step 1 of "Start a cluster" on the operator's machine. */
    DocumentedCluster(Machines machines, Path debianPackage) throws IOException, InterruptedException {
        this.machines = machines;
        machines.boot(OPERATOR, BALANCER, "host1", "host2", "host3");
        machines.upload(debianPackage, OPERATOR);
        Procedure start = new Procedure(machines, CLUSTERING, START);
        runAll(OPERATOR, start.takeCommands(8));
        this.memberCommands = start.takeCommands(5);
        this.healthAndRulesCommands = start.takeCommands(2);
        this.balancerCommands = start.takeCommands(4);
        this.clientCommands = start.takeCommands(2);
        start.assertAllCommandsRun();
        new Procedure(machines, "docs/operating.md", "Operate a cluster").runRemaining(OPERATOR);
    }

    /** Runs the documented steps up to a healthy three-member cluster, without the load balancer. */
    static DocumentedCluster start(Machines machines) throws IOException, InterruptedException {
        return start(machines, DebianPackage.ofThisBuild());
    }

    static DocumentedCluster start(Machines machines, Path debianPackage) throws IOException, InterruptedException {
        DocumentedCluster cluster = new DocumentedCluster(machines, debianPackage);
        for (String host : HOSTS) {
            cluster.setUpMember(host);
        }
        cluster.checkHealthAndApplyRules();
        return cluster;
    }

    /**
     * Installs, configures and starts a member. The {@code beforeStart} commands run just before the service starts.
     */
    void setUpMember(String host, String... beforeStart) throws IOException, InterruptedException {
        runAll(host, memberCommands.subList(0, 4));
        runAll(host, List.of(beforeStart));
        machines.runChecked(host, memberCommands.get(4));
    }

    /** Installs a member's package, certificates and users, without writing its flags or starting it. */
    void installFiles(String host) throws IOException, InterruptedException {
        runAll(host, memberCommands.subList(0, 3));
    }

    void checkHealthAndApplyRules() throws IOException, InterruptedException {
        runAll("host1", healthAndRulesCommands);
    }

    void setUpBalancer(String host) throws IOException, InterruptedException {
        runAll(host, balancerCommands);
        machines.awaitReady(host);
    }

    /** Runs the documented example push and scrape, and returns their output. */
    String pushAndScrape() throws IOException, InterruptedException {
        return runAll(OPERATOR, clientCommands);
    }

    /** Restarts a member with the commands of the manual's "Rolling restart" section. */
    void restart(String host) throws IOException, InterruptedException {
        Procedure restart = new Procedure(machines, "docs/operating/upgrades.md", "Rolling restart");
        runAll(
                host,
                restart.takeCommands(4).stream()
                        .map(line -> line.replace("host1", host))
                        .toList());
        restart.assertAllCommandsRun();
    }

    /** Kills a node with SIGKILL, and prevents systemd from restarting it. */
    void kill(String host) throws IOException, InterruptedException {
        machines.runChecked(host, "sudo systemctl kill --signal=KILL quorumgate && sudo systemctl stop quorumgate");
    }

    String runAll(String host, List<String> commands) throws IOException, InterruptedException {
        StringBuilder output = new StringBuilder();
        for (String command : commands) {
            output.append(machines.runChecked(host, command));
        }
        return output.toString();
    }
}
