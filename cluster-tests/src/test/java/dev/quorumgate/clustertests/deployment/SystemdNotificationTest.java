package dev.quorumgate.clustertests.deployment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.NodeProcess;
import dev.quorumgate.clustertests.harness.Program;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Goal: a node notifies systemd when {@code systemctl start} may return, and reports what the node is waiting for.
 *
 * <p>Method: a datagram socket stands in for systemd's notification socket. One member of three starts before the other
 * two.
 */
@ClusterTest
class SystemdNotificationTest {
    /** A Python script that stands in for systemd, and prints each notification datagram to standard output. */
    private static final String LISTENER_SCRIPT = """
            import socket, sys
            listener = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
            listener.bind(sys.argv[1])
            print("listening", flush=True)
            while True:
                print(listener.recv(4096).decode().replace("\\n", " "), flush=True)
            """;

    @Test
    void notifiesReadyDuringBootstrapButAwaitsQuorumOnRestart(TestRun run) throws Exception {
        assumeTrue(
                Shell.isOnPath("systemd-notify"), "skipped: the program 'systemd-notify' (Debian: systemd) is missing");
        assumeTrue(Shell.isOnPath("python3"), "skipped: the program 'python3' is missing");
        // A Unix socket path is limited to about 100 characters.
        Path directory = Files.createTempDirectory("notify");
        Path socket = directory.resolve("socket");
        run.addCleanup(() -> {
            Files.deleteIfExists(socket);
            Files.delete(directory);
        });
        NodeProcess listener = run.newProcess("listener", List.of("python3", "-c", LISTENER_SCRIPT, socket.toString()));
        listener.start();
        listener.log().awaitMessage("listening");
        TestCluster cluster = run.cluster()
                .program(temporary -> withNotifySocket(socket, Program.QUORUMGATE.command(temporary)))
                .build();

        ClusterNode first = cluster.node("n1");
        first.start();
        first.log().awaitMessage("bootstrap is waiting for");
        listener.log().awaitMessage("READY=1 STATUS=bootstrap is waiting for");

        cluster.startAll();
        listener.log().awaitMessage("READY=1 STATUS=node n1, one of 3");
        first.log().awaitMessage("is ready");

        for (ClusterNode node : cluster.allNodes()) {
            node.kill();
        }
        int linesBefore = listener.log().lines().size();
        first.start();
        listener.log().awaitMessage("STATUS=not ready yet");
        assertThat(listener.log().lines().stream().skip(linesBefore))
                .as("a member without a majority")
                .noneMatch(line -> line.contains("READY"));
    }

    private static List<String> withNotifySocket(Path socket, List<String> command) {
        return Stream.concat(Stream.of("env", "NOTIFY_SOCKET=" + socket), command.stream())
                .toList();
    }
}
