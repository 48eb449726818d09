package dev.quorumgate.clustertests.wiring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Exposition;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.NodeAddress;
import dev.quorumgate.clustertests.harness.NodeProcess;
import dev.quorumgate.clustertests.harness.Program;
import dev.quorumgate.clustertests.harness.Response;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.machine.SmallDisk;
import dev.quorumgate.clustertests.history.IncrementLoad;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Goal: a cluster uses the rules file that a majority of its voters have, from its first request. */
@ClusterTest
class RulesFileClusterTest {
    private static final int CANNOT_START = 1;
    private static final int REFUSED = 6;
    private static final int PUSHES_PER_STEP = 500;
    private static final List<String> NAMES = List.of("n1", "n2", "n3");
    private static final String OLD = "rules: [{match: 'job=\"sum\"', aggregate: true}]\n";
    private static final String NEW =
            OLD + "access: [{user: '*', match: 'job=\"sum\"', may: push}, {user: '*', may: scrape}]\n";
    private static final String INCREMENT = "calls_total 1\n";

    private TestRun run;
    private int updates;

    @BeforeEach
    void keepRun(TestRun testRun) {
        run = testRun;
    }

    @Test
    void rulesChangeOnceWhileFilesChangeOneByOneAndNodesFail() throws Exception {
        write("n1", OLD);
        write("n2", NEW);
        write("n3", "rules: []");
        TestCluster cluster = withRulesFiles(run.cluster()).build();
        cluster.startAll();
        ClusterNode n1 = cluster.node("n1");
        ClusterNode n3 = cluster.node("n3");
        n1.log().awaitMessage("because no majority of the voters has it: n1 has this file, n2 has another file");
        assertThat(n1.gateway().get("/-/ready").text()).contains("waiting for the rules");
        InProcessCli cli = InProcessCli.of(n1);
        assertThat(cli.run("top").err()).contains("has not loaded its groups");
        List<CompletableFuture<Response>> early = List.of(
                n1.gateway().pushAsync("/job/sum", INCREMENT), n1.gateway().pushAsync("/job/sum", INCREMENT));

        assertThat(cluster.node("n2").gateway().get("/api/v2/status").status())
                .as("a waiting node denies what its own file denies")
                .isEqualTo(403);
        write("n2", OLD);
        cluster.awaitAllReady();
        write("n3", OLD);
        long total = early.stream().filter(push -> push.join().status() == 200).count();
        assertThat(versionOf(cli)).isEqualTo(1);

        // The leader is the only member with the old file, and then fails and returns with it.
        cli.runChecked("leader", "transfer", n3);
        write("n1", NEW);
        Await.untilAsserted(
                "the page names the member with another file",
                () -> assertThat(n3.gateway().get("/rules").text())
                        .contains("The rules file of n1 is invalid, or differs"));
        Nodes.push(n1, "/job/sum", INCREMENT);
        write("n2", NEW);
        Await.until("the new rules apply", () -> versionOf(cli) == 2);
        n3.kill();
        n3.start();
        cluster.awaitAllReady();
        cli.runChecked("leader", "transfer", n3);
        n3.log().awaitMessage("n1 has another file, n2 has another file, n3 has this file");
        Nodes.push(n3, "/job/sum", INCREMENT);

        assertThat(n3.gateway().push("/job/other", INCREMENT).status()).isEqualTo(403);
        assertThat(versionOf(cli)).isEqualTo(2);
        assertThat(Exposition.parse(Nodes.scrape(n3)).valueOf("calls_total")).isEqualTo(total + 2.0);
        assertThat(cluster.allNodes().stream().flatMap(node -> node.log().lines().stream()))
                .anyMatch(line -> line.contains("action=rules user=\"(rules file)\"") && line.contains("result=done"));
    }

    @Test
    void invalidFileStopsOnlyFirstStartAndCommandsChangeNothing() throws Exception {
        write("n1", "rules:\n  - match: '{}'\n    expire: 1h\n");
        ClusterNode node = withRulesFiles(run.cluster().nodes(1)).build().node("n1");
        Cli.Result check = Cli.of(run, List.of()).run("serve", "--check=config", flagOf("n1"));
        assertThat(check.exitCode()).isEqualTo(CANNOT_START);
        assertThat(check.err()).contains("rules.yml:3:");
        node.start();
        assertThat(node.process().awaitExit()).isEqualTo(CANNOT_START);

        write(
                "n1",
                "rules: [{match: '{}', max_groups: 5}, {match: 'job=\"a\"', grace: 1h}, {match: 'job=\"a\"', grace: 2h}]");
        node.start();
        TestCluster.awaitReady(node);
        node.log().awaitMessage("result=warning");
        InProcessCli cli = InProcessCli.of(node);
        Path other = Files.writeString(run.directory("other").resolve("other.yml"), OLD);
        for (Cli.Result refused : List.of(cli.run("rules", "apply", other), cli.run("rules", "edit"))) {
            assertThat(refused.exitCode()).isEqualTo(REFUSED);
            assertThat(refused.err()).contains("rules.yml");
        }
        assertThat(cli.runChecked("rules", "diff", other).out()).contains("+rules");
        assertThat(node.gateway().get("/rules").text()).contains("The rules come from");

        node.kill();
        write("n1", "");
        node.start();
        TestCluster.awaitReady(node);
        Nodes.awaitAlarm(node, Alarm.Kind.BAD_CONFIG);
        assertThat(cli.runChecked("rules", "get").out()).contains("max_groups: 5");

        String clusterId = cli.clusterId();
        node.kill();
        assertThat(recover(node, "--force=" + clusterId).err()).contains("rules.yml' is unreadable or invalid");
    }

    @Test
    @Tag("long")
    void totalStaysExactWhileLeadersFailBetweenFileChanges() throws Exception {
        String before = "rules: [{match: '{}', aggregate: true}]\n";
        String after = "rules: [{match: '{}', aggregate: true, expire_after: 1d}]\n";
        for (String name : NAMES) {
            write(name, before);
        }
        TestCluster cluster = withRulesFiles(run.cluster()).build();
        long total;

        try (IncrementLoad load = new IncrementLoad(
                () -> cluster.allNodes().stream().map(ClusterNode::gateway).toList())) {
            cluster.startAll();
            cluster.awaitAllReady();
            for (String name : NAMES) {
                write(name, after);
                ClusterNode leader = cluster.leader();
                leader.kill();
                load.awaitMorePushes(PUSHES_PER_STEP);
                leader.start();
                cluster.awaitAllReady();
                load.awaitMorePushes(PUSHES_PER_STEP);
                int expected = name.equals("n1") ? 1 : 2;
                Await.until("the majority decides", () -> versionOf(InProcessCli.of(leader)) == expected);
            }
            total = load.finish();
        }

        for (ClusterNode node : cluster.allNodes()) {
            assertThat(Nodes.scrape(node)).contains(IncrementLoad.SERIES + " " + total + "\n");
            assertThat(versionOf(InProcessCli.of(node))).isEqualTo(2);
        }
    }

    @Test
    @Tag("long")
    void recoveryWarnsAboutOutdatedFileOfSurvivor() throws Exception {
        write("n1", OLD);
        write("n2", NEW);
        write("n3", NEW);
        TestCluster cluster = run.cluster()
                .nodeFlags("n1", flagOf("n1"))
                .nodeFlags("n2", flagOf("n2"))
                .nodeFlags("n3", "--rules.file=rules.yml")
                .commandPrefix("n3", List.of("env", "--chdir=" + fileOf("n3").getParent()))
                .start();
        for (ClusterNode node : cluster.allNodes()) {
            node.kill();
        }

        assertThat(recover(cluster.node("n2")).err()).doesNotContain("--rules.file");
        assertThat(recover(cluster.node("n3")).err()).contains("'rules.yml' was not checked");
        Cli.Result outdated = recover(cluster.node("n1"));

        String backup = outdated.json().get("file").getAsString();
        assertThat(outdated.err()).contains("rules.yml' differs", "backup inspect --rules", backup);
        assertThat(Cli.of(run, List.of())
                        .runChecked("backup", "inspect", "--rules", backup)
                        .out())
                .isEqualTo(NEW);
    }

    @Test
    @Tag("long")
    void startingNodeNeverChallengesAnonymousSender() throws Exception {
        write("n1", "access: [{user: (anonymous), may: [push, scrape]}]");
        Path web = Files.writeString(
                run.directory("web").resolve("web.yml"),
                "basic_auth_users: {ops: $2y$04$IEgWgBuj8E47NmgHNysSMO/PpUNZafWbgyH9SBB969vcEo2m29Fge}");
        ClusterNode node = withRulesFiles(run.cluster().nodes(1).flags("--web.config.file=" + web))
                .build()
                .node("n1");

        for (String start : List.of("first start", "restart")) {
            Set<Integer> statuses = new HashSet<>();
            node.start();
            Await.until("a push is stored", () -> {
                try {
                    statuses.add(node.gateway().push("/job/legacy", "m 1\n").status());
                } catch (ConnectException notListeningYet) {
                    return false;
                }
                return statuses.contains(200);
            });
            node.kill();

            assertThat(statuses).as(start).isSubsetOf(200, 503);
        }
    }

    @Test
    @Tag("long")
    void importsPersistenceFileBeforeLimitsApply() throws Exception {
        write("n1", "rules: [{match: '{}', max_series: 1}]");

        ClusterNode node = run.cluster()
                .flags(flagOf("n1"), "--persistence.file=" + Fixtures.PUSHGATEWAY_FILE)
                .startSingle("n1");

        assertThat(Nodes.scrape(node)).contains(Fixtures.PUSHGATEWAY_SAMPLE);
        assertThat(node.gateway().push("/job/new", "a 1\nb 1\n").status()).isIn(413, 429);
    }

    @Test
    @Tag("long")
    void restoredNodeUsesFileInsteadOfRulesOfBackup() throws Exception {
        write("n1", NEW);
        String storage = "--storage.path=" + run.directory("restored").resolve("data");
        Cli.of(run, List.of()).runChecked("backup", "restore", Fixtures.BACKUP.toString(), storage);
        NodeAddress address = NodeAddress.onLoopback();
        Gateway gateway = new Gateway(address.httpUri());

        NodeProcess node = run.newNode(
                "n1",
                List.of(
                        storage,
                        flagOf("n1"),
                        "--web.listen-address=" + address.http(),
                        "--cluster.listen-address=" + address.raft(),
                        "--admin.listen-address=" + address.admin(),
                        "--shutdown.delay=0s"));
        node.start();
        Await.until("the restored node is ready", gateway::isReady);

        assertThat(gateway.push("/job/other", INCREMENT).status()).isEqualTo(403);
        assertThat(node.log().lines()).anyMatch(line -> line.contains("waiting for the rules"));
        assertThat(gateway.scrapePushed().text()).contains(Fixtures.BACKUP_SAMPLE);
    }

    @Test
    @Tag("long")
    void changedFileAppliesWhileDiskIsFull() throws Exception {
        write("n1", OLD);
        TestCluster cluster = withRulesFiles(run.cluster().nodes(1).flags("--storage.reserve=24MiB"))
                .build();
        ClusterNode node = cluster.node("n1");
        SmallDisk disk = SmallDisk.mountFor(run, node, 96);
        node.start();
        TestCluster.awaitReady(node);
        Nodes.push(node, "/job/sum", INCREMENT);
        disk.fill();
        Await.until(
                "pushes are rejected",
                () -> node.gateway().push("/job/other", "m 1\n").status() == 507);

        write("n1", NEW);

        Await.until("the new rules apply", () -> versionOf(InProcessCli.of(node)) == 2);
        disk.free();
        Await.until(
                "pushes are stored",
                () -> node.gateway().push("/job/sum", INCREMENT).status() == 200);
        assertThat(node.gateway().push("/job/other", INCREMENT).status()).isEqualTo(403);
        assertThat(Exposition.parse(Nodes.scrape(node)).valueOf("calls_total")).isEqualTo(2.0);
    }

    @Test
    @Tag("long")
    void flagCanBeAddedToRunningClusterOneNodeAtATime() throws Exception {
        TestCluster cluster = run.cluster().start();
        for (String name : NAMES) {
            write(name, OLD);
            assertThat(cluster.node(name).process().stop()).isZero();
            String variable = "QUORUMGATE_RULES_FILE=" + fileOf(name);
            Program withFlag =
                    temp -> Stream.concat(Stream.of("env", variable), Program.QUORUMGATE.command(temp).stream())
                            .toList();
            ClusterNode upgraded = cluster.replaceProgram(cluster.node(name), withFlag);
            upgraded.start();
            TestCluster.awaitReady(upgraded);
            Nodes.push(upgraded, "/job/a", "m 1\n");
            int expected = name.equals("n1") ? 0 : 1;
            Await.until("the majority decides", () -> versionOf(InProcessCli.of(upgraded)) == expected);
        }

        write("n4", NEW);
        ClusterNode joining = cluster.addJoiningNode("n4", flagOf("n4"));
        joining.start();
        InProcessCli cli = InProcessCli.of(cluster.node("n1"));
        cli.runChecked("member", "add", cluster.memberSpec(joining), "--wait=60s");
        TestCluster.awaitReady(joining);
        assertThat(cli.runChecked("rules", "get").out()).isEqualTo(OLD);
    }

    private Cli.Result recover(ClusterNode node, String... options) throws Exception {
        Stream<String> command = Stream.of("recover", "apply", node.storage().toString(), "--yes", "-o", "json");
        return Cli.of(run, List.of())
                .runChecked(Stream.concat(command, Stream.of(options)).toArray(String[]::new));
    }

    private TestCluster.Builder withRulesFiles(TestCluster.Builder builder) throws IOException {
        for (String name : NAMES) {
            builder.nodeFlags(name, flagOf(name));
        }
        return builder;
    }

    private String flagOf(String node) throws IOException {
        return "--rules.file=" + fileOf(node);
    }

    private Path fileOf(String node) throws IOException {
        return run.directory("rules-" + node).resolve("rules.yml");
    }

    /** Writes a node's file as the kubelet updates a ConfigMap: by swapping a link to a directory. */
    private void write(String node, String text) throws IOException {
        Path file = fileOf(node);
        Path version = Files.createDirectory(file.resolveSibling("..version" + ++updates));
        Files.writeString(version.resolve("rules.yml"), text);
        Path link = Files.createSymbolicLink(file.resolveSibling("..next"), version.getFileName());
        Files.move(link, file.resolveSibling("..data"), StandardCopyOption.ATOMIC_MOVE);
        if (!Files.isSymbolicLink(file)) {
            Files.createSymbolicLink(file, Path.of("..data", "rules.yml"));
        }
    }

    private static int versionOf(InProcessCli cli) {
        return cli.runChecked("rules", "get", "-o", "json")
                .json()
                .get("version")
                .getAsInt();
    }
}
