package dev.quorumgate.clustertests.operation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Certificates;
import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.RaftPort;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.proxy.LoadBalancer;
import dev.quorumgate.clustertests.history.PushLoad;
import dev.quorumgate.clustertests.history.Scenario;
import dev.quorumgate.common.tls.MutualTls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: with TLS, only nodes and operators with a valid certificate have access, both sides report why a connection was
 * rejected, and certificates and CAs can be rotated without downtime.
 *
 * <p>Method: each of three nodes has its own TLS files, which are replaced under load. Nodes and operators connect with
 * valid, untrusted and expired certificates, and with none.
 */
@ClusterTest
public class TlsClusterTest {
    private static final int CANNOT_START = 1;
    private static final int REMOVED = 12;
    /** A CLI timeout that is long enough for the slowest test machine to connect. */
    private static final String LONG_TIMEOUT = "--timeout=60s";

    private static final int USAGE = 2;
    private static final int UNREACHABLE = 4;
    private static final int AUTHENTICATION = 7;
    private static final int PUSHES = 60;
    private static final List<String> NAMES = List.of("n1", "n2", "n3");

    @Test
    @Tag("long")
    void rotatesCertificatesAndCasUnderLoad(TestRun run) throws Exception {
        Certificates old = Certificates.create(run.directory("old"), "n1", "n2", "n3", "olga");
        Certificates next = Certificates.create(run.directory("next"), "n1", "n2", "n3", "olga");
        TestCluster.Builder builder = run.cluster().flags("--shutdown.delay=1s");
        for (String name : NAMES) {
            installCertificates(run, name, old);
            Files.copy(old.ca(), tlsFile(run, name, "ca.crt"));
            builder.nodeFlags(name, tlsFlagsForPort(run, name, "cluster", "node"));
        }
        TestCluster cluster = builder.start();
        Scenario scenario = Scenario.start(run, cluster);
        PushLoad load = scenario.startLoad(
                LoadBalancer.startRoundRobin(run, cluster.allNodes()).gateway());
        load.awaitMorePushes(PUSHES);
        operatorCli(cluster, old, "olga").runChecked("status", LONG_TIMEOUT);

        String caBundle = Files.readString(old.ca()) + Files.readString(next.ca());
        for (ClusterNode node : cluster.allNodes()) {
            Files.writeString(tlsFile(run, node.name(), "ca.crt"), caBundle);
            awaitReloads(node, 1);
        }
        load.awaitMorePushes(PUSHES);
        for (ClusterNode node : cluster.allNodes()) {
            installCertificates(run, node.name(), next);
            awaitReloads(node, 2);
        }
        restart(cluster.node("n3"));
        load.awaitMorePushes(PUSHES);
        for (ClusterNode node : cluster.allNodes()) {
            Files.copy(next.ca(), tlsFile(run, node.name(), "ca.crt"), StandardCopyOption.REPLACE_EXISTING);
            awaitReloads(node, 3);
        }
        // A new leader opens new connections, and must not resume sessions with its old certificate.
        operatorCli(cluster, next, "olga")
                .runChecked("leader", "transfer", cluster.followers().get(0).name(), LONG_TIMEOUT);
        load.awaitMorePushes(PUSHES);
        // After these restarts, every pair of nodes has reconnected.
        restart(cluster.node("n1"));
        restart(cluster.node("n2"));
        load.awaitMorePushes(PUSHES);

        operatorCli(cluster, next, "olga").runChecked("status", LONG_TIMEOUT);
        // The client must trust the new CA, or it would reject the node before the node can reject it.
        Cli outdated = operatorCli(cluster, old, "olga")
                .withEnv("QUORUMGATE_TLS_CA_FILE", next.ca().toString());
        assertAuthenticationFails(outdated.run("status", LONG_TIMEOUT), "does not accept our certificate");
        scenario.stopAndVerify();
    }

    @Tag("long")
    @Test
    void rejectsInvalidCertificatesAndReportsReasonOnBothSides(TestRun run) throws Exception {
        Certificates members = Certificates.create(run.directory("members"), "n1", "n2", "n3", "n4");
        Certificates operators = Certificates.create(run.directory("operators"), "n1", "n2", "n3", "n4", "olga");
        operators.issue(-1, "expired");
        Certificates untrusted = Certificates.create(run.directory("strange"), "n1", "n2", "olga");
        TestCluster cluster = startTlsCluster(run, members, operators);
        Cli olga = operatorCli(cluster, operators, "olga");

        assertAdminCommandsSucceed(cluster, olga);
        assertOperatorsNeedCertificate(cluster, operators, untrusted);
        assertRaftPortAcceptsOnlyMembers(cluster.leader(), members, List.of(operators, untrusted));
        assertNodesJoin(run, cluster, olga, members, operators);
        assertMembersNeedCertificate(run, cluster, members, untrusted);
    }

    /**
     * Asserts that CLI commands that involve other nodes succeed over TLS, and that the nodes' mutual port checks are
     * not logged as rejected connections.
     */
    private static void assertAdminCommandsSucceed(TestCluster cluster, Cli olga) throws Exception {
        ClusterNode follower = cluster.followers().get(0);
        Cli anyNode = olga.withEnv("QUORUMGATE_ENDPOINTS", follower.address().admin());

        assertThat(anyNode.run("doctor", LONG_TIMEOUT).out())
                .doesNotContain("no answer", "no response", "no connection");
        assertThat(anyNode.runChecked("verify", LONG_TIMEOUT).out()).contains("equal", "yes");
        anyNode.runChecked("snapshot", "create", LONG_TIMEOUT);
        anyNode.runChecked("leader", "transfer", follower.name(), LONG_TIMEOUT);

        for (ClusterNode node : cluster.allNodes()) {
            assertThat(node.log().lines()).noneMatch(line -> line.contains("rejected a connection"));
        }
    }

    private static void assertOperatorsNeedCertificate(
            TestCluster cluster, Certificates operators, Certificates untrusted) throws Exception {
        Cli plaintextCli = cluster.cli();
        Cli anonymous =
                plaintextCli.withEnv("QUORUMGATE_TLS_CA_FILE", operators.ca().toString());
        Cli untrustedCli = anonymous
                .withEnv(
                        "QUORUMGATE_TLS_CERT_FILE",
                        untrusted.certificate("olga").toString())
                .withEnv("QUORUMGATE_TLS_KEY_FILE", untrusted.key("olga").toString());

        assertAuthenticationFails(anonymous.run("status", LONG_TIMEOUT), "needs a client certificate");
        assertAuthenticationFails(untrustedCli.run("status", LONG_TIMEOUT), "does not accept our certificate");
        assertAuthenticationFails(
                operatorCli(cluster, operators, "expired").run("status", LONG_TIMEOUT),
                "does not accept our certificate");
        assertAuthenticationFails(
                operatorCli(cluster, untrusted, "olga").run("status", LONG_TIMEOUT), "is not signed by a CA in");
        assertThat(plaintextCli.run("status").exitCode()).isIn(UNREACHABLE, AUTHENTICATION);
        awaitLogMessageOnAnyNode(cluster, "it does not speak TLS");
        awaitLogMessageOnAnyNode(cluster, "the certificate of CN=olga, issued by CN=Quorumgate authority");
        awaitLogMessageOnAnyNode(cluster, "the certificate of CN=expired expired on ");
        awaitLogMessageOnAnyNode(cluster, "this port needs a client certificate");
        assertThat(plaintextCli.run("status", "--tls-cert-file=x").exitCode()).isEqualTo(USAGE);
    }

    /**
     * Waits until any node logs the message. The node is not known in advance, because the CLI tries the next endpoint
     * if the first is slow.
     */
    private static void awaitLogMessageOnAnyNode(TestCluster cluster, String message) {
        Await.until(
                "a node's log says '" + message + "'",
                () -> cluster.allNodes().stream().anyMatch(node -> node.log().contains(message)));
    }

    private static void assertRaftPortAcceptsOnlyMembers(
            ClusterNode node, Certificates members, List<Certificates> otherCas) throws Exception {
        assertThat(RaftPort.accepts(node, loadNodeCredentials(members, members)))
                .isTrue();
        assertThat(RaftPort.accepts(node, MutualTls.loadForClient(members.ca(), Optional.empty())))
                .isFalse();
        for (Certificates issuer : otherCas) {
            assertThat(RaftPort.accepts(node, loadNodeCredentials(members, issuer)))
                    .as("%s", issuer.ca())
                    .isFalse();
        }
    }

    private static MutualTls loadNodeCredentials(Certificates trusted, Certificates issuer) throws IOException {
        return MutualTls.loadForClient(
                trusted.ca(), Optional.of(new MutualTls.KeyPairFiles(issuer.certificate("n1"), issuer.key("n1"))));
    }

    private static void assertNodesJoin(
            TestRun run, TestCluster cluster, Cli olga, Certificates members, Certificates operators) throws Exception {
        installCertificates(run, "n4", members, operators);
        ClusterNode newNode = cluster.addJoiningNode("n4", tlsFlags(run, "n4"));
        String memberSpec = newNode.address().toMemberSpec("n4");
        assertThat(olga.runChecked("member", "add", memberSpec, "--dry-run", LONG_TIMEOUT)
                        .out())
                .contains(" --cluster.tls-cert-file=ITS_CERTIFICATE ", " --admin.tls-ca-file=AUTHORITIES ");
        ClusterNode leaving = cluster.node("n3");

        newNode.start();
        olga.runChecked("member", "replace", "n3", memberSpec, "--wait=60s", LONG_TIMEOUT);

        TestCluster.awaitReady(newNode);
        assertThat(leaving.process().awaitExit()).isEqualTo(REMOVED);
        cluster.unregister(leaving);
    }

    /**
     * Asserts that the cluster rejects a member whose certificate comes from an untrusted CA, although that member
     * trusts both CAs.
     */
    private static void assertMembersNeedCertificate(
            TestRun run, TestCluster cluster, Certificates members, Certificates untrusted) throws Exception {
        ClusterNode changed = cluster.followers().get(0);
        changed.process().stop();
        Files.copy(
                untrusted.certificate("n2"),
                tlsFile(run, changed.name(), "node.crt"),
                StandardCopyOption.REPLACE_EXISTING);
        Files.copy(untrusted.key("n2"), tlsFile(run, changed.name(), "node.key"), StandardCopyOption.REPLACE_EXISTING);
        Files.writeString(
                tlsFile(run, changed.name(), "ca.crt"),
                Files.readString(members.ca()) + Files.readString(untrusted.ca()));
        changed.start();

        changed.log().awaitMessage("does not accept our certificate");
        for (ClusterNode other : cluster.nodesExcept(changed)) {
            other.log().awaitMessage("admin port: rejected a connection from 127.0.0.1:");
            other.log().awaitMessage("the certificate of CN=n2, issued by CN=Quorumgate authority");
        }
        ClusterNode leader = TestCluster.leaderAmong(cluster.nodesExcept(changed));
        assertThat(leader.gateway().push("/job/tls", "m 1\n").status()).isEqualTo(200);
        assertThat(changed.gateway().isReady()).isFalse();
        run.logNote(String.join("\n", changed.log().linesSinceStartup()));

        changed.process().stop();
        installCertificates(run, changed.name(), members);
        changed.start();
        TestCluster.awaitReady(changed);
        cluster.awaitEqualStates();
    }

    @Tag("long")
    @Test
    void failsToStartWithExpiredCertificate(TestRun run) throws Exception {
        Certificates expired = Certificates.create(run.directory("expired"), "n2");
        expired.issue(-1, "n1");
        installCertificates(run, "n1", expired);
        Files.copy(expired.ca(), tlsFile(run, "n1", "ca.crt"));
        TestCluster cluster = run.cluster()
                .nodes(1)
                .nodeFlags("n1", tlsFlagsForPort(run, "n1", "cluster", "node"))
                .build();
        ClusterNode node = cluster.node("n1");

        node.start();

        assertThat(node.process().awaitExit()).isEqualTo(CANNOT_START);
        assertThat(node.log().lines())
                .last()
                .asString()
                .startsWith("quorumgate serve: --cluster.tls-cert-file: file '")
                .contains("would be rejected by all other nodes: the certificate of CN=n1 expired on ");
    }

    private static void assertAuthenticationFails(Cli.Result result, String reason) {
        assertThat(result.exitCode()).as(result.toString()).isEqualTo(AUTHENTICATION);
        assertThat(result.err()).contains(reason);
        assertThat(result.out()).isEmpty();
    }

    private static void awaitReloads(ClusterNode node, int times) {
        Await.until(
                node + " has reloaded its files, time " + times,
                () -> node.log().lines().stream()
                                .filter(line -> line.contains("certificate and CAs reloaded"))
                                .count()
                        >= times);
    }

    /** Restarts a node to force new TLS handshakes, because existing connections survive changes to the TLS files. */
    private static void restart(ClusterNode node) throws Exception {
        assertThat(node.process().stop()).isZero();
        node.start();
        TestCluster.awaitReady(node);
    }

    @Tag("long")
    @Test
    void reloadsRenewedCertificateAndCaSeparatelyWithoutError(TestRun run) throws Exception {
        Path tls = run.directory("tls");
        TestCluster cluster = run.cluster()
                .flags(tlsFlagsForPort(run, "all", "cluster", "node"))
                .build();
        Cli cli = Cli.of(run, List.of(cluster.node("n1").address().admin()));
        cli.runChecked("tls", "init", "--dir=" + tls);
        cli.runChecked("tls", "node", "host1", "--dir=" + tls);
        cli.runChecked("tls", "operator", "alice", "--dir=" + tls);
        Files.copy(tls.resolve("host1/ca.crt"), tlsFile(run, "all", "ca.crt"));
        Files.copy(tls.resolve("host1/tls.crt"), tlsFile(run, "all", "node.crt"));
        Files.copy(tls.resolve("host1/tls.key"), tlsFile(run, "all", "node.key"));
        cluster.startAll();
        ClusterNode node = cluster.node("n1");
        TestCluster.awaitReady(node);
        cli.withEnv("QUORUMGATE_TLS_CA_FILE", "overridden")
                .runChecked("member", "list", "--tls-dir=" + tls.resolve("alice"));

        cli.runChecked("tls", "renew", "--authority", "--dir=" + tls);
        Files.write(tlsFile(run, "all", "node.crt"), Files.readAllBytes(tls.resolve("host1/tls.crt")));
        node.log().awaitMessage("CAs reloaded");
        Files.write(tlsFile(run, "all", "ca.crt"), Files.readAllBytes(tls.resolve("host1/ca.crt")));
        Await.until(
                "the second reload",
                () -> node.log().lines().stream()
                                .filter(line -> line.contains("CAs reloaded"))
                                .count()
                        == 2);

        assertThat(node.log().lines()).noneMatch(line -> line.contains("unusable"));
        cli.withEnv("QUORUMGATE_TLS_DIR", tls.resolve("alice").toString()).runChecked("verify");
    }

    private static TestCluster startTlsCluster(TestRun run, Certificates members, Certificates operators)
            throws Exception {
        TestCluster.Builder builder = run.cluster();
        for (String name : NAMES) {
            installCertificates(run, name, members, operators);
            builder.nodeFlags(name, tlsFlags(run, name));
        }
        return builder.start();
    }

    /** Returns a node's TLS flags for the cluster and admin ports, with a separate CA for operators. */
    private static String[] tlsFlags(TestRun run, String name) {
        return Stream.of(tlsFlagsForPort(run, name, "cluster", "node"), tlsFlagsForPort(run, name, "admin", "admin"))
                .flatMap(Stream::of)
                .toArray(String[]::new);
    }

    private static String[] tlsFlagsForPort(TestRun run, String name, String port, String file) {
        String ca = file.equals("node") ? "ca.crt" : "admin-ca.crt";
        return new String[] {
            "--" + port + ".tls-cert-file=" + tlsFile(run, name, file + ".crt"),
            "--" + port + ".tls-key-file=" + tlsFile(run, name, file + ".key"),
            "--" + port + ".tls-ca-file=" + tlsFile(run, name, ca)
        };
    }

    private static void installCertificates(TestRun run, String name, Certificates members, Certificates operators)
            throws IOException {
        installCertificates(run, name, members);
        Files.copy(members.ca(), tlsFile(run, name, "ca.crt"));
        Files.copy(operators.certificate(name), tlsFile(run, name, "admin.crt"));
        Files.copy(operators.key(name), tlsFile(run, name, "admin.key"));
        Files.copy(operators.ca(), tlsFile(run, name, "admin-ca.crt"));
    }

    private static void installCertificates(TestRun run, String name, Certificates certificates) throws IOException {
        Files.copy(certificates.certificate(name), tlsFile(run, name, "node.crt"), StandardCopyOption.REPLACE_EXISTING);
        Files.copy(certificates.key(name), tlsFile(run, name, "node.key"), StandardCopyOption.REPLACE_EXISTING);
    }

    private static Path tlsFile(TestRun run, String name, String file) {
        return run.directory(name + ".tls").resolve(file);
    }

    private static Cli operatorCli(TestCluster cluster, Certificates certificates, String name) {
        return cluster.cli()
                .withEnv("QUORUMGATE_TLS_CA_FILE", certificates.ca().toString())
                .withEnv(
                        "QUORUMGATE_TLS_CERT_FILE",
                        certificates.certificate(name).toString())
                .withEnv("QUORUMGATE_TLS_KEY_FILE", certificates.key(name).toString());
    }
}
