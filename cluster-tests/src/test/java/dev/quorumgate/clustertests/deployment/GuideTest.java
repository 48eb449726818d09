package dev.quorumgate.clustertests.deployment;

import static dev.quorumgate.clustertests.deployment.ManualCluster.HOSTS;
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
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Goal: the commands of the operator's guide do what it says.
 *
 * <p>Method: the test reads them from the pages of the guide and runs them on three machines with the names in the
 * guide. It causes the problem of a section, runs the commands one after the other on the right machine, and checks the
 * result. A command that was not run fails the test, and so does a section without a test. Each
 * procedure runs without and with passwords and access rules. {@link ThreeMachinesTest} runs the first steps and the changes under load.
 */
@ClusterTest
class GuideTest {
    private static final String OPERATING = "docs/operating.md";
    private static final String BACKUPS = "docs/operating/backups.md";
    private static final String FAILURES = "docs/operating/failures.md";
    private static final String MEMBERS = "docs/operating/members.md";
    private static final String RECOVERY = "docs/operating/recovery.md";
    private static final String UPGRADES = "docs/operating/upgrades.md";

    private static final List<String> IN_THREE_MACHINES_TEST =
            List.of("If a node waits", "From one node to three", "Scheduled backups");

    private static final List<String> IN_BALANCER_TRIAL_TEST = List.of("Behind a load balancer, with a password");
    private static final List<String> HERE = List.of(
            "Operating Quorumgate",
            "Start a cluster",
            "Each day",
            "One node is down",
            "A node that is cut off",
            "Stopping and restarting",
            "An upgrade that fails",
            "Add a member",
            "Replace a member",
            "Take a backup and rehearse a restore",
            "The majority is lost",
            "All addresses change",
            "Wiped by mistake",
            "A clock that is wrong",
            "A disk fills up",
            "Compare the data of the members");

    /** The way in which a cluster treats its clients. */
    enum Clients {
        ANONYMOUS,
        WITH_PASSWORDS;

        /** The password of both users is "secret". */
        private static final String WEB_CONFIG = """
                basic_auth_users:
                  batch: $2y$08$FLJh5iU8hlHFWClewr2ptu5SmVZW629AzzWl/KhzBP7aq3.lwLci2
                  prometheus: $2y$08$FLJh5iU8hlHFWClewr2ptu5SmVZW629AzzWl/KhzBP7aq3.lwLci2
                """;

        private static final String RULES =
                "access: [{user: batch, may: [push, delete]}, {user: prometheus, may: scrape}]";

        /** Takes the steps of the manual up to a healthy cluster. The guide says to add the web configuration to its commands. */
        ManualCluster start(Machines machines) throws Exception {
            for (String host : List.of("host1", "host2", "host3", "host4")) {
                Files.writeString(machines.home(host).resolve("web.yml"), WEB_CONFIG);
            }
            ManualCluster cluster = new ManualCluster(machines, this == ANONYMOUS ? "" : " --web.config.file=web.yml");
            cluster.serveAll(cluster.line());
            cluster.check();
            if (this == WITH_PASSWORDS) {
                machines.require(OPERATOR, "echo '" + RULES + "' | quorumgate rules apply -");
            }
            return cluster;
        }

        void push(Machines machines, String host, String job, int value) throws Exception {
            machines.require(
                    host,
                    "echo 'value " + value + "' | " + curl("batch", host, "/job/" + job) + " -X PUT --data-binary @-");
        }

        void delete(Machines machines, String host, String job) throws Exception {
            machines.require(host, curl("batch", host, "/job/" + job) + " -X DELETE");
        }

        /** Also checks that the passwords and the rules are still in force. */
        String scrape(Machines machines, String host) throws Exception {
            if (this == WITH_PASSWORDS) {
                assertThat(machines.gateway(host).scrape().status()).isEqualTo(401);
                assertThat(machines.run(host, curl("batch", host, "")).output()).contains("403");
            }
            return machines.require(host, curl("prometheus", host, "?collect[]=pushed"));
        }

        private String curl(String user, String host, String path) {
            return "curl -sSf -g 'http://" + host + ":9091/metrics" + path + "'"
                    + (this == ANONYMOUS ? "" : " -u " + user + ":secret");
        }
    }

    @Test
    void eachSectionIsRunByATest() throws IOException {
        Path docs = Build.root().resolve("docs");
        try (Stream<Path> tasks = Files.list(docs.resolve("operating"))) {
            Path[] pages = Stream.concat(Stream.of(docs.resolve("clustering.md"), docs.resolve("operating.md")), tasks)
                    .toArray(Path[]::new);

            assertThat(Guide.read(pages).sections())
                    .containsExactlyInAnyOrderElementsOf(Stream.of(HERE, IN_THREE_MACHINES_TEST, IN_BALANCER_TRIAL_TEST)
                            .flatMap(List::stream)
                            .toList());
        }
    }

    /** These procedures leave the members as they are, so they share one cluster. */
    @Tag("long")
    @ParameterizedTest(name = "{0}")
    @EnumSource
    void runbooksForDailyWork(Clients clients, TestRun run) throws Exception {
        Machines machines = Machines.create(run, 3);
        ManualCluster cluster = clients.start(machines);
        backups(machines, clients);
        lostNodeAndEachDay(machines, clients, cluster);
        restartsUpgradesAndAnIsolatedNode(machines, clients, cluster);
    }

    private static void lostNodeAndEachDay(Machines machines, Clients clients, ManualCluster cluster) throws Exception {
        Procedure down = new Procedure(machines, FAILURES, "One node is down");
        cluster.node("host3").kill();
        assertThat(down.next(OPERATOR)).contains("host3");
        clients.push(machines, "host1", "etl", 4);
        cluster.serve("host3", down.take());
        down.rest(OPERATOR);
        assertThat(clients.scrape(machines, "host3")).contains("value{instance=\"\",job=\"etl\"} 4");

        assertThat(new Procedure(machines, OPERATING, "Each day").rest("host2")).contains(HOSTS);
    }

    private static void backups(Machines machines, Clients clients) throws Exception {
        clients.push(machines, "host1", "etl", 3);

        Procedure rehearsal = new Procedure(machines, BACKUPS, "Take a backup and rehearse a restore");
        machines.require(OPERATOR, rehearsal.take().replace("$(date +%F)", "2026-11-21"));
        rehearsal.next(OPERATOR);
        rehearsal.next(OPERATOR);
        NodeProcess rehearsed = machines.start(OPERATOR, rehearsal.take());
        rehearsal.end();
        Waiting.untilAsserted(
                "the node of the rehearsal serves",
                () -> assertThat(
                                machines.run(OPERATOR, "curl -sSf -g 'http://127.0.0.1:23511/metrics?collect[]=pushed'")
                                        .output())
                        .contains("value{instance=\"\",job=\"etl\"} 3"));
        rehearsed.stop();

        clients.push(machines, "host1", "etl", 9);
        clients.push(machines, "host1", "db", 5);
        clients.delete(machines, "host1", "etl");
        machines.require("host1", "install -D -t /var/backups/quorumgate /backups/2026-11-21.qgb");
        new Procedure(machines, BACKUPS, "Wiped by mistake").rest("host1");
        assertThat(clients.scrape(machines, "host3"))
                .contains("value{instance=\"\",job=\"etl\"} 3", "value{instance=\"\",job=\"db\"} 5");

        new Procedure(machines, OPERATING, "Compare the data of the members").rest("host3");
    }

    private static void restartsUpgradesAndAnIsolatedNode(Machines machines, Clients clients, ManualCluster cluster)
            throws Exception {
        Procedure restart = new Procedure(machines, UPGRADES, "Stopping and restarting");
        restart.next("host1");
        restart.next("host1");
        cluster.serve("host1", restart.take());
        restart.rest("host1");
        assertThat(clients.scrape(machines, "host1")).contains("value{instance=\"\",job=\"etl\"} 4");

        new Procedure(machines, UPGRADES, "An upgrade that fails").rest("host2");

        machines.isolate("host1");
        Waiting.until("the others lead", () -> machines.gateway("host2").isReady());
        Procedure cut = new Procedure(machines, FAILURES, "A node that is cut off");
        cut.next("host1");
        assertThat(cut.next("host2")).contains("host1");
        machines.heal();
        cut.rest("host2");

        new Procedure(machines, FAILURES, "A clock that is wrong").rest(OPERATOR);
    }

    @Tag("long")
    @ParameterizedTest(name = "{0}")
    @EnumSource
    void addsAndReplacesMembers(Clients clients, TestRun run) throws Exception {
        Machines machines = Machines.create(run, 5);
        ManualCluster cluster = clients.start(machines);

        Procedure added = new Procedure(machines, MEMBERS, "Add a member");
        added.next(OPERATOR);
        added.next(OPERATOR);
        cluster.serve("host4", added.take());
        added.rest(OPERATOR);
        addWithThePrintedCommand(machines);

        cluster.node("host3").kill();
        machines.require("host3", "rm -r /var/lib/quorumgate");
        Procedure gone = new Procedure(machines, MEMBERS, "Replace a member");
        cluster.serve("host3", gone.take());
        gone.rest(OPERATOR);
        clients.push(machines, "host3", "etl", 3);
        for (String host : List.of("host4", "host5")) {
            assertThat(clients.scrape(machines, host)).contains("value{instance=\"\",job=\"etl\"} 3");
        }

        new Procedure(machines, "docs/operating/disk-and-memory.md", "A disk fills up").rest(OPERATOR);
    }

    /** The printed command has the flags of the leader, so it needs only the files that they name. */
    private static void addWithThePrintedCommand(Machines machines) throws Exception {
        String printed = machines.require(OPERATOR, "quorumgate member add host5 --dry-run");
        assertThat(printed).contains("quorumgate serve");
        machines.require(OPERATOR, "quorumgate tls node host5 && scp -r tls/host5 host5:node-tls");
        machines.require("host1", "scp web.yml host5:");
        String line = printed.substring(printed.indexOf("quorumgate serve"))
                .lines()
                .findFirst()
                .orElseThrow();
        machines.start("host5", line.replaceAll("=\\S*/host\\d/", "=")); // each machine has its home elsewhere
        machines.require(OPERATOR, "quorumgate member add host5 --promote --wait 60s");
    }

    @Tag("long")
    @ParameterizedTest(name = "{0}")
    @EnumSource
    void runbookForALostMajority(Clients clients, TestRun run) throws Exception {
        Machines machines = Machines.create(run, 3);
        ManualCluster cluster = clients.start(machines);
        clients.push(machines, "host1", "etl", 3);
        for (String host : HOSTS) {
            cluster.node(host).kill();
        }
        machines.require("host2", "rm -r /var/lib/quorumgate");
        machines.require("host3", "rm -r /var/lib/quorumgate");

        Procedure lost = new Procedure(machines, RECOVERY, "The majority is lost");
        assertThat(lost.next("host1")).contains("host1");
        String apply = lost.take();
        String again = lost.take();
        String joining = lost.take();
        String adding = lost.take();
        lost.end();

        assertThat(machines.require("host1", apply)).contains("quorumgate serve ", "--cluster.node-id=host1");
        cluster.serve("host1", again);
        machines.awaitReady("host1");
        assertThat(clients.scrape(machines, "host1")).contains("value{instance=\"\",job=\"etl\"} 3");
        clients.push(machines, "host1", "etl", 4);
        for (String host : HOSTS.subList(1, 3)) {
            cluster.serve(host, joining);
            machines.require(OPERATOR, adding.replace("host2", host));
            machines.awaitReady(host);
        }
        assertThat(clients.scrape(machines, "host3")).contains("value{instance=\"\",job=\"etl\"} 4");

        cluster.node("host1").stop();
        machines.require("host1", "rm -r /var/lib/quorumgate");
        String restored = machines.require(
                "host1",
                "quorumgate backup restore /var/lib/quorumgate.recovered.qgb --storage.path /var/lib/quorumgate"
                        + " --node host1 --members host1");
        assertThat(restored.contains("add the --web.config.file"))
                .as(restored)
                .isEqualTo(clients == Clients.WITH_PASSWORDS);
    }

    @Tag("long")
    @ParameterizedTest(name = "{0}")
    @EnumSource
    void allAddressesChange(Clients clients, TestRun run) throws Exception {
        Machines machines = Machines.create(run, 3);
        ManualCluster cluster = clients.start(machines);
        clients.push(machines, "host1", "etl", 3);
        for (String host : HOSTS) {
            cluster.node(host).stop();
        }

        Procedure moved = new Procedure(machines, RECOVERY, "All addresses change");
        moved.next("host1");
        moved.next("host1");
        String away = moved.take();
        String restore = moved.take();
        for (String host : HOSTS.subList(1, 3)) {
            machines.require("host1", "scp /var/lib/quorumgate.recovered.qgb " + host + ":");
            machines.require(host, away);
            machines.require(host, restore.replace("--node host2", "--node " + host));
        }
        moved.next(OPERATOR);
        cluster.serveAll(moved.take());
        moved.rest(OPERATOR);

        assertThat(clients.scrape(machines, "host3")).contains("value{instance=\"\",job=\"etl\"} 3");
    }
}
