package dev.quorumgate.clustertests.operation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.FreePorts;
import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Certificates;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestRun;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Goal: with the JDK's engine, each port chooses ChaCha20 unless it is disabled, and still serves clients that lack it.
 *
 * <p>Method: OpenSSL connects to all ports of a node.
 */
@ClusterTest
class CipherOrderTest {
    private static final String AES = "TLS_AES_256_GCM_SHA384";
    private static final String CHACHA20 = "TLS_CHACHA20_POLY1305_SHA256";

    @ParameterizedTest
    @Tag("long")
    @CsvSource({"'', " + CHACHA20, "ChaCha20-Poly1305, " + AES})
    void prefersChaCha20UnlessDisabled(String disabled, String preferred, TestRun run) throws Exception {
        Certificates tls = Certificates.create(run.directory("tls"), "n1");
        Path webConfig = Files.writeString(
                run.directory("tls").resolve("web.yml"), "tls_server_config: {cert_file: n1.crt, key_file: n1.key}\n");
        Path security = Files.writeString(
                run.directory("tls").resolve("java.security"), "jdk.tls.disabledAlgorithms=" + disabled);
        String options = "-Djava.security.properties=" + security;
        String otlp = "127.0.0.1:" + FreePorts.allocate();
        ClusterNode node = run.cluster()
                .nodes(1)
                .commandPrefix("n1", List.of("env", "_JAVA_OPTIONS=" + options))
                .flags(
                        "--web.config.file=" + webConfig,
                        "--otlp.grpc-listen-address=" + otlp,
                        "--cluster.tls-cert-file=" + tls.certificate("n1"),
                        "--cluster.tls-key-file=" + tls.key("n1"),
                        "--cluster.tls-ca-file=" + tls.ca())
                .build()
                .node("n1");
        startAndAwaitReady(node);

        for (String address : List.of(
                node.address().http(), node.address().raft(), node.address().admin(), otlp)) {
            assertThat(negotiateCipher(address, AES + ":" + CHACHA20))
                    .as(address)
                    .contains("Cipher is " + preferred);
            assertThat(negotiateCipher(address, AES)).as(address).contains("Cipher is " + AES);
        }
    }

    /**
     * Performs a TLS handshake with OpenSSL, and returns the output line that names the cipher. The remaining output
     * can contain binary HTTP/2 frames.
     */
    private static String negotiateCipher(String address, String suites) throws Exception {
        String line = "openssl s_client -alpn h2 -connect $0 -ciphersuites $1 </dev/null 2>&1 | grep -a 'Cipher is'";
        return Shell.run(List.of("sh", "-c", line, address, suites)).output();
    }

    @Test
    @Tag("long")
    void prefersAesIfWebConfigListsCipherSuites(TestRun run) throws Exception {
        Certificates.create(run.directory("tls"), "n1");
        Path webConfig = Files.writeString(
                run.directory("tls").resolve("web.yml"),
                "tls_server_config: {cert_file: n1.crt, key_file: n1.key, client_auth_type: RequestClientCert,"
                        + " cipher_suites: [TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384]}\n");
        ClusterNode node = run.cluster()
                .nodes(1)
                .flags("--web.config.file=" + webConfig)
                .build()
                .node("n1");
        startAndAwaitReady(node);

        assertThat(negotiateCipher(node.address().http(), CHACHA20 + ":" + AES)).contains("Cipher is " + AES);
    }

    private static void startAndAwaitReady(ClusterNode node) throws Exception {
        node.start();
        Await.until("the node is ready", () -> node.log().lines().stream().anyMatch(line -> line.contains("is ready")));
    }
}
