package dev.quorumgate.clustertests.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Build;
import dev.quorumgate.clustertests.harness.Certificates;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.NodeAddress;
import dev.quorumgate.clustertests.harness.NodeProcess;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.programs.Prometheus;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: a node with {@code --web.config.file} serves only authorized clients, with curl and Prometheus configured as
 * for a secured Pushgateway. The node's certificate can be replaced without a restart.
 *
 * <p>Method: start a real node with TLS, basic auth and client certificates. curl pushes, and a real Prometheus
 * scrapes.
 */
@ClusterTest
class WebConfigTest {
    /** A web configuration with mutual TLS and the user alice, whose password is "secret". */
    private static final String WEB_CONFIG = """
            tls_server_config:
              cert_file: tls.crt
              key_file: tls.key
              client_auth_type: RequireAndVerifyClientCert
              client_ca_file: ca.crt
            basic_auth_users:
              alice: $2y$08$FLJh5iU8hlHFWClewr2ptu5SmVZW629AzzWl/KhzBP7aq3.lwLci2
            """;

    @Tag("long")
    @Test
    void servesOnlyAuthorizedClients(TestRun run) throws Exception {
        assumeTrue(Shell.isOnPath("curl"), "skipped: the program 'curl' is missing");
        Path directory = run.directory("web");
        Certificates.create(directory, "first", "second", "client");
        useCertificate("first", directory);
        Path config = Files.writeString(directory.resolve("web.yml"), WEB_CONFIG);
        NodeAddress address = NodeAddress.onLoopback();
        NodeProcess node = run.newNode(
                "n1",
                List.of(
                        "--web.listen-address=" + address.http(),
                        "--cluster.listen-address=" + address.raft(),
                        "--admin.listen-address=" + address.admin(),
                        "--storage.path=" + run.directory("data"),
                        "--web.config.file=" + config));
        node.start();
        Await.until(
                "the node is ready",
                () -> curl(directory, address, "/-/ready", "-u", "alice:secret").equals("OK 200"));

        assertThat(curl(directory, address, "/metrics/job/a", "-u", "alice:secret", "--data-binary", "m 1\n"))
                .isEqualTo(" 200");
        assertThat(curl(directory, address, "/metrics/job/a", "-u", "alice:wrong", "--data-binary", "m 2\n"))
                .isEqualTo("Unauthorized\n 401");
        assertThat(Shell.run(List.of("curl", "-sk", "https://" + address.http() + "/-/ready"))
                        .succeeded())
                .as("without a certificate")
                .isFalse();

        Prometheus prometheus = Prometheus.startWithSettings(
                run,
                address.http(),
                List.of(
                        "    scheme: https",
                        "    basic_auth: {username: alice, password: secret}",
                        "    tls_config: {ca_file: FOLDER/ca.crt, cert_file: FOLDER/client.crt, key_file: FOLDER/client.key}"
                                .replace("FOLDER", directory.toString())));
        prometheus.awaitAllTargetsUp();
        assertThat(prometheus.queryValue("m{job=\"a\"}")).isEqualTo(1);

        useCertificate("second", directory);
        Await.until(
                "the new certificate is shown",
                () -> Shell.run(List.of(
                                "bash",
                                "-c",
                                "openssl s_client -connect " + address.http() + " </dev/null 2>&1 | grep subject="))
                        .output()
                        .contains("second"));
        assertThat(curl(directory, address, "/-/ready", "-u", "alice:secret")).isEqualTo("OK 200");

        node.kill();
        node.start();
        Await.until(
                "the node is ready again",
                () -> curl(directory, address, "/-/ready", "-u", "alice:secret").equals("OK 200"));
        assertThat(curl(directory, address, "/metrics?collect[]=pushed", "-g", "-u", "alice:secret"))
                .contains("m{instance=\"\",job=\"a\"} 1\n");
        assertThat(node.log().linesSinceStartup())
                .anyMatch(line -> line.contains("TLS is enabled.") && line.contains("http2=true"))
                .noneMatch(line -> line.contains("secret") || line.contains("$2y$"));
        assertThat(node.stop()).isZero();
    }

    @Tag("long")
    @Test
    void pingWithDocumentedCurlConfigWorksAfterPasswordReset(TestRun run) throws Exception {
        assumeTrue(Shell.isOnPath("htpasswd"), "skipped: the program 'htpasswd' is missing");
        Path directory = run.directory("web");
        Certificates certificates = Certificates.create(directory, "tls");
        Path config = writePassword(directory, "forgotten");
        ClusterNode node = run.cluster()
                .nodes(1)
                .flags("--web.config.file=" + config)
                .build()
                .node("n1");
        node.start();
        Path curlFile = Files.writeString(
                directory.resolve("quorumgate.curl"),
                Files.readString(Build.root().resolve("docs/jobs.md"))
                        .split("# With TLS and a password\n", 2)[1]
                        .split("```(text)?\n", 3)[1]
                        .replaceFirst("url = .*\n", "")
                        .replace("/etc/ssl/gateway-ca.crt", certificates.ca().toString()));
        URI url = URI.create("https://" + node.address().http());
        List<String> ping = List.of("curl", "-fsS", "-K", curlFile.toString(), url + "/ping/job/backup/3");
        Await.until(
                "the new password is rejected", () -> Shell.run(ping).output().contains("error: 401"));

        writePassword(directory, "BATCH_PASSWORD");

        Await.until("the new password is accepted", () -> Shell.run(ping).succeeded());
        assertThat(Gateway.withTlsAndAuth(url, "batch:BATCH_PASSWORD")
                        .scrapePushed()
                        .text())
                .contains("quorumgate_last_run_exit_code{instance=\"\",job=\"backup\"} 3\n");
        assertThat(Gateway.withTlsAndAuth(url, "batch:forgotten").scrapePushed().status())
                .isEqualTo(401);
    }

    private static Path writePassword(Path directory, String password) throws Exception {
        String user = Shell.runChecked(List.of("htpasswd", "-nbBC", "10", "batch", password))
                .strip();
        return Files.writeString(directory.resolve("web.yml"), """
                tls_server_config: {cert_file: tls.crt, key_file: tls.key}
                basic_auth_users: {%s}
                """.formatted(user.replace(":", ": ")));
    }

    private static void useCertificate(String name, Path directory) throws IOException {
        for (String extension : List.of(".crt", ".key")) {
            Files.copy(
                    directory.resolve(name + extension),
                    directory.resolve("tls" + extension),
                    StandardCopyOption.REPLACE_EXISTING);
        }
    }

    /** Runs curl with the client certificate, and returns the response body, a space and the status code. */
    private static String curl(Path directory, NodeAddress address, String path, String... options)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                "curl",
                "-s",
                "--http2",
                "--cacert",
                directory.resolve("ca.crt").toString(),
                "--cert",
                directory.resolve("client.crt").toString(),
                "--key",
                directory.resolve("client.key").toString(),
                "-w",
                " %{http_code}"));
        command.addAll(Arrays.asList(options));
        command.add("https://" + address.http() + path);
        return Shell.run(command).output();
    }
}
