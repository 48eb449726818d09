package dev.quorumgate.clustertests.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Build;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.NodeProcess;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.Waiting;
import dev.quorumgate.clustertests.harness.shipped.Guide;
import dev.quorumgate.clustertests.harness.shipped.Machines;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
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
 * procedure runs without and with passwords and access rules.
 */
@ClusterTest
class GuideTest {
    private static final Guide GUIDE = Guide.read(pages());
    private static final String FIRST = "Start a cluster";
    private static final List<String> HOSTS = List.of("host1", "host2", "host3");

    private static final List<String> HERE = List.of(
            "Operating Quorumgate",
            FIRST,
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

    private static Path[] pages() {
        Path docs = Build.root().resolve("docs");
        try (Stream<Path> tasks = Files.list(docs.resolve("operating"))) {
            return Stream.concat(Stream.of(docs.resolve("clustering.md"), docs.resolve("operating.md")), tasks)
                    .toArray(Path[]::new);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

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

        /** Starts a member. The guide says to add the web configuration to its commands. */
        NodeProcess serve(Machines machines, String host, String name, String line) throws IOException {
            if (this == ANONYMOUS) {
                return machines.serve(host, name, line);
            }
            Files.writeString(machines.home(host).resolve("web.yml"), WEB_CONFIG);
            return machines.serve(
                    host, name, line.contains("--web.config.file") ? line : line + " --web.config.file=web.yml");
        }

        void applyRules(Machines machines) throws Exception {
            if (this == WITH_PASSWORDS) {
                require(machines, "host1", "echo '" + RULES + "' | quorumgate rules apply -");
            }
        }

        void push(Machines machines, String host, String job, int value) throws Exception {
            require(
                    machines,
                    host,
                    "echo 'value " + value + "' | " + curl("batch", host, "/job/" + job) + " -X PUT --data-binary @-");
        }

        void delete(Machines machines, String host, String job) throws Exception {
            require(machines, host, curl("batch", host, "/job/" + job) + " -X DELETE");
        }

        /** Also checks that the passwords and the rules are still in force. */
        String scrape(Machines machines, String host) throws Exception {
            if (this == WITH_PASSWORDS) {
                assertThat(machines.gateway(host).scrape().status()).isEqualTo(401);
                assertThat(machines.run(host, curl("batch", host, "")).output()).contains("403");
            }
            return require(machines, host, curl("prometheus", host, "?collect[]=pushed"));
        }

        private String curl(String user, String host, String path) {
            return "curl -sSf -g 'http://" + host + ":9091/metrics" + path + "'"
                    + (this == ANONYMOUS ? "" : " -u " + user + ":secret");
        }

        private static String require(Machines machines, String host, String line) throws Exception {
            Shell.Result result = machines.run(host, line);
            assertThat(result.exitCode()).as("%s\n%s", line, result.output()).isZero();
            return result.output();
        }
    }

    /** The commands of one section, taken in their order. */
    private static final class Walk {
        private final String section;
        private final Machines machines;
        private final Deque<String> left;

        Walk(Machines machines, String section) {
            this.section = section;
            this.machines = machines;
            this.left = new ArrayDeque<>(GUIDE.commands(section));
        }

        /** Runs the next command with a part of it replaced for this machine. */
        String next(String host) throws Exception {
            return nextAs(host, "", "");
        }

        /** Runs the next command with something in it exchanged for what is so on this machine. */
        String nextAs(String host, String from, String to) throws Exception {
            String line = left.remove();
            Shell.Result result = machines.run(host, line.replace(from, to.isEmpty() ? from : to));
            assertThat(result.exitCode())
                    .as("%s: %s\n%s", section, line, result.output())
                    .isZero();
            return result.output();
        }

        /** The next command is a node to be started. */
        String take() {
            return left.remove();
        }

        void end() {
            assertThat(left).as("commands of '%s' that nobody ran", section).isEmpty();
        }
    }

    @Test
    void eachSectionIsRunByATest() {
        assertThat(GUIDE.sections()).containsExactlyInAnyOrderElementsOf(HERE);
    }

    /** These procedures leave the members as they are, so they share one cluster. */
    @Tag("long")
    @ParameterizedTest(name = "{0}")
    @EnumSource
    void runbooksForDailyWork(Clients clients, TestRun run) throws Exception {
        Machines machines = Machines.create(run, 3);
        List<NodeProcess> nodes = firstDay(machines, clients);
        backups(machines, clients);
        lostNodeAndEachDay(machines, clients, nodes);
        restartsUpgradesAndAnIsolatedNode(machines, clients);
    }

    private static void lostNodeAndEachDay(Machines machines, Clients clients, List<NodeProcess> nodes)
            throws Exception {
        clients.push(machines, "host1", "etl", 3);

        Walk down = new Walk(machines, "One node is down");
        nodes.get(2).kill();
        assertThat(down.next("host1")).contains("n3");
        clients.push(machines, "host1", "etl", 4);
        clients.serve(machines, "host3", "n3", down.take());
        down.next("host1");
        down.end();
        assertThat(clients.scrape(machines, "host3")).contains("value{instance=\"\",job=\"etl\"} 4");

        Walk days = new Walk(machines, "Each day");
        assertThat(days.next("host2")).contains("n1", "n2", "n3");
        days.next("host2");
        days.next("host2");
        days.end();
        assertThat(machines.backups().resolve("today.qgb")).isNotEmptyFile();
    }

    private static void backups(Machines machines, Clients clients) throws Exception {
        clients.push(machines, "host1", "etl", 3);

        Walk rehearsal = new Walk(machines, "Take a backup and rehearse a restore");
        String today = "$(date +%F)";
        rehearsal.nextAs("host1", today, "2026-11-21");
        rehearsal.next("host1");
        rehearsal.next("host2");
        NodeProcess rehearsed = machines.serve("host2", "r1", rehearsal.take());
        rehearsal.end();
        awaitRestored(machines, "host2", 3);
        rehearsed.stop();

        clients.push(machines, "host1", "etl", 9);
        clients.push(machines, "host1", "db", 5);
        clients.delete(machines, "host1", "etl");
        Walk undo = new Walk(machines, "Wiped by mistake");
        undo.next("host1");
        NodeProcess source = machines.serve("host1", "u1", undo.take());
        awaitRestored(machines, "host1", 3);
        undo.next("host1");
        undo.next("host1");
        undo.end();
        source.kill();
        assertThat(clients.scrape(machines, "host3"))
                .contains("value{instance=\"\",job=\"etl\"} 3", "value{instance=\"\",job=\"db\"} 5");

        Walk same = new Walk(machines, "Compare the data of the members");
        same.next("host3");
        same.end();
    }

    private static void restartsUpgradesAndAnIsolatedNode(Machines machines, Clients clients) throws Exception {
        Walk restart = new Walk(machines, "Stopping and restarting");
        restart.next("host1");
        restart.next("host1");
        clients.serve(machines, "host1", "n1", restart.take());
        restart.next("host2");
        restart.end();
        assertThat(clients.scrape(machines, "host1")).contains("value{instance=\"\",job=\"etl\"} 4");

        Walk upgrade = new Walk(machines, "An upgrade that fails");
        upgrade.next("host2");
        upgrade.next("host2");
        upgrade.end();

        machines.isolate("host1");
        Waiting.until("the others lead", () -> machines.gateway("host2").isReady());
        Walk cut = new Walk(machines, "A node that is cut off");
        cut.next("host1");
        assertThat(cut.next("host2")).contains("n1");
        machines.heal();
        cut.next("host2");
        cut.end();

        Walk first = new Walk(machines, "Operating Quorumgate");
        first.next("host1");
        first.end();
        Walk clock = new Walk(machines, "A clock that is wrong");
        clock.next("host1");
        clock.next("host1");
        clock.end();
    }

    @Tag("long")
    @ParameterizedTest(name = "{0}")
    @EnumSource
    void addsAndRemovesMembers(Clients clients, TestRun run) throws Exception {
        Machines machines = Machines.create(run, 4);
        List<NodeProcess> nodes = firstDay(machines, clients);

        Walk added = new Walk(machines, "Add a member");
        String dryRun = added.next("host1");
        int command = dryRun.indexOf("quorumgate serve");
        assertThat(command).as(dryRun).isNotNegative();
        String line = dryRun.substring(command).lines().findFirst().orElse("");
        clients.serve(machines, "host4", "n4", line);
        added.next("host1");
        added.end();

        nodes.get(2).kill();
        Walk gone = new Walk(machines, "Replace a member");
        machines.run("host3", "rm -rf /var/lib/quorumgate");
        clients.serve(machines, "host3", "n3", gone.take());
        gone.next("host1");
        gone.next("host1");
        gone.end();
        clients.push(machines, "host3", "etl", 3);
        assertThat(clients.scrape(machines, "host4")).contains("value{instance=\"\",job=\"etl\"} 3");

        Walk disk = new Walk(machines, "A disk fills up");
        disk.next("host1");
        disk.end();
    }

    @Tag("long")
    @ParameterizedTest(name = "{0}")
    @EnumSource
    void runbookForALostMajority(Clients clients, TestRun run) throws Exception {
        Machines machines = Machines.create(run, 3);
        List<NodeProcess> nodes = firstDay(machines, clients);
        clients.push(machines, "host1", "etl", 3);
        for (NodeProcess node : nodes) {
            node.kill();
        }
        machines.run("host2", "rm -rf /var/lib/quorumgate");
        machines.run("host3", "rm -rf /var/lib/quorumgate");

        Walk lost = new Walk(machines, "The majority is lost");
        assertThat(lost.next("host1")).contains("n1");
        String apply = lost.take();
        String again = lost.take();
        String joining = lost.take();
        String adding = lost.take();
        lost.next("host1"); // the copy, of a folder that was not recovered yet
        lost.next("host1");
        String restore = lost.take();
        lost.end();

        Shell.Result recovered = machines.run("host1", apply);
        assertThat(recovered.exitCode()).as(recovered.output()).isZero();
        assertThat(recovered.output()).contains("quorumgate serve ", "--cluster.node-id=n1");
        NodeProcess survivor = clients.serve(machines, "host1", "n1", again);
        machines.awaitReady("host1");
        assertThat(clients.scrape(machines, "host1")).contains("value{instance=\"\",job=\"etl\"} 3");
        clients.push(machines, "host1", "etl", 4);
        for (String host : HOSTS.subList(1, 3)) {
            clients.serve(machines, host, name(host), joining.replace("node-id=n2", "node-id=" + name(host)));
            Shell.Result added = machines.run("host1", adding.replace("n2=host2", name(host) + "=" + host));
            assertThat(added.exitCode()).as(added.output()).isZero();
            machines.awaitReady(host);
        }
        assertThat(clients.scrape(machines, "host3")).contains("value{instance=\"\",job=\"etl\"} 4");

        survivor.stop();
        machines.run("host1", "rm -rf /var/lib/quorumgate");
        Shell.Result restored = machines.run("host1", restore);
        assertThat(restored.exitCode()).as(restored.output()).isZero();
        assertThat(restored.output().contains("add the --web.config.file"))
                .as(restored.output())
                .isEqualTo(clients == Clients.WITH_PASSWORDS);
    }

    @Tag("long")
    @ParameterizedTest(name = "{0}")
    @EnumSource
    void allAddressesChange(Clients clients, TestRun run) throws Exception {
        Machines machines = Machines.create(run, 3);
        List<NodeProcess> nodes = firstDay(machines, clients);
        clients.push(machines, "host1", "etl", 3);
        for (NodeProcess node : nodes) {
            node.stop();
        }
        Walk moved = new Walk(machines, "All addresses change");
        moved.next("host1");
        moved.next("host1");
        giveRecovered(machines);
        String away = moved.take();
        for (String host : HOSTS.subList(1, 3)) {
            assertThat(machines.run(host, away).exitCode()).isZero();
        }
        restoreElsewhere(machines, moved.take());
        startAll(machines, clients, moved.take());
        moved.next("host2");
        moved.end();
        assertThat(clients.scrape(machines, "host3")).contains("value{instance=\"\",job=\"etl\"} 3");
    }

    /** Three nodes, started and looked at as the guide says. */
    private static List<NodeProcess> firstDay(Machines machines, Clients clients) throws Exception {
        machines.endpoints(GUIDE.commands("Operating Quorumgate").get(0).replace("export QUORUMGATE_ENDPOINTS=", ""));
        Walk first = new Walk(machines, FIRST);
        List<NodeProcess> nodes = startAll(machines, clients, first.take());
        first.next("host1");
        // Its last command looks at a Prometheus and a balancer: DoctorTest has them.
        assertThat(first.take()).startsWith("quorumgate doctor");
        first.end();
        clients.applyRules(machines);
        return nodes;
    }

    private static List<NodeProcess> startAll(Machines machines, Clients clients, String lineOfTheFirst)
            throws Exception {
        List<NodeProcess> nodes = new ArrayList<>();
        for (String host : HOSTS) {
            String name = name(host);
            nodes.add(clients.serve(machines, host, name, lineOfTheFirst.replace("node-id=n1", "node-id=" + name)));
        }
        for (String host : HOSTS) {
            machines.awaitReady(host);
        }
        return nodes;
    }

    private static void restoreElsewhere(Machines machines, String line) throws Exception {
        for (String host : HOSTS.subList(1, 3)) {
            Shell.Result restored = machines.run(host, line.replace("--node n2", "--node " + name(host)));
            assertThat(restored.exitCode()).as(restored.output()).isZero();
        }
    }

    /** The file that {@code recover apply} leaves beside the folder, copied to the other machines. */
    private static void giveRecovered(Machines machines) throws Exception {
        String file = "quorumgate.recovered.qgb";
        for (String host : HOSTS.subList(1, 3)) {
            Files.copy(
                    machines.storage("host1").resolveSibling(file),
                    machines.home(host).resolve(file),
                    StandardCopyOption.REPLACE_EXISTING);
        }
    }

    private static void awaitRestored(Machines machines, String host, int value) {
        Waiting.untilAsserted(
                "a node of a backup",
                () -> assertThat(machines.run(host, "curl -sSf -g 'http://127.0.0.1:23511/metrics?collect[]=pushed'")
                                .output())
                        .contains("value{instance=\"\",job=\"etl\"} " + value));
    }

    private static String name(String host) {
        return host.replace("host", "n");
    }
}
