package dev.quorumgate.clustertests.deployment;

import static dev.quorumgate.clustertests.harness.shipped.Machines.BALANCER;
import static dev.quorumgate.clustertests.harness.shipped.Machines.OPERATOR;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorumgate.clustertests.harness.NodeProcess;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.shipped.Machines;
import dev.quorumgate.clustertests.harness.shipped.Procedure;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The cluster that the manual starts and that its other pages assume, with one method for each step of "Start a cluster". */
final class ManualCluster {
    static final List<String> HOSTS = List.of("host1", "host2", "host3");

    private final Machines machines;
    private final String furtherFlags;
    private final Map<String, NodeProcess> nodes = new HashMap<>();
    private final Procedure start;
    private final String line;

    /** Takes the first step, which creates the certificates. {@code furtherFlags} are added to each line that starts a member. */
    ManualCluster(Machines machines, String furtherFlags) throws IOException, InterruptedException {
        this.machines = machines;
        this.furtherFlags = furtherFlags;
        this.start = new Procedure(machines, "docs/clustering.md", "Start a cluster");
        String next = start.take();
        for (; !next.startsWith("quorumgate serve"); next = start.take()) {
            machines.require(OPERATOR, next);
        }
        this.line = next;

        Procedure settings = new Procedure(machines, "docs/operating.md", "Operating Quorumgate");
        settings.next(OPERATOR);
        String onAMember = settings.take();
        settings.end();
        for (String host : HOSTS) {
            machines.require(host, onAMember);
        }
    }

    /** The line that starts each member. */
    String line() {
        return line;
    }

    /** Starts all members with the same line. */
    void serveAll(String sameLine) throws IOException {
        for (String host : HOSTS) {
            serve(host, sameLine);
        }
    }

    NodeProcess serve(String host, String command) throws IOException {
        NodeProcess node = machines.start(host, command + furtherFlags);
        nodes.put(host, node);
        return node;
    }

    /** The process that was started last on a machine. */
    NodeProcess node(String host) {
        return Objects.requireNonNull(nodes.get(host));
    }

    /** Waits until the members that were started are healthy. */
    void check() throws IOException, InterruptedException {
        start.next(OPERATOR);
        start.next(OPERATOR);
    }

    /** Starts HAProxy after {@link #check}, and returns the output of the first push and scrape. */
    String balance() throws IOException, InterruptedException {
        assumeTrue(Shell.has("haproxy"), "skipped: the program 'haproxy' is missing");
        start.next(BALANCER);
        machines.start(BALANCER, start.take());
        machines.awaitReady(BALANCER);
        return start.rest(OPERATOR);
    }
}
