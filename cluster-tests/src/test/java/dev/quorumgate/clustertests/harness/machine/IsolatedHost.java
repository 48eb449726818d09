package dev.quorumgate.clustertests.harness.machine;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestRun;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A network namespace with only a loopback interface. All ports are free in the namespace, including the default ports
 * of scripts and flags. Needs root and iproute2.
 */
public final class IsolatedHost {
    private static final AtomicInteger count = new AtomicInteger();

    private final String namespace;

    private IsolatedHost(String namespace) {
        this.namespace = namespace;
    }

    /** Creates a namespace that is deleted after the test, or skips the test if namespaces are unavailable. */
    public static IsolatedHost create(TestRun run) throws IOException, InterruptedException {
        IsolatedHost host =
                new IsolatedHost("qg" + ProcessHandle.current().pid() + "-lonely" + count.incrementAndGet());
        assumeTrue(Shell.isOnPath("ip"), "skipped: the program 'ip' (Debian: iproute2) is missing");
        Shell.Result created = Shell.run(List.of("ip", "netns", "add", host.namespace));
        assumeTrue(
                created.succeeded(),
                "skipped: no network namespaces can be made here, that needs root: "
                        + created.output().strip());
        run.addCleanup(() -> Shell.runChecked(List.of("ip", "netns", "del", host.namespace)));
        Shell.runChecked(List.of("ip", "-n", host.namespace, "link", "set", "lo", "up"));
        return host;
    }

    /** Returns the prefix that runs a command in the namespace. */
    public List<String> commandPrefix() {
        return List.of("ip", "netns", "exec", namespace);
    }

    /** Kills all processes in the namespace. */
    public void killAll() throws IOException, InterruptedException {
        Shell.runChecked(List.of("bash", "-c", "ip netns pids " + namespace + " | xargs -r kill -9"));
    }

    /** Runs a bash command in the namespace. */
    public Shell.Result runShell(String line, Map<String, String> environment)
            throws IOException, InterruptedException {
        return Shell.run(
                List.of("ip", "netns", "exec", namespace, "bash", "-c", "set -o pipefail\n" + line), environment, "");
    }
}
