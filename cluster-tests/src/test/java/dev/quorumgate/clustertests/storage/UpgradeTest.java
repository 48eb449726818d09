package dev.quorumgate.clustertests.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.cluster.recovery.RecoverySources;
import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Build;
import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.NodeAddress;
import dev.quorumgate.clustertests.harness.NodeProcess;
import dev.quorumgate.clustertests.harness.OlderBuild;
import dev.quorumgate.clustertests.harness.Program;
import dev.quorumgate.clustertests.harness.Response;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.programs.Pushgateway;
import dev.quorumgate.clustertests.harness.shipped.ComposedCluster;
import dev.quorumgate.clustertests.history.PushLoad;
import dev.quorumgate.clustertests.history.Scenario;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.storage.rocks.GroupStore;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;

/**
 * Goal: an upgrade needs only a restart. An unsupported downgrade destroys no data: the node reports which format is
 * too new, and exits.
 *
 * <p>Method: start nodes on data directories of earlier versions, from the {@code node} module's test resources, both
 * unchanged and with a raised format number.
 */
@ClusterTest
class UpgradeTest {
    private static final int CANNOT_START = 1;
    private static final int CANNOT_APPLY = 10;
    private static final Path FORMATS = Build.root().resolve("node/src/test/resources/formats");
    /** The oldest revision whose data and clients later versions must support. */
    private static final String OLDEST_SUPPORTED = "c496888";

    /** The second-oldest supported revision. It has rules, but does not limit the work per log entry. */
    private static final String FIRST_WITH_RULES = "bec091d";

    private static final int PUSHES_PER_PHASE = 60;
    private static final int FIRST_PORT = 11_501;
    private static final String NEWER_FORMAT = "99";
    private static final byte[] META_KEY = {1};

    private final NodeAddress address = NodeAddress.onLoopback();
    private final Gateway gateway = new Gateway(address.httpUri());

    static List<Path> recordedVersions() throws IOException {
        try (Stream<Path> directories = Files.list(FORMATS)) {
            return directories
                    .filter(directory -> Files.exists(directory.resolve("data.tar.gz")))
                    .sorted()
                    .toList();
        }
    }

    @Test
    void opensDataDirectoryOfOldestVersion(TestRun run) throws Exception {
        opensDataDirectoryOfEarlierVersion(recordedVersions().get(0), run);
    }

    /**
     * {@code PreviousFormatsTest} is a faster test that replays the log entries and loads the stores of all recorded
     * versions.
     */
    @Tag("long")
    @ParameterizedTest(name = "{0}")
    @MethodSource("recordedVersions")
    void opensDataDirectoryOfEarlierVersion(Path version, TestRun run) throws Exception {
        Path data = unpackDataDirectory(version, run);
        // Check the hash offline: a running node immediately records the newest log format, which changes the hash.
        try (RecoverySources directory = RecoverySources.lock(List.of(data))) {
            assertThat("%016x"
                            .formatted(directory
                                    .createPlan()
                                    .bestDirectory()
                                    .contents()
                                    .hash()))
                    .isEqualTo(
                            Files.readString(version.resolve("data-hash.txt")).strip());
        }
        NodeProcess node = createNode(run, data);

        node.start();
        Await.until("the node is ready", gateway::isReady);

        Response scrape = scrape();
        assertThat(scrape.text()).isEqualTo(Files.readString(version.resolve("data-scrape.txt")));
        node.log().awaitMessage("the cluster uses log format " + LogFormat.NEWEST);
        assertThat(gateway.push("/job/new", "new 1\n").status()).isEqualTo(200);
        Response written = scrape();
        assertThat(node.stop()).isZero();
        node.start();
        Await.until("the node is ready", gateway::isReady);
        assertThat(scrape().text()).isEqualTo(written.text()).contains("new{instance=\"\",job=\"new\"} 1\n");
    }

    @Test
    void exitsOnLogEntryWithNewerFormat(TestRun run) throws Exception {
        Path data = unpackDataDirectory(FORMATS.resolve("v0.1"), run);
        Path segment = findFile(data, "log_inprogress_11");
        Files.write(segment, LogSegment.withLastEntry(Files.readAllBytes(segment), UpgradeTest::withNewerLogFormat));
        NodeProcess node = createNode(run, data);

        node.start();

        assertThat(node.awaitExit()).isEqualTo(CANNOT_APPLY);
        assertThat(node.log().lines())
                .anySatisfy(line -> assertThat(line)
                        .contains("this node stops: cannot apply log entry ")
                        .contains("has format 99, this node reads up to " + LogFormat.NEWEST
                                + "; upgrade it, its data is intact"));
    }

    @Test
    void rejectsStoreWithNewerFormat(TestRun run) throws Exception {
        Path data = unpackDataDirectory(FORMATS.resolve("v0.1"), run);
        raiseStoreFormat(findFile(data, "snapshot.*"));
        NodeProcess node = createNode(run, data);

        node.start();

        assertStartupFails(
                node,
                "the store in '",
                "has format 99, this program reads up to " + GroupStore.FORMAT_VERSION
                        + "; upgrade it, the data is intact");
        assertThat(node.log().lines()).last().asString().doesNotContain("damaged", "Stop another member");
    }

    @Test
    void rejectsDataDirectoryWithNewerFormat(TestRun run) throws Exception {
        Path data = unpackDataDirectory(FORMATS.resolve("v0.1"), run);
        Path identity = data.resolve("identity");
        Files.writeString(identity, Files.readString(identity).replaceFirst("format=\\d+", "format=" + NEWER_FORMAT));
        NodeProcess node = createNode(run, data);

        node.start();

        assertStartupFails(node, "'" + identity + "' has format 99", "upgrade it, the data is intact");
    }

    /** The members use the ports from the recorded data directories, which are below the range allocated to tests. */
    @Tag("long")
    @Test
    void restartsClusterCreatedByEarlierVersion(TestRun run) throws Exception {
        Path directory = run.directory("unpacked");
        Path record = FORMATS.resolve("v0.1/members.tar.gz");
        Shell.runChecked(List.of("tar", "-xzf", record.toString(), "-C", directory.toString()));
        List<Member> members = Stream.of(1, 2, 3)
                .map(i -> Member.of(run, i, directory.resolve("members/n" + i)))
                .toList();

        for (int start = 0; start < 2; start++) {
            for (Member member : members) {
                member.process().start();
            }
            for (Member member : members) {
                Await.until("all are ready", member.gateway()::isReady);
                assertThat(member.gateway().scrapePushed().text())
                        .contains("a{instance=\"\",job=\"before\"} 1\n", "b{instance=\"\",job=\"behind\"} 2\n");
            }
            for (Member member : members) {
                assertThat(member.process().stop()).isZero();
            }
        }
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = {OLDEST_SUPPORTED, FIRST_WITH_RULES})
    void rollingUpgradeFailsNoPush(String revision, TestRun run) throws Exception {
        Program older = OlderBuild.of(revision);
        ComposedCluster compose = ComposedCluster.create(run, older, Map.of("QUORUMGATE_RULES_FILE", ""));
        compose.startNodes();
        TestCluster cluster = compose.cluster();
        Gateway balancer = compose.startHaProxy();
        Scenario scenario = Scenario.startBehindBalancer(run, cluster, balancer);
        PushLoad load = scenario.startLoad(balancer);
        int oldNodes = cluster.allNodes().size();

        for (ClusterNode node : cluster.allNodes()) {
            load.awaitMorePushes(PUSHES_PER_PHASE);
            cluster.cli().runChecked("drain", node.name());
            assertThat(node.process().stop()).isZero();
            load.awaitMorePushes(PUSHES_PER_PHASE);
            ClusterNode upgraded = compose.createUpgradedNode(node, Program.QUORUMGATE);
            upgraded.start();
            TestCluster.awaitReady(upgraded);
            cluster.cli().runChecked("health", "--wait=60s");
            // Rules need a format that the remaining old nodes cannot read.
            Cli.Result rules = Cli.of(run, List.of(upgraded.address().admin()))
                    .runWithInput(
                            "rules: [{match: 'job=\"none\"', max_groups: 0, expire_after: 1h}]", "rules", "apply", "-");
            assertThat(rules.exitCode() == 0)
                    .as("%s", rules)
                    .isEqualTo(--oldNodes == 0 || revision.equals(FIRST_WITH_RULES));
            // The new fields of a delete command must have no effect while an old node also applies the command.
            assertThat(upgraded.gateway().push("/job/gone", "gone 1\n").status())
                    .isEqualTo(200);
            assertThat(upgraded.gateway()
                            .send("DELETE", "/api/v2/groups?match=job%3D%22gone%22", "")
                            .text())
                    .contains("\"deleted\":1");
        }
        assertThat(balancer.push("/job/none", "").status()).isEqualTo(429);
        load.awaitMorePushes(PUSHES_PER_PHASE);
        // Pushes that the older version rejects are accepted once all members are upgraded.
        assertThat(balancer.push("/job/one", "stated 1\n").status()).isEqualTo(200);
        assertThat(balancer.push("/job/two", "# TYPE stated gauge\nstated 2\n").status())
                .isEqualTo(200);

        assertThat(balancer.delete("/job/one").status()).isEqualTo(202);
        assertThat(cluster.cli()
                        .runChecked("group", "restore", "--match={job=\"one\"}")
                        .out())
                .containsPattern("restored +1");
        scenario.stopAndVerify();
    }

    /** A non-voter accepts pushes, so the voters must not switch to a log format that would make the non-voter exit. */
    @Tag("long")
    @Test
    void oldVersionNonVoterKeepsWorkingAfterVoterUpgrade(TestRun run) throws Exception {
        Program older = OlderBuild.of(FIRST_WITH_RULES);
        TestCluster cluster = run.cluster().nodes(1).program(older).start();
        ClusterNode voter = cluster.leader();
        ClusterNode nonVoter = cluster.addJoiningNode("n2");
        nonVoter.start();
        cluster.cli().runChecked("member", "add", nonVoter.address().toMemberSpec("n2"), "--wait=30s");
        TestCluster.awaitReady(nonVoter);
        assertThat(voter.process().stop()).isZero();

        List<String> flags = List.of(
                "--cluster.node-id=n1",
                "--cluster.initial-members=" + voter.address().toMemberSpec("n1"),
                "--web.listen-address=" + voter.address().http(),
                "--storage.path=" + voter.storage());
        run.newNode("n1-upgraded", flags).start();
        Await.until("the voter is ready", voter.gateway()::isReady);

        for (int i = 0; i < PUSHES_PER_PHASE; i++) {
            assertThat(nonVoter.gateway().push("/job/j", "m " + i + "\n").status())
                    .isEqualTo(200);
            assertThat(nonVoter.gateway().scrapePushed().text()).contains("job=\"j\"} " + i + "\n");
        }

        // The old member could not apply these commands.
        assertThat(voter.gateway().get("/ping/job/j/1").status()).isEqualTo(503);
        assertThat(voter.gateway().push("/job/j", "m one\n").status()).isEqualTo(400);
        Gateway pushgateway = Pushgateway.start(run);
        assertThat(pushgateway.push("/job/old", "calls_total 1\n").status()).isEqualTo(200);
        assertThat(Cli.of(run, List.of(voter.address().admin()))
                        .run("import", pushgateway.url(), "--add-to-totals")
                        .err())
                .contains("needs a newer version on n2");
        assertThat(nonVoter.gateway().push("/job/j", "m 1\n").status()).isEqualTo(200);
    }

    /** A member of the recorded three-node cluster, at its original addresses. */
    private record Member(NodeProcess process, Gateway gateway) {
        static Member of(TestRun run, int number, Path storage) {
            String members = Stream.of(1, 2, 3)
                    .map(i -> "n" + i + "=127.0.0.1:" + (FIRST_PORT + 3 * i - 2) + ":" + (FIRST_PORT + 3 * i - 1))
                    .collect(Collectors.joining(","));
            String http = "127.0.0.1:" + (FIRST_PORT + 3 * number - 3);
            List<String> flags = List.of(
                    "--cluster.node-id=n" + number,
                    "--cluster.initial-members=" + members,
                    "--web.listen-address=" + http,
                    "--shutdown.delay=0s",
                    "--storage.path=" + storage);
            return new Member(run.newNode("n" + number, flags), new Gateway(URI.create("http://" + http)));
        }
    }

    private Response scrape() throws Exception {
        return gateway.get("/metrics?collect%5B%5D=pushed", "text/plain;escaping=allow-utf-8");
    }

    private static void assertStartupFails(NodeProcess node, String... messageParts) throws InterruptedException {
        assertThat(node.awaitExit()).isEqualTo(CANNOT_START);
        assertThat(node.log().lines())
                .last()
                .asString()
                .startsWith("quorumgate serve: ")
                .contains(messageParts);
    }

    private NodeProcess createNode(TestRun run, Path data) {
        return run.newNode(
                "n1",
                List.of(
                        "--web.listen-address=" + address.http(),
                        "--cluster.listen-address=" + address.raft(),
                        "--admin.listen-address=" + address.admin(),
                        "--push.enable-utf8-names",
                        "--storage.path=" + data));
    }

    private static Path unpackDataDirectory(Path version, TestRun run) throws Exception {
        Path directory = run.directory("unpacked");
        Shell.runChecked(List.of("tar", "-xzf", version.resolve("data.tar.gz").toString(), "-C", directory.toString()));
        return directory.resolve("data");
    }

    private static Path findFile(Path directory, String namePattern) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(file -> file.getFileName().toString().matches(namePattern))
                    .findFirst()
                    .orElseThrow();
        }
    }

    /**
     * Returns a copy of the entry with an unsupported log format. The format is the entry's first field: a tag byte and
     * a number below 128.
     */
    private static LogEntryProto withNewerLogFormat(LogEntryProto entry) {
        StateMachineLogEntryProto command = entry.getStateMachineLogEntry();
        byte[] data = command.getLogData().toByteArray();
        data[1] = Byte.parseByte(NEWER_FORMAT);
        return entry.toBuilder()
                .setStateMachineLogEntry(command.toBuilder().setLogData(ByteString.copyFrom(data)))
                .build();
    }

    /**
     * Sets a snapshot's store format to an unsupported version. Drops the metadata record's trailing checksum, which
     * the previous version did not write.
     */
    private static void raiseStoreFormat(Path snapshot) throws Exception {
        RocksDB.loadLibrary();
        try (Options options = new Options();
                RocksDB database = RocksDB.open(options, snapshot.toString())) {
            byte[] meta = database.get(META_KEY);
            byte[] newer = new byte[meta.length - 1 - Long.BYTES];
            System.arraycopy(meta, 0, newer, 0, newer.length);
            newer[1] = Byte.parseByte(NEWER_FORMAT);
            database.put(META_KEY, newer);
        }
    }
}
