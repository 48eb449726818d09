package dev.quorumgate.clustertests.wiring;

import static dev.quorumgate.clustertests.wiring.Nodes.requireOk;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Goal: an operator learns which senders are locked out, and why a node locks out everybody.
 *
 * <p>Method: two members, of which only the first has a user.
 */
@ClusterTest
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LockoutsTest {
    private static final String USER = ": {etl: $2y$08$FLJh5iU8hlHFWClewr2ptu5SmVZW629AzzWl/KhzBP7aq3.lwLci2}";

    private ClusterNode secured;
    private ClusterNode open;
    private Path openConfig;

    @BeforeAll
    void startNodes(TestRun run) throws Exception {
        Path users = Files.writeString(run.directory("web").resolve("n1.yml"), "basic_auth_users" + USER);
        openConfig = Files.writeString(run.directory("web").resolve("n2.yml"), "{}");
        TestCluster cluster = run.cluster()
                .nodes(2)
                .nodeFlags("n1", "--web.config.file=" + users)
                .nodeFlags("n2", "--web.config.file=" + openConfig)
                .start();
        secured = cluster.node("n1");
        open = cluster.node("n2");
    }

    @Test
    void listsPushWithoutPasswordUnlessAnotherMemberReceivesItsRetry() throws Exception {
        Gateway withPassword = Gateway.withTlsAndAuth(URI.create(open.gateway().url()), "etl:secret");

        assertThat(secured.gateway().push("/job/retries", "m 1\n").status()).isEqualTo(401);
        requireOk(withPassword.push("/job/retries", "m 1\n"));
        assertThat(secured.gateway().push("/job/forgotten", "m 1\n").status()).isEqualTo(401);

        Await.untilAsserted(
                "only the sender without a password is listed",
                () -> assertThat(InProcessCli.of(open)
                                .runChecked("job", "refused")
                                .out())
                        .containsPattern("forgotten .* 127.0.0.1:\\d+ +n1 +401")
                        .doesNotContain("retries"));
    }

    @Test
    void nodeWithTypoInItsFirstUserIsNotReadyAndDoctorSaysWhy() throws Exception {
        Files.writeString(openConfig, "basic_auth_user" + USER);
        try {
            Await.untilAsserted(
                    "doctor names the effect and the cause",
                    () -> assertThat(
                                    InProcessCli.of(secured).run("doctor").out().replaceAll("\\s+", " "))
                            .contains("rejects all pushes and scrapes", "'basic_auth_user' is unknown"));
            assertThat(open.gateway().get("/-/ready").text()).contains("--web.config.file");
            assertThat(open.gateway().scrape().status()).isEqualTo(503);
        } finally {
            Files.writeString(openConfig, "{}");
        }
        TestCluster.awaitReady(open);
    }
}
