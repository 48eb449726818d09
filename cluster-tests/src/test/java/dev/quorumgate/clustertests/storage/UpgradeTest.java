package dev.quorumgate.clustertests.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.cluster.recovery.RecoverySources;
import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Build;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.NodeAddress;
import dev.quorumgate.clustertests.harness.NodeProcess;
import dev.quorumgate.clustertests.harness.Response;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.storage.rocks.GroupStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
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
    static final Path FORMATS = Build.root().resolve("node/src/test/resources/formats");
    private static final int FIRST_PORT_OF_OLDEST_CLUSTER = 11_501;
    private static final int FIRST_PORT_OF_LAGGING_CLUSTER = 11_521;
    private static final String NEWER_FORMAT = "99";
    private static final byte[] META_KEY = {1};

    private final NodeAddress address = NodeAddress.onLoopback();
    private final Gateway gateway = new Gateway(address.httpUri());

    static List<Path> releases() throws IOException {
        return findRecordings(FORMATS.resolve("releases"));
    }

    /** Returns the recordings of the releases, and of the builds between them that changed a format. */
    static List<Path> recordedVersions() throws IOException {
        return findRecordings(FORMATS);
    }

    private static List<Path> findRecordings(Path root) throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            return files.filter(file -> file.endsWith("data.tar.gz"))
                    .map(Path::getParent)
                    .sorted()
                    .toList();
        }
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("releases")
    void opensDataDirectoryOfRelease(Path release, TestRun run) throws Exception {
        startAndPush(createNode(run, unpackDataDirectory(release, run)), release);
    }

    @Test
    void opensDataDirectoryOfOldestVersion(TestRun run) throws Exception {
        opensDataDirectoryOfEarlierVersion(FORMATS.resolve("v0.1"), run);
    }

    /** Also restarts the node, which then reads the files of both versions. */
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

        startAndPush(node, version);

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

    @Tag("long")
    @Test
    void restartsClusterCreatedByEarlierVersion(TestRun run) throws Exception {
        TestCluster cluster = unpackCluster(FORMATS.resolve("v0.1"), FIRST_PORT_OF_OLDEST_CLUSTER, run);

        for (int start = 0; start < 2; start++) {
            cluster.startAll();
            cluster.awaitAllReady();
            for (ClusterNode node : cluster.allNodes()) {
                assertThat(node.gateway().scrapePushed().text())
                        .contains("a{instance=\"\",job=\"before\"} 1\n", "b{instance=\"\",job=\"behind\"} 2\n");
            }
            for (ClusterNode node : cluster.allNodes()) {
                assertThat(node.process().stop()).isZero();
            }
        }
    }

    /** The member n3 receives the entries that it missed from an upgraded leader, and must apply them in format 11. */
    @Test
    void opensStoppedClusterWithLaggingMember(TestRun run) throws Exception {
        Path recording = FORMATS.resolve("v0.5-log11-lagging");
        TestCluster cluster = unpackCluster(recording, FIRST_PORT_OF_LAGGING_CLUSTER, run);

        cluster.startAll();
        cluster.awaitAllReady();

        for (ClusterNode node : cluster.allNodes()) {
            assertThat(node.gateway().scrapePushed().text())
                    .as("on %s", node)
                    .isEqualTo(Files.readString(recording.resolve("scrape.txt")));
            node.log().awaitMessage("the cluster uses log format " + LogFormat.NEWEST);
        }
        assertThat(cluster.node("n3")
                        .gateway()
                        .pushAdd("/job/sums", "calls_total 5\n")
                        .status())
                .isEqualTo(200);
        assertThat(cluster.awaitEqualStates().text()).contains("calls_total{instance=\"\",job=\"sums\"} 15\n");
        cluster.cli().runChecked("verify");
    }

    /** Starts a node on a recorded directory, and asserts that it serves the recorded scrape and accepts a push. */
    private void startAndPush(NodeProcess node, Path recording) throws Exception {
        node.start();
        Await.until("the node is ready", gateway::isReady);

        assertThat(scrape().text()).isEqualTo(Files.readString(recording.resolve("data-scrape.txt")));
        node.log().awaitMessage("the cluster uses log format " + LogFormat.NEWEST);
        assertThat(gateway.push("/job/new", "new 1\n").status()).isEqualTo(200);
    }

    /** Returns a recorded cluster of three at its original ports, which are below the range allocated to tests. */
    private static TestCluster unpackCluster(Path recording, int firstPort, TestRun run) throws Exception {
        Path directory = unpack(recording.resolve("members.tar.gz"), run).resolve("members");
        Map<String, NodeAddress> addresses = new TreeMap<>();
        for (int i = 0; i < 3; i++) {
            int port = firstPort + 3 * i;
            addresses.put("n" + (i + 1), new NodeAddress("127.0.0.1", port, port + 1, port + 2));
        }
        String members = addresses.entrySet().stream()
                .map(member -> member.getValue().toMemberSpec(member.getKey()))
                .collect(Collectors.joining(","));
        List<ClusterNode> nodes = new ArrayList<>();
        addresses.forEach((name, address) -> {
            Path storage = directory.resolve(name);
            List<String> flags = List.of(
                    "--cluster.node-id=" + name,
                    "--cluster.initial-members=" + members,
                    "--web.listen-address=" + address.http(),
                    "--shutdown.delay=0s",
                    "--storage.path=" + storage);
            nodes.add(
                    new ClusterNode(name, run.newNode(name, flags), address, new Gateway(address.httpUri()), storage));
        });
        return TestCluster.of(run.cluster(), nodes);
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

    static Path unpackDataDirectory(Path version, TestRun run) throws Exception {
        return unpack(version.resolve("data.tar.gz"), run).resolve("data");
    }

    private static Path unpack(Path archive, TestRun run) throws Exception {
        Path directory = run.directory("unpacked");
        Shell.runChecked(List.of("tar", "-xzf", archive.toString(), "-C", directory.toString()));
        return directory;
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
