package dev.quorumgate.clustertests.wiring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.TestRun;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.util.List;
import java.util.stream.Stream;

/**
 * Runs CLI commands in the test's JVM, because a process per command would cost more than the nodes.
 *
 * @param flags the flags to append to each command
 */
public record InProcessCli(List<String> flags) {
    /** For commands that need no running node. */
    public static final InProcessCli OFFLINE = new InProcessCli(List.of());

    public static InProcessCli of(ClusterNode node) {
        return new InProcessCli(List.of("--endpoints=" + node.address().admin(), "--timeout=" + Cli.TIMEOUT));
    }

    /** Runs a command without checking its exit code. Arguments such as paths and nodes are converted to strings. */
    public Cli.Result run(Object... arguments) {
        List<String> line = Stream.concat(Stream.of(arguments).map(String::valueOf), flags.stream())
                .toList();
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int exitCode = dev.quorumgate.admin.cli.Cli.run(line, new PrintWriter(out), new PrintWriter(err));
        return new Cli.Result(exitCode, out.toString(), err.toString());
    }

    public Cli.Result runChecked(Object... arguments) {
        Cli.Result result = run(arguments);
        assertThat(result.exitCode()).as("%s: %s", List.of(arguments), result).isZero();
        return result;
    }

    public void applyRules(TestRun run, String yaml) throws IOException {
        runChecked(
                "rules",
                "apply",
                "--yes",
                Files.writeString(run.directory("rules").resolve("rules.yml"), yaml));
    }

    String clusterId() {
        return runChecked("status", "-o", "json").json().get("cluster_id").getAsString();
    }
}
