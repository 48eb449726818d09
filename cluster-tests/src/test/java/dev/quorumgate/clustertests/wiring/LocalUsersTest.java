package dev.quorumgate.clustertests.wiring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Goal: the loopback ports of a node without certificates give other local users no more than its HTTP port does.
 *
 * <p>Method: each rejection has a control from a user who is admitted. A caller is a prefix for a command line.
 */
@ClusterTest
class LocalUsersTest {
    private static final int NO_QUORUM = 5;
    private static final String REJECTED = "only root and the node's own user may use this port, because ";
    private static final String PASSWORDS =
            "basic_auth_users: {etl: $2y$08$FLJh5iU8hlHFWClewr2ptu5SmVZW629AzzWl/KhzBP7aq3.lwLci2}";
    private static final String ACCESS = "access: [{user: '*', may: [push, scrape]}]\n";
    private static final List<String> ROOT = List.of();

    /** The capability lets this user read the build. */
    private static final List<String> OTHER =
            List.of("setpriv", "--reuid=4242", "--inh-caps=+dac_override", "--ambient-caps=+dac_override");

    /** Like the image in a rootless container: its user is 65534, and so appears every account that is not mapped. */
    private static final List<String> CONTAINER = List.of("unshare", "--map-user=65534", "--map-group=65534");

    private TestRun run;

    @BeforeEach
    void requireRoot(TestRun testRun) {
        run = testRun;
        assumeTrue(
                Shell.isOnPath("setpriv") && System.getProperty("user.name").equals("root"),
                "skipped: calling as another user needs root and the program 'setpriv'");
    }

    @Test
    void otherUsersAreAdmittedOnlyWhileHttpIsOpen() throws Exception {
        Path web = write("web.yml", "{}");
        TestCluster cluster =
                run.cluster().nodes(2).flags("--web.config.file=" + web).build();
        ClusterNode node = cluster.node("n1");
        node.start();
        node.log().awaitMessage("bootstrap is waiting for n2");
        for (Shell.Result result : List.of(runAsOther(node, "doctor"), runAsOther(node, "health", "--wait=1s"))) {
            assertThat(result.exitCode()).as(result.output()).isEqualTo(NO_QUORUM);
            assertThat(result.output()).contains("bootstrap is waiting for n2");
        }
        // The cluster may have access rules that this node does not know yet.
        assertThat(callAdminPort(node, OTHER)).contains("grpc-status: 14");
        assertThat(callAdminPort(node, ROOT)).contains("grpc-status: 0");
        cluster.startAll();
        cluster.awaitAllReady();
        assertAdmitted(node, OTHER);

        InProcessCli.of(node).applyRules(run, ACCESS);
        Await.untilAsserted("the rules close the ports", () -> assertRejected(node, "the cluster has access rules"));
        assertAdmitted(node, ROOT);
        InProcessCli.of(node).applyRules(run, "rules: []");
        Await.untilAsserted("the ports are open again", () -> assertAdmitted(node, OTHER));

        write("web.yml", PASSWORDS);
        Await.untilAsserted(
                "passwords close the ports", () -> assertRejected(node, "the node authenticates HTTP clients"));
        assertAdmitted(node, ROOT);
    }

    @Test
    void startingNodeIsClosedByItsPendingRules() throws Exception {
        ClusterNode node = run.cluster()
                .nodes(2)
                .flags("--rules.file=" + write("rules.yml", ACCESS))
                .build()
                .node("n1");
        node.start();
        node.log().awaitMessage("bootstrap is waiting for n2");

        assertThat(callAdminPort(node, OTHER))
                .contains("grpc-status: 16", REJECTED + "its rules file has access rules");
        assertThat(callAdminPort(node, ROOT)).contains("grpc-status: 0");
    }

    /** The members cannot identify each other either, but must still form an open cluster. */
    @Test
    void unmappedAccountsDoNotPassForTheUserOfAContainer() throws Exception {
        assumeTrue(Shell.run(List.of("unshare", "--user", "true")).succeeded(), "skipped: no user namespaces");
        TestCluster cluster = run.cluster()
                .nodes(2)
                .commandPrefix("n1", CONTAINER)
                .commandPrefix("n2", CONTAINER)
                .flags("--web.config.file=" + write("web.yml", "{}"))
                .start();
        ClusterNode node = cluster.node("n1");
        assertAdmitted(node, OTHER);

        write("web.yml", PASSWORDS);

        Await.untilAsserted(
                "passwords close the ports",
                () -> assertRejected(node, "the node authenticates HTTP clients; its user namespace hides"));
        assertAdmitted(
                node,
                List.of(
                        "nsenter",
                        "--user",
                        "--preserve-credentials",
                        "--target=" + node.process().pid()));
    }

    private Shell.Result runAsOther(ClusterNode node, String... arguments) throws Exception {
        List<String> cli = Cli.of(run, List.of()).buildCommand(arguments);
        return Shell.run(Stream.of(OTHER, cli, InProcessCli.of(node).flags())
                .flatMap(List::stream)
                .toList());
    }

    private static void assertRejected(ClusterNode node, String reason) throws Exception {
        assertThat(callBothPorts(node, OTHER))
                .allSatisfy(response -> assertThat(response).contains("grpc-status: 16", REJECTED + reason));
    }

    private static void assertAdmitted(ClusterNode node, List<String> caller) throws Exception {
        assertThat(callBothPorts(node, caller))
                .allSatisfy(response ->
                        assertThat(response).contains("grpc-status").doesNotContain(REJECTED, "grpc-status: 14"));
    }

    private static List<String> callBothPorts(ClusterNode node, List<String> caller) throws Exception {
        return List.of(
                callAdminPort(node, caller),
                call(node.address().raft() + "/ratis.grpc.RaftServerProtocolService/requestVote", caller));
    }

    private static String callAdminPort(ClusterNode node, List<String> caller) throws Exception {
        return call(node.address().admin() + "/quorumgate.admin.v1.AdminService/Status", caller);
    }

    /** Sends an empty gRPC request with curl, which starts faster than the CLI. Returns the headers. */
    private static String call(String method, List<String> caller) throws Exception {
        String curl = "curl -q -s -m 30 --noproxy * --http2-prior-knowledge -D - -o /dev/null"
                + " -H content-type:application/grpc -H te:trailers --data-binary @- http://" + method;
        return Shell.run(
                        Stream.concat(caller.stream(), Stream.of(curl.split(" ")))
                                .toList(),
                        Map.of(),
                        "\0\0\0\0\0")
                .output();
    }

    private Path write(String name, String text) throws IOException {
        return Files.writeString(run.directory("files").resolve(name), text);
    }
}
