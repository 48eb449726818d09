package dev.quorumgate.clustertests.deployment;

import static dev.quorumgate.clustertests.deployment.DocumentedCluster.HOSTS;
import static dev.quorumgate.clustertests.harness.shipped.Machines.BALANCER;
import static dev.quorumgate.clustertests.harness.shipped.Machines.GATEWAY;
import static dev.quorumgate.clustertests.harness.shipped.Machines.OPERATOR;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Build;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.NodeProcess;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.shipped.Guide;
import dev.quorumgate.clustertests.harness.shipped.Machines;
import dev.quorumgate.clustertests.harness.shipped.Procedure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Goal: the commands in the operator's guide work as documented.
 *
 * <p>Method: read the commands from the guide, and run them on {@link Machines} that host the documented cluster with
 * access rules. For each section, cause the problem that it describes, run its commands on the appropriate machine, and
 * check the result. An unexecuted command or an untested section fails the test. {@link SystemdServiceTest} covers the
 * initial setup and changes under load.
 */
@ClusterTest
@Timeout(value = 20, unit = TimeUnit.MINUTES) // the first test builds the machines and the packages
class GuideTest {
    private static final String OPERATING = "docs/operating.md";
    private static final String BACKUPS = "docs/operating/backups.md";
    private static final String MEMBERS = "docs/reference/members.md";
    private static final String RECOVERY = "docs/operating/recovery.md";
    private static final String UPGRADES = "docs/operating/upgrades.md";

    private static final List<String> IN_SERVICE_TEST = List.of(
            "If a node waits",
            "Two load balancers",
            "Port, heap size and other settings",
            "Without the Debian package",
            "Upgrading",
            "Replace a member",
            "From one node to three",
            "Scheduled backups",
            "Keep the rules in Git",
            "Restore a cluster",
            "Ports below 1024");
    private static final List<String> IN_TRY_DEB = List.of("Thread dumps, heap dumps and profiles");
    private static final List<String> IN_THIS_TEST = List.of(
            "Operate a cluster",
            "Start a cluster",
            "Show the status",
            "Routine checks",
            "One node is down",
            "Rolling restart",
            "Roll back a failed upgrade",
            "Add a member",
            "Take a backup and rehearse a restore",
            "Loss of quorum",
            "Change all addresses",
            "Recover deleted groups");

    @Test
    void everyGuideSectionIsCoveredByTest() throws IOException {
        Path docs = Build.root().resolve("docs");
        try (Stream<Path> tasks = Files.list(docs.resolve("operating"))) {
            Path[] pages = Stream.concat(
                            Stream.of(
                                            "clustering.md",
                                            "operating.md",
                                            "reference/backups.md",
                                            "reference/jvm.md",
                                            "reference/load-balancers.md",
                                            "reference/members.md",
                                            "reference/recovery.md",
                                            "reference/systemd.md")
                                    .map(docs::resolve),
                            tasks)
                    .toArray(Path[]::new);

            assertThat(Guide.read(pages).sections())
                    .containsExactlyInAnyOrderElementsOf(Stream.of(IN_THIS_TEST, IN_SERVICE_TEST, IN_TRY_DEB)
                            .flatMap(List::stream)
                            .toList());
        }
    }

    /** Runs several procedures on one shared cluster, because none of them changes the initial members. */
    @Tag("long")
    @Test
    void backupRestartAndMembershipProceduresSucceed(TestRun run) throws Exception {
        Machines machines = Machines.create(run);
        DocumentedCluster cluster = startCluster(machines);

        runBackupProcedures(machines);
        runNodeDownAndRoutineChecks(machines, cluster);
        runRestartAndFaultProcedures(machines, cluster);
        runAddMemberProcedure(machines, cluster);
    }

    private static void runBackupProcedures(Machines machines) throws Exception {
        Procedure rehearsal = new Procedure(machines, BACKUPS, "Take a backup and rehearse a restore");
        rehearsal.runNext(OPERATOR);
        rehearsal.runNext(OPERATOR);
        rehearsal.runNext(OPERATOR);
        NodeProcess rehearsalNode = machines.start(OPERATOR, rehearsal.takeCommand());
        String listGroups = rehearsal.takeCommand();
        rehearsal.assertAllCommandsRun();
        Await.untilAsserted(
                "the node of the rehearsal serves",
                () -> assertThat(machines.run(OPERATOR, listGroups).output()).contains("job=\"etl\""));
        rehearsalNode.kill();

        push(machines, "host1", "etl", 9);
        push(machines, "host1", "db", 5);
        assertThat(machines.pushClient("host1").delete("/job/etl").status()).isEqualTo(202);
        machines.runChecked(
                OPERATOR,
                "scp monday.qgb host1: && ssh host1 sudo install -D -m 600 -t /var/backups/quorumgate monday.qgb");
        new Procedure(machines, BACKUPS, "Recover deleted groups").runRemaining("host1");
        assertThat(scrape(machines, "host3")).contains(sampleLine("etl", 3), sampleLine("db", 5));
    }

    private static void runNodeDownAndRoutineChecks(Machines machines, DocumentedCluster cluster) throws Exception {
        Procedure nodeDown = new Procedure(machines, RECOVERY, "One node is down");
        cluster.kill("host3");
        assertThat(machines.runChecked(OPERATOR, "! " + nodeDown.takeCommand())).containsPattern("error +host3");
        push(machines, "host1", "etl", 4);
        nodeDown.runRemaining("host3");
        assertThat(scrape(machines, "host3")).contains(sampleLine("etl", 4));
        new Procedure(machines, OPERATING, "Routine checks").runRemaining(OPERATOR);
        assertThat(new Procedure(machines, OPERATING, "Show the status").runRemaining(OPERATOR))
                .contains(HOSTS);
    }

    private static void runRestartAndFaultProcedures(Machines machines, DocumentedCluster cluster) throws Exception {
        cluster.restart("host1");
        assertThat(scrape(machines, "host1")).contains(sampleLine("etl", 4));
        new Procedure(machines, UPGRADES, "Roll back a failed upgrade").runRemaining(OPERATOR);

        machines.isolate("host1", HOSTS);
        machines.awaitReady("host2");
        Procedure partition = new Procedure(machines, runbook("NodeCutOff"), "Diagnosis");
        partition.runNext(OPERATOR);
        assertThat(partition.runNext(OPERATOR)).contains("host1");
        machines.heal();
        partition.assertAllCommandsRun();
        new Procedure(machines, runbook("NodeCutOff"), "Mitigation").runRemaining(OPERATOR);

        new Procedure(machines, runbook("ClockSkew"), "Diagnosis").runRemaining(OPERATOR);
        new Procedure(machines, "docs/reference/sizing.md", "MTU").runRemaining("host2");
        Procedure fullDisk = new Procedure(machines, runbook("NoSpace"), "Diagnosis");
        fullDisk.runNext(OPERATOR);
        fullDisk.runRemaining("host1");
    }

    private static String runbook(String alert) {
        return "docs/runbooks/Quorumgate" + alert + ".md";
    }

    private static void runAddMemberProcedure(Machines machines, DocumentedCluster cluster) throws Exception {
        machines.boot("host4", "host5");
        Procedure addMember = new Procedure(machines, MEMBERS, "Add a member");
        List<String> files = addMember.takeCommands(2);
        cluster.runAll(OPERATOR, files);
        cluster.setUpMember("host4", addMember.takeCommand());
        addMember.runRemaining(OPERATOR);

        // The printed command includes the leader's flags, so the host needs only the files that those flags refer to.
        Matcher printed = Pattern.compile("quorumgate serve (.*)")
                .matcher(machines.runChecked(OPERATOR, "quorumgate member add host5 --dry-run"));
        assertThat(printed.find()).isTrue();
        cluster.runAll(
                OPERATOR,
                files.stream().map(line -> line.replace("host4", "host5")).toList());
        cluster.setUpMember(
                "host5",
                "printf '%s\\n' " + printed.group(1).replace("EMPTY_FOLDER", "/var/lib/quorumgate")
                        + " | sudo tee /etc/quorumgate/flags");
        machines.runChecked(OPERATOR, "quorumgate member add host5 --promote --wait 60s");

        for (String host : List.of("host4", "host5")) {
            assertThat(scrape(machines, host)).contains(sampleLine("etl", 4));
        }
    }

    @Tag("long")
    @Test
    void recoveryProcedureRestoresClusterAfterQuorumLoss(TestRun run) throws Exception {
        Machines machines = Machines.create(run);
        DocumentedCluster cluster = startCluster(machines);
        List<String> lostHosts = HOSTS.subList(1, 3);
        for (String host : lostHosts) {
            cluster.kill(host);
            machines.runChecked(host, "sudo rm -r /var/lib/quorumgate");
        }

        Procedure recovery = new Procedure(machines, RECOVERY, "Loss of quorum");
        assertThat(cluster.runAll("host1", recovery.takeCommands(4)))
                .contains("quorumgate serve ", "--cluster.node-id=host1");
        assertThat(scrape(machines, "host1")).contains(sampleLine("etl", 3));
        cluster.setUpBalancer(BALANCER);
        push(machines, GATEWAY, "etl", 4);

        String addCommand = recovery.takeCommand();
        recovery.assertAllCommandsRun();
        for (String host : lostHosts) {
            machines.runChecked(host, "sudo systemctl start quorumgate");
            machines.runChecked(OPERATOR, addCommand.replace("host2", host));
        }
        assertThat(scrape(machines, "host3")).contains(sampleLine("etl", 4));

        assertThat(machines.runChecked(
                        "host1",
                        "sudo quorumgate backup restore /var/lib/quorumgate.recovered.qgb --storage.path other"
                                + " --node host1 --members host1"))
                .contains("--web.config.file=/etc/quorumgate/web.yml", "--cluster.tls-dir=");
    }

    @Tag("long")
    @Test
    void addressChangeProcedureKeepsData(TestRun run) throws Exception {
        Machines machines = Machines.create(run);
        DocumentedCluster cluster = startCluster(machines);
        for (String host : HOSTS) {
            machines.runChecked(host, "sudo systemctl stop quorumgate");
        }

        Procedure addressChange = new Procedure(machines, "docs/reference/recovery.md", "Change all addresses");
        cluster.runAll("host1", addressChange.takeCommands(2));
        cluster.runAll(OPERATOR, addressChange.takeCommands(2));
        List<String> restore = addressChange.takeCommands(2);
        for (String host : HOSTS.subList(1, 3)) {
            cluster.runAll(
                    host,
                    restore.stream()
                            .map(line -> line.replace("--node host2", "--node " + host))
                            .toList());
        }
        List<String> start = addressChange.takeCommands(3);
        addressChange.assertAllCommandsRun();
        for (String host : HOSTS) {
            cluster.runAll(host, start);
        }

        machines.runChecked(OPERATOR, "quorumgate health --wait 60s --endpoints new1");
        assertThat(scrape(machines, "host3")).contains(sampleLine("etl", 3));
    }

    private static DocumentedCluster startCluster(Machines machines) throws Exception {
        DocumentedCluster cluster = DocumentedCluster.start(machines);

        push(machines, "host1", "etl", 3);
        return cluster;
    }

    private static void push(Machines machines, String host, String job, int value) throws Exception {
        assertThat(machines.pushClient(host)
                        .push("/job/" + job, "value " + value + "\n")
                        .status())
                .isEqualTo(200);
    }

    /** Scrapes a host as the Prometheus user, and asserts that basic auth and the access rules are still enforced. */
    private static String scrape(Machines machines, String host) throws Exception {
        machines.awaitReady(host);
        String curl = "curl -sSf -g --cacert tls/ca.crt 'https://" + host + ":9091/metrics?collect[]=pushed'";
        assertThat(machines.run(OPERATOR, curl).output()).contains("401");
        assertThat(machines.pushClient(host).scrapePushed().status()).isEqualTo(403);
        return machines.runChecked(OPERATOR, curl + " -u prometheus:PROMETHEUS_PASSWORD");
    }

    private static String sampleLine(String job, int value) {
        return "value{instance=\"\",job=\"" + job + "\"} " + value;
    }
}
