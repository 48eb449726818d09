package dev.quorumgate.bench;

import dev.quorumgate.clustertests.harness.Build;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * The package and environment with which benchmarked nodes start. Each setup is one column of a result table.
 *
 * @param home the directory of an unpacked package
 * @param prefix the arguments prepended to each node's command line
 */
record NodeSetup(String title, Path home, List<String> prefix) {
    /** The directory into which {@code scripts/bench} unpacks the package built from this checkout. */
    private static final Path PACKAGED = Build.root().resolve("target/bench");

    static final NodeSetup DEFAULT = new NodeSetup("default", PACKAGED, List.of());
    static final NodeSetup BURST = new NodeSetup("burst", PACKAGED, List.of("env", "QUORUMGATE_PROFILE=burst"));
    static final NodeSetup WITHOUT_CACHE =
            new NodeSetup("no cache", PACKAGED, List.of("env", "QUORUMGATE_CLASS_ARCHIVE=false"));

    static final List<NodeSetup> ALL = List.of(DEFAULT, BURST, WITHOUT_CACHE);

    NodeSetup withVariable(String assignment) {
        return new NodeSetup(
                title,
                home,
                Stream.concat(prefix.stream(), Stream.of("env", assignment)).toList());
    }

    /** Returns a copy of this setup that runs the baseline version's package. */
    NodeSetup forBaseline(Path baseline) {
        return new NodeSetup(title + ", baseline", baseline, prefix);
    }

    Path launcher() {
        return home.resolve("bin/quorumgate");
    }

    String columnTitle(int nodes) {
        return (nodes == 1 ? "1 node, " : nodes + " nodes, ") + title;
    }
}
