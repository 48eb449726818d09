package dev.quorumgate.clustertests.deployment;

import static dev.quorumgate.clustertests.deployment.ManualCluster.HOSTS;
import static dev.quorumgate.clustertests.harness.shipped.Machines.BALANCER;
import static dev.quorumgate.clustertests.harness.shipped.Machines.GATEWAY;
import static dev.quorumgate.clustertests.harness.shipped.Machines.OPERATOR;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Build;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.NodeProcess;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.Waiting;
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
 * check the result. An unexecuted command or an untested section fails the test. {@link ServiceTest} covers the initial
 * setup and changes under load.
 */
@ClusterTest
@Timeout(value = 20, unit = TimeUnit.MINUTES) // the first test builds the machines and the packages
class GuideTest {
    private static final String OPERATING = "docs/operating.md";
    private static final String BACKUPS = "docs/operating/backups.md";
    private static final String FAILURES = "docs/operating/failures.md";
    private static final String MEMBERS = "docs/operating/members.md";
    private static final String RECOVERY = "docs/operating/recovery.md";
    private static final String UPGRADES = "docs/operating/upgrades.md";

    private static final List<String> IN_SERVICE_TEST = List.of(
            "If a node waits",
            "Two load balancers",
            "Change a setting",
            "Without the Debian package",
            "Upgrading",
            "Replace a member",
            "From one node to three",
            "Scheduled backups",
            "Restore a cluster",
            "Ports below 1024");
    private static final List<String> IN_TRY_DEB = List.of("Thread dumps, heap dumps and profiles");
    private static final List<String> HERE = List.of(
            "Operating Quorumgate",
            "Start a cluster",
            "Routine checks",
            "One node is down",
            "Network partition",
            "Rolling restart",
            "Roll back a failed upgrade",
            "Add a member",
            "Take a backup and rehearse a restore",
            "Loss of quorum",
            "Change all addresses",
            "Recover deleted groups",
            "Clock skew",
            "Wrong MTU",
            "Full disk",
            "Compare the data of the members");

    @Test
    void eachSectionIsRunByATest() throws IOException {
        Path docs = Build.root().resolve("docs");
        try (Stream<Path> tasks = Files.list(docs.resolve("operating"))) {
            Path[] pages = Stream.concat(Stream.of(docs.resolve("clustering.md"), docs.resolve("operating.md")), tasks)
                    .toArray(Path[]::new);

            assertThat(Guide.read(pages).sections())
                    .containsExactlyInAnyOrderElementsOf(Stream.of(HERE, IN_SERVICE_TEST, IN_TRY_DEB)
                            .flatMap(List::stream)
                            .toList());
        }
    }

    /** Runs several procedures on one shared cluster, because none of them changes the initial members. */
    @Tag("long")
    @Test
    void dailyWork(TestRun run) throws Exception {
        Machines machines = Machines.create(run);
        ManualCluster cluster = start(machines);

        backups(machines);
        lostNodeAndEachDay(machines, cluster);
        restartsAndAnIsolatedNode(machines, cluster);
        furtherMembers(machines, cluster);
    }

    private static void backups(Machines machines) throws Exception {
        Procedure rehearsal = new Procedure(machines, BACKUPS, "Take a backup and rehearse a restore");
        rehearsal.next(OPERATOR);
        rehearsal.next(OPERATOR);
        rehearsal.next(OPERATOR);
        NodeProcess rehearsed = machines.start(OPERATOR, rehearsal.take());
        rehearsal.end();
        Waiting.untilAsserted(
                "the node of the rehearsal serves",
                () -> assertThat(
                                machines.run(OPERATOR, "curl -sSf -g 'http://127.0.0.1:23511/metrics?collect[]=pushed'")
                                        .output())
                        .contains(series("etl", 3)));
        rehearsed.kill();

        push(machines, "host1", "etl", 9);
        push(machines, "host1", "db", 5);
        assertThat(machines.gateway("host1").delete("/job/etl").status()).isEqualTo(202);
        machines.require(
                OPERATOR,
                "scp monday.qgb host1: && ssh host1 sudo install -D -m 600 -t /var/backups/quorumgate monday.qgb");
        new Procedure(machines, BACKUPS, "Recover deleted groups").rest("host1");
        assertThat(scrape(machines, "host3")).contains(series("etl", 3), series("db", 5));
        new Procedure(machines, OPERATING, "Compare the data of the members").rest(OPERATOR);
    }

    private static void lostNodeAndEachDay(Machines machines, ManualCluster cluster) throws Exception {
        Procedure down = new Procedure(machines, FAILURES, "One node is down");
        cluster.kill("host3");
        assertThat(machines.require(OPERATOR, "! " + down.take())).containsPattern("error +host3");
        push(machines, "host1", "etl", 4);
        down.rest("host3");
        assertThat(scrape(machines, "host3")).contains(series("etl", 4));
        assertThat(new Procedure(machines, OPERATING, "Routine checks").rest(OPERATOR))
                .contains(HOSTS);
    }

    private static void restartsAndAnIsolatedNode(Machines machines, ManualCluster cluster) throws Exception {
        cluster.restart("host1");
        assertThat(scrape(machines, "host1")).contains(series("etl", 4));
        new Procedure(machines, UPGRADES, "Roll back a failed upgrade").rest(OPERATOR);

        machines.isolate("host1", HOSTS);
        machines.awaitReady("host2");
        Procedure cut = new Procedure(machines, FAILURES, "Network partition");
        cut.next(OPERATOR);
        assertThat(cut.next(OPERATOR)).contains("host1");
        machines.heal();
        cut.rest(OPERATOR);

        new Procedure(machines, FAILURES, "Clock skew").rest(OPERATOR);
        new Procedure(machines, FAILURES, "Wrong MTU").rest("host2");
        new Procedure(machines, "docs/operating/disk-and-memory.md", "Full disk").rest(OPERATOR);
    }

    private static void furtherMembers(Machines machines, ManualCluster cluster) throws Exception {
        machines.boot("host4", "host5");
        Procedure added = new Procedure(machines, MEMBERS, "Add a member");
        List<String> files = added.take(2);
        cluster.runAll(OPERATOR, files);
        cluster.setUp("host4", added.take());
        added.rest(OPERATOR);

        // The printed command includes the leader's flags, so the host needs only the files that those flags refer to.
        Matcher printed = Pattern.compile("quorumgate serve (.*)")
                .matcher(machines.require(OPERATOR, "quorumgate member add host5 --dry-run"));
        assertThat(printed.find()).isTrue();
        cluster.runAll(
                OPERATOR,
                files.stream().map(line -> line.replace("host4", "host5")).toList());
        cluster.setUp(
                "host5",
                "printf '%s\\n' " + printed.group(1).replace("EMPTY_FOLDER", "/var/lib/quorumgate")
                        + " | sudo tee /etc/quorumgate/flags");
        machines.require(OPERATOR, "quorumgate member add host5 --promote --wait 60s");

        for (String host : List.of("host4", "host5")) {
            assertThat(scrape(machines, host)).contains(series("etl", 4));
        }
    }

    @Tag("long")
    @Test
    void theMajorityIsLost(TestRun run) throws Exception {
        Machines machines = Machines.create(run);
        ManualCluster cluster = start(machines);
        List<String> others = HOSTS.subList(1, 3);
        for (String host : others) {
            cluster.kill(host);
            machines.require(host, "sudo rm -r /var/lib/quorumgate");
        }

        Procedure lost = new Procedure(machines, RECOVERY, "Loss of quorum");
        assertThat(cluster.runAll("host1", lost.take(4))).contains("quorumgate serve ", "--cluster.node-id=host1");
        assertThat(scrape(machines, "host1")).contains(series("etl", 3));
        cluster.balance(BALANCER);
        push(machines, GATEWAY, "etl", 4);

        String adding = lost.take();
        lost.end();
        for (String host : others) {
            machines.require(host, "sudo systemctl start quorumgate");
            machines.require(OPERATOR, adding.replace("host2", host));
        }
        assertThat(scrape(machines, "host3")).contains(series("etl", 4));

        assertThat(machines.require(
                        "host1",
                        "sudo quorumgate backup restore /var/lib/quorumgate.recovered.qgb --storage.path other"
                                + " --node host1 --members host1"))
                .contains("--web.config.file=/etc/quorumgate/web.yml", "--cluster.tls-dir=");
    }

    @Tag("long")
    @Test
    void allAddressesChange(TestRun run) throws Exception {
        Machines machines = Machines.create(run);
        ManualCluster cluster = start(machines);
        for (String host : HOSTS) {
            machines.require(host, "sudo systemctl stop quorumgate");
        }

        Procedure moved = new Procedure(machines, RECOVERY, "Change all addresses");
        cluster.runAll("host1", moved.take(2));
        cluster.runAll(OPERATOR, moved.take(2));
        List<String> restore = moved.take(2);
        for (String host : HOSTS.subList(1, 3)) {
            cluster.runAll(
                    host,
                    restore.stream()
                            .map(line -> line.replace("--node host2", "--node " + host))
                            .toList());
        }
        List<String> start = moved.take(3);
        moved.end();
        for (String host : HOSTS) {
            cluster.runAll(host, start);
        }

        machines.require(OPERATOR, "quorumgate health --wait 60s --endpoints new1");
        assertThat(scrape(machines, "host3")).contains(series("etl", 3));
    }

    private static ManualCluster start(Machines machines) throws Exception {
        ManualCluster cluster = ManualCluster.start(machines);

        push(machines, "host1", "etl", 3);
        return cluster;
    }

    private static void push(Machines machines, String host, String job, int value) throws Exception {
        assertThat(machines.gateway(host)
                        .push("/job/" + job, "value " + value + "\n")
                        .status())
                .isEqualTo(200);
    }

    /** Scrapes a host as the Prometheus user, and asserts that basic auth and the access rules are still enforced. */
    private static String scrape(Machines machines, String host) throws Exception {
        machines.awaitReady(host);
        String curl = "curl -sSf -g --cacert tls/ca.crt 'https://" + host + ":9091/metrics?collect[]=pushed'";
        assertThat(machines.run(OPERATOR, curl).output()).contains("401");
        assertThat(machines.gateway(host).scrapePushed().status()).isEqualTo(403);
        return machines.require(OPERATOR, curl + " -u prometheus:PROMETHEUS_PASSWORD");
    }

    private static String series(String job, int value) {
        return "value{instance=\"\",job=\"" + job + "\"} " + value;
    }
}
