package dev.quorumgate.clustertests.operation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Directories;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.NodeAddress;
import dev.quorumgate.clustertests.harness.NodeProcess;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Goal: a node that cannot start reports the problem and the remedy in one line. It exits with code 2 for invalid
 * flags, and 1 for all other causes.
 *
 * <p>Method: the test starts real node processes, and reads their last output line.
 */
@ClusterTest
@Tag("long")
class StartupErrorsTest {
    private static final int CANNOT_START = 1;
    private static final int USAGE = 2;

    @ParameterizedTest(name = "{0}")
    @MethodSource("invalidFlags")
    void reportsInvalidFlags(String name, List<String> flags, List<String> lines, TestRun run) throws Exception {
        NodeProcess node = run.newNode("n1", flags);

        node.start();

        assertThat(node.awaitExit()).isEqualTo(USAGE);
        assertThat(node.log().lines()).containsExactlyElementsOf(lines);
    }

    static Stream<Arguments> invalidFlags() {
        return Stream.of(
                Arguments.of(
                        "unknown flag",
                        List.of("--web.listen-adress=:1"),
                        List.of("quorumgate serve: --web.listen-adress: unknown flag; did you mean"
                                + " --web.listen-address?")),
                Arguments.of(
                        "member list without this node",
                        List.of("--cluster.node-id=n4", "--cluster.initial-members=n1=h1:1,n2=h2:1,n3=h3:1"),
                        List.of("quorumgate serve: --cluster.node-id: 'n4' is not in --cluster.initial-members;"
                                + " expected one of n1, n2, n3")),
                Arguments.of(
                        "several problems",
                        List.of("--log.level=loud", "--push.timeout=soon", "--storage.path=/nowhere", "serve"),
                        List.of(
                                "quorumgate serve: unexpected argument 'serve'; flags begin with --",
                                "quorumgate serve: --push.timeout: expected a duration such as 500ms, 15s or 1m30s, from"
                                        + " 100ms to 300s, got 'soon'",
                                "quorumgate serve: --log.level: expected one of debug, info, warn, error, got 'loud'")));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("listenFlags")
    void reportsPortInUse(String flag, TestRun run) throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String address = "127.0.0.1:" + taken.getLocalPort();
            NodeProcess node = createStandaloneNode(run, "n1", NodeAddress.onLoopback(), flag + "=" + address);

            node.start();

            assertStartupFails(
                    node, flag + ": cannot listen on", address, "Address already in use", "stop the process");
        }
    }

    static Stream<String> listenFlags() {
        return Stream.of("--web.listen-address", "--cluster.listen-address", "--admin.listen-address");
    }

    @Test
    void checksFlagsAndAddressesWithoutStarting(TestRun run) throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            NodeAddress free = NodeAddress.onLoopback();
            int port = taken.getLocalPort();

            NodeProcess good = createStandaloneNode(run, "good", free, "--check");
            good.start();
            NodeProcess bad =
                    createStandaloneNode(run, "bad", free, "--check", "--web.listen-address=127.0.0.1:" + port);
            bad.start();

            assertThat(good.awaitExit()).isZero();
            assertThat(good.log().lines()).containsExactly("quorumgate serve: the check passed");
            assertThat(run.directory("data")).isEmptyDirectory();
            assertStartupFails(
                    bad,
                    "Address already in use",
                    "another address, for example with --web.listen-address=127.0.0.1:" + (port + 1),
                    "quorumgate import http://localhost:" + port);
        }
    }

    @Test
    void checkFlagReportsAllStartupProblems(TestRun run) throws Exception {
        Path files = run.directory("files");
        Path web = Files.writeString(
                files.resolve("web.yml"), "http_server_config: {headers: {Cache-Control: no-store}}\n");
        NodeProcess check = createStandaloneNode(
                run,
                "check",
                NodeAddress.onLoopback(),
                "--check",
                "--web.config.file=" + web,
                "--cluster.tls-cert-file=" + files.resolve("gone.pem"),
                "--cluster.tls-key-file=" + web,
                "--cluster.tls-ca-file=" + web,
                "--storage.path=" + web.resolve("data"),
                "--persistence.file=" + web);

        check.start();

        assertThat(check.awaitExit()).isEqualTo(CANNOT_START);
        assertThat(String.join("\n", check.log().lines()))
                .containsSubsequence(
                        "Cache-Control", "gone.pem", "is not a directory", "not a Pushgateway persistence file");
    }

    @Test
    void checkFlagValidatesDataDirectory(TestRun run) throws Exception {
        NodeAddress address = NodeAddress.onLoopback();
        Gateway gateway = new Gateway(address.httpUri());
        NodeProcess node = createStandaloneNode(run, "node", address, "--raft.snapshot-entries=10");
        node.start();
        Await.until("the node is ready", gateway::isReady);
        for (int i = 0; i < 20; i++) {
            gateway.push("/job/a", "m 1\n");
        }
        NodeProcess whileRunning = createStandaloneNode(run, "while-running", address, "--check=config");
        whileRunning.start();
        assertThat(whileRunning.awaitExit()).isZero();
        node.stop();

        NodeProcess check = createStandaloneNode(run, "check", address, "--check");
        check.start();
        assertThat(check.awaitExit()).isZero();
        NodeProcess otherName = createStandaloneNode(run, "other-name", address, "--check", "--cluster.node-id=n2");
        otherName.start();
        assertStartupFails(otherName, "belongs to node 'n1'");
        try (Stream<Path> files = Files.walk(run.directory("data").resolve("raft"))) {
            for (Path table :
                    files.filter(file -> file.toString().endsWith(".sst")).toList()) {
                Files.write(table, new byte[(int) Files.size(table)]);
            }
        }
        check.start();
        assertStartupFails(check, "snapshot", "is unusable");
    }

    @Test
    void reportsTruncatedPushgatewayPersistenceFile(TestRun run) throws Exception {
        Path file = Files.write(run.directory("volume").resolve("pg.data"), new byte[] {41, -1, -115, 4});
        NodeProcess node = createStandaloneNode(run, "n1", NodeAddress.onLoopback(), "--persistence.file=" + file);

        node.start();

        assertStartupFails(node, "--persistence.file: '" + file + "' is truncated", "move it away");
    }

    @Test
    void reportsProcessThatLocksDataDirectory(TestRun run) throws Exception {
        NodeAddress address = NodeAddress.onLoopback();
        NodeProcess first = createStandaloneNode(run, "first", address);
        first.start();
        Await.until("the first node is ready", new Gateway(address.httpUri())::isReady);
        NodeProcess second = createStandaloneNode(run, "second", NodeAddress.onLoopback());

        second.start();

        assertStartupFails(second, "data directory '", "is in use by process " + first.pid(), "--storage.path");
        assertThat(first.isRunning()).isTrue();
    }

    @Test
    void rejectsDataDirectoryOfAnotherNodeOrCluster(TestRun run) throws Exception {
        NodeAddress address = NodeAddress.onLoopback();
        NodeProcess owner = createStandaloneNode(run, "owner", address);
        owner.start();
        Await.until("the owner is ready", new Gateway(address.httpUri())::isReady);
        owner.stop();
        NodeProcess otherName = createStandaloneNode(run, "other-name", address, "--cluster.node-id=n2");
        NodeProcess otherCluster = createStandaloneNode(
                run, "other-cluster", address, "--cluster.initial-members=n1=127.0.0.1:1:2,n2=127.0.0.1:3:4");

        otherName.start();
        assertStartupFails(otherName, "belongs to node 'n1' but this node was started as 'n2'", "--cluster.node-id=n1");

        otherCluster.start();
        assertStartupFails(
                otherCluster, "belongs to node 'n1' of a single-node cluster", "without --cluster.initial-members");
    }

    @Test
    void rejectsRegularFileAsDataDirectory(TestRun run) throws Exception {
        Path file = Files.createFile(run.directory("files").resolve("data"));
        NodeProcess node = createStandaloneNode(run, "n1", NodeAddress.onLoopback(), "--storage.path=" + file);

        node.start();

        assertStartupFails(node, "data directory '" + file + "' is not a directory", "--storage.path");
    }

    @Test
    void reportsUnwritableDataDirectory(TestRun run) throws Exception {
        Path directory = run.directory("locked");
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("r-xr-xr-x"));
        NodeProcess node =
                run.newUnprivilegedNode("n1", flagsWithDefaults(NodeAddress.onLoopback(), directory.resolve("data")));

        node.start();

        assertStartupFails(
                node, "data directory '" + directory + "/data' is not writable for user '", "change its owner");
    }

    @Test
    void configCheckOnlyWarnsOfUnwritableDataDirectory(TestRun run) throws Exception {
        Path directory = run.directory("locked");
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("r-xr-xr-x"));
        NodeProcess check = run.newUnprivilegedNode(
                "check", flagsWithDefaults(NodeAddress.onLoopback(), directory, "--check=config"));

        check.start();

        assertThat(check.awaitExit()).isZero();
        assertThat(check.log().lines())
                .hasSize(2)
                .first()
                .asString()
                .contains("warning: data directory '" + directory + "' is not writable");
    }

    @Test
    void reportsDifferentMemberLists(TestRun run) throws Exception {
        NodeAddress address1 = NodeAddress.onLoopback();
        NodeAddress address2 = NodeAddress.onLoopback();
        String common = "--cluster.initial-members=n1=" + address1.raft() + ":" + address1.adminPort() + ",n2="
                + address2.raft() + ":" + address2.adminPort();
        NodeProcess n1 = createMember(run, "n1", address1, common + ",n3=127.0.0.1:1:2");
        NodeProcess n2 = createMember(run, "n2", address2, common + ",n3=127.0.0.1:3:4");

        n1.start();
        n2.start();

        // The node that calls its peer first exits first, possibly before the peer can call it.
        Await.until("one of them has ended", () -> !n1.isRunning() || !n2.isRunning());
        boolean isFirst = !n1.isRunning();
        assertStartupFails(
                isFirst ? n1 : n2,
                "member lists differ",
                "n3=127.0.0.1:1:2",
                "n3=127.0.0.1:3:4",
                isFirst ? "'n2' at " + address2.admin() : "'n1' at " + address1.admin());
        n1.killIfRunning();
        n2.killIfRunning();
    }

    @Test
    void memberWithWipedDataDirectoryFailsToStart(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().start();
        ClusterNode wiped = cluster.followers().get(0);
        wiped.process().stop();
        Directories.delete(wiped.storage());

        wiped.start();

        assertStartupFails(
                wiped.process(),
                "member '" + wiped + "' is known to '",
                "with a different data directory",
                "must not vote again under its old name",
                "Put the old data directory back");
        assertThat(cluster.leader().gateway().push("/job/a", "m 1\n").status()).isEqualTo(200);
    }

    /**
     * Creates a standalone node without starting it. All standalone nodes of a test share one data directory, unless a
     * flag overrides the path.
     */
    private static NodeProcess createStandaloneNode(TestRun run, String name, NodeAddress address, String... flags) {
        return run.newNode(name, flagsWithDefaults(address, run.directory("data"), flags));
    }

    private static NodeProcess createMember(TestRun run, String name, NodeAddress address, String members) {
        return run.newNode(
                name,
                List.of(
                        "--cluster.node-id=" + name,
                        members,
                        "--web.listen-address=" + address.http(),
                        "--storage.path=" + run.directory(name)));
    }

    /** Returns the given flags, plus defaults for any listen address or storage path that they do not set. */
    private static List<String> flagsWithDefaults(NodeAddress address, Path storage, String... overrides) {
        List<String> flags = new ArrayList<>(Arrays.asList(overrides));
        for (String defaultFlag : List.of(
                "--web.listen-address=" + address.http(),
                "--cluster.listen-address=" + address.raft(),
                "--admin.listen-address=" + address.admin(),
                "--storage.path=" + storage)) {
            String name = defaultFlag.substring(0, defaultFlag.indexOf('=') + 1);
            if (flags.stream().noneMatch(flag -> flag.startsWith(name))) {
                flags.add(defaultFlag);
            }
        }
        return flags;
    }

    private static void assertStartupFails(NodeProcess node, String... messageParts) throws InterruptedException {
        assertThat(node.awaitExit()).isEqualTo(CANNOT_START);
        assertThat(node.log().lines())
                .last()
                .asString()
                .startsWith("quorumgate serve: ")
                .contains(messageParts);
    }
}
