package dev.quorumgate.clustertests.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Certificates;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.NodeAddress;
import dev.quorumgate.clustertests.harness.NodeProcess;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.programs.ClientSettings;
import dev.quorumgate.clustertests.harness.programs.ClientTools;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Goal: common client libraries can push to a node with TLS and basic auth, and report a wrong password. */
@ClusterTest
class SecuredClientsTest {
    /** A web configuration with TLS and the user alice, whose password is "secret". */
    private static final String WEB_CONFIG = """
            tls_server_config: {cert_file: node.crt, key_file: node.key}
            basic_auth_users:
              alice: $2y$08$FLJh5iU8hlHFWClewr2ptu5SmVZW629AzzWl/KhzBP7aq3.lwLci2
            """;

    @SuppressWarnings("NullAway.Init") // set in @BeforeAll
    private static ClientSettings alice;

    @SuppressWarnings("NullAway.Init") // set in @BeforeAll
    private static ClientSettings mallory;

    private enum Client {
        CURL("curl_metric{instance=\"\",job=\"curl\"} 1") {
            @Override
            Shell.Result push(ClientSettings access) throws Exception {
                return ClientTools.runShell(
                        access,
                        "echo 'curl_metric 1' | curl -sSf -u \"$CREDENTIALS\" --data-binary @- $URL/metrics/job/curl");
            }
        },
        PYTHON("py_duration_seconds_sum{") {
            @Override
            Shell.Result push(ClientSettings access) throws Exception {
                return ClientTools.runPythonClient("python", access, "push");
            }
        },
        NEWEST_PYTHON("py_duration_seconds_sum{") {
            @Override
            Shell.Result push(ClientSettings access) throws Exception {
                return ClientTools.runPythonClient("python-new", access, "push");
            }
        },
        NODE("node_requests_total{") {
            @Override
            Shell.Result push(ClientSettings access) throws Exception {
                return ClientTools.runNodeJsClient(access, "push");
            }
        },
        GO("go_last_success{") {
            @Override
            Shell.Result push(ClientSettings access) throws Exception {
                return ClientTools.runGoClient(access, "protobuf", "push");
            }
        },
        JAVA_EXPORTER("java_last_success{") {
            @Override
            Shell.Result push(ClientSettings access) throws Exception {
                return ClientTools.runJavaClient("exporter", "Exporter", access, "PROMETHEUS_PROTOBUF", "push");
            }
        },
        OLD_JAVA_CLIENT("simple_records_total{") {
            @Override
            Shell.Result push(ClientSettings access) throws Exception {
                return ClientTools.runJavaClient("simpleclient", "Simpleclient", access, "push");
            }
        };

        private final String seriesPrefix;

        /** Creates a client whose successful push adds a scrape line with the given prefix. */
        Client(String seriesPrefix) {
            this.seriesPrefix = seriesPrefix;
        }

        abstract Shell.Result push(ClientSettings access) throws Exception;
    }

    @BeforeAll
    static void startNode(TestRun run) throws Exception {
        Path directory = run.directory("web");
        Certificates.create(directory, "node");
        Path config = Files.writeString(directory.resolve("web.yml"), WEB_CONFIG);
        NodeAddress address = NodeAddress.onLoopback();
        NodeProcess node = run.newNode(
                "n1",
                List.of(
                        "--web.listen-address=" + address.http(),
                        "--cluster.listen-address=" + address.raft(),
                        "--admin.listen-address=" + address.admin(),
                        "--storage.path=" + run.directory("data"),
                        "--web.config.file=" + config,
                        "--web.enable-admin-api"));
        node.start();
        String url = "https://" + address.http();
        alice = ClientSettings.withTlsAndAuth(url, directory.resolve("ca.crt"), "alice:secret");
        mallory = ClientSettings.withTlsAndAuth(url, directory.resolve("ca.crt"), "alice:guessed");
        Await.until("the node is ready", () -> curl("/-/ready").succeeded());
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource
    void pushSucceedsOnlyWithCorrectPassword(Client client) throws Exception {
        assertThat(curl("/api/v1/admin/wipe", "-X", "PUT").succeeded()).isTrue();

        Shell.Result refused = client.push(mallory);
        assertThat(refused.succeeded()).isFalse();
        assertThat(refused.output()).contains("401");
        assertThat(curl("/metrics?collect[]=pushed").output()).doesNotContain(client.seriesPrefix);

        Shell.Result pushed = client.push(alice);
        assertThat(pushed.succeeded()).as(pushed.output()).isTrue();
        assertThat(curl("/metrics?collect[]=pushed").output().lines())
                .anyMatch(line -> line.startsWith(client.seriesPrefix));
    }

    private static Shell.Result curl(String path, String... options) throws Exception {
        return ClientTools.runShell(
                alice, "curl -sSfg -u \"$CREDENTIALS\" " + String.join(" ", options) + " \"$URL" + path + "\"");
    }
}
