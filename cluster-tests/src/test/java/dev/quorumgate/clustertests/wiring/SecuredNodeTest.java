package dev.quorumgate.clustertests.wiring;

import static dev.quorumgate.clustertests.wiring.Nodes.requireOk;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.RaftPort;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.common.tls.MutualTls;
import dev.quorumgate.common.tls.PemFiles;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Goal: a node uses its certificates and its web configuration, and watches their files.
 *
 * <p>Method: each rejection has a control that differs only in its credentials, and is accepted.
 */
@ClusterTest
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SecuredNodeTest {
    private static final int AUTHENTICATION = 7;
    private static final String WEB_CONFIG = """
            tls_server_config: {cert_file: web/tls.crt, key_file: web/tls.key}
            basic_auth_users: {etl: $2y$08$FLJh5iU8hlHFWClewr2ptu5SmVZW629AzzWl/KhzBP7aq3.lwLci2}
            """;

    private Path tls;
    private ClusterNode node;
    private Gateway gateway;

    @BeforeAll
    void startNode(TestRun run) throws Exception {
        tls = run.directory("tls");
        InProcessCli.OFFLINE.runChecked("tls", "init", "--dir=" + tls);
        InProcessCli.OFFLINE.runChecked("tls", "node", "member", "--dir=" + tls);
        InProcessCli.OFFLINE.runChecked("tls", "node", "web", "--dir=" + tls);
        InProcessCli.OFFLINE.runChecked("tls", "operator", "alice", "--dir=" + tls);
        InProcessCli.OFFLINE.runChecked("tls", "init", "--dir=" + tls.resolve("other"));
        InProcessCli.OFFLINE.runChecked("tls", "node", "stranger", "--dir=" + tls.resolve("other"));
        // With two members, readiness shows that outgoing connections use TLS too.
        TestCluster cluster = run.cluster()
                .nodes(2)
                .flags("--cluster.tls-dir=" + tls.resolve("member"))
                .nodeFlags("n1", "--web.config.file=" + Files.writeString(tls.resolve("web.yml"), WEB_CONFIG))
                .build();
        cluster.startAll();
        node = cluster.node("n1");
        gateway = connectAs("etl:secret");
        Await.until("the node is ready", gateway::isReady);
    }

    @Test
    void raftPortRequiresClientCertificate() throws Exception {
        MutualTls anonymous = MutualTls.loadForClient(tls.resolve("ca.crt"), Optional.empty());

        assertThat(RaftPort.accepts(node, loadCredentials("member"))).isTrue();
        assertThat(RaftPort.accepts(node, anonymous)).isFalse();
        awaitRaftPortRejection("it has no certificate");
    }

    @ParameterizedTest
    @CsvSource({"other/stranger, CN=stranger", "alice, CN=alice"})
    void raftPortRejectsCertificateOfOtherCaOrOfOperator(String directory, String subject) throws Exception {
        assertThat(RaftPort.accepts(node, loadCredentials("member"))).isTrue();
        assertThat(RaftPort.accepts(node, loadCredentials(directory))).isFalse();
        awaitRaftPortRejection(subject);
    }

    @Test
    void adminPortRequiresClientCertificate() {
        InProcessCli.of(node).runChecked("status", "--tls-dir=" + tls.resolve("alice"));

        Cli.Result anonymous = InProcessCli.of(node).run("status", "--tls-ca-file=" + tls.resolve("ca.crt"));

        assertThat(anonymous.exitCode()).isEqualTo(AUTHENTICATION);
        assertThat(anonymous.err()).contains("needs a client certificate");
    }

    @Test
    void webPortRequiresPassword() throws Exception {
        requireOk(gateway.push("/job/a", "m 1\n"));

        assertThat(connectAs("etl:wrong").push("/job/a", "m 1\n").status()).isEqualTo(401);
    }

    @ParameterizedTest
    @ValueSource(strings = {"clients", "nodes", "operators"})
    void exposesCertificateExpiry(String use) throws Exception {
        String series = "quorumgate_certificate_expiry_timestamp_seconds{instance=\"n1\",use=\"" + use + "\"}";

        assertThat(gateway.nodeMetrics().value(series))
                .isGreaterThan((double) Instant.now().getEpochSecond());
    }

    @ParameterizedTest
    @ValueSource(strings = {"member/tls.key", "web.yml"})
    void raisesAlarmWhileFileIsInvalid(String name) throws Exception {
        Path file = tls.resolve(name);
        String valid = Files.readString(file);

        Files.writeString(file, "invalid");
        try {
            Await.until("the alarm is raised", this::hasBadConfigAlarm);
        } finally {
            Files.writeString(file, valid);
        }

        Await.until("the alarm is cleared", () -> !hasBadConfigAlarm());
    }

    private boolean hasBadConfigAlarm() throws Exception {
        return gateway.nodeMetrics().samples().keySet().stream().anyMatch(series -> series.contains("bad_config"));
    }

    private Gateway connectAs(String credentials) {
        return Gateway.withTlsAndAuth(URI.create("https://" + node.address().http()), credentials);
    }

    private MutualTls loadCredentials(String directory) throws IOException {
        PemFiles files = PemFiles.inDirectory(tls.resolve(directory));
        return MutualTls.loadForClient(
                tls.resolve("ca.crt"), Optional.of(new MutualTls.KeyPairFiles(files.certificate(), files.key())));
    }

    private void awaitRaftPortRejection(String reason) {
        Await.untilAsserted(
                "the log has the reason",
                () -> assertThat(node.log().lines())
                        .anyMatch(
                                line -> line.contains("cluster port: rejected a connection") && line.contains(reason)));
    }
}
