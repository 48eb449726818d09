package dev.quorumgate.bench;

import dev.quorumgate.clustertests.harness.Build;
import java.nio.file.Path;
import java.util.List;

/**
 * The package and environment with which benchmarked nodes start. Each setup is one column of a result table.
 *
 * @param home the directory of an unpacked package
 * @param prefix the arguments prepended to each node's command line
 */
record NodeSetup(String title, Path home, List<String> prefix) {
    /** The directory into which {@code scripts/bench} unpacks the package built from this checkout. */
    private static final Path PACKAGED = Build.root().resolve("target/bench");

    static final NodeSetup DEFAULT = new NodeSetup("burst", PACKAGED, List.of());
    static final NodeSetup THROUGHPUT =
            new NodeSetup("throughput", PACKAGED, List.of("env", "QUORUMGATE_PROFILE=throughput"));
    static final NodeSetup WITHOUT_CACHE =
            new NodeSetup("burst, no cache", PACKAGED, List.of("env", "QUORUMGATE_CLASS_ARCHIVE=false"));
    static final List<NodeSetup> ALL = List.of(DEFAULT, THROUGHPUT, WITHOUT_CACHE);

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
