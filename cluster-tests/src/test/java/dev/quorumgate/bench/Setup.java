package dev.quorumgate.bench;

import dev.quorumgate.clustertests.harness.Build;
import java.nio.file.Path;
import java.util.List;

/**
 * How the nodes of a column are started.
 *
 * @param home the directory of an unpacked package
 * @param prefix precedes the command of each node
 */
record Setup(String title, Path home, List<String> prefix) {
    /** Where {@code scripts/bench} has unpacked the package of this checkout. */
    private static final Path PACKAGED = Build.root().resolve("target/bench");

    static final Setup DEFAULT = new Setup("burst", PACKAGED, List.of());
    static final Setup THROUGHPUT = new Setup("throughput", PACKAGED, List.of("env", "QUORUMGATE_PROFILE=throughput"));
    static final Setup WITHOUT_CACHE =
            new Setup("burst, no cache", PACKAGED, List.of("env", "QUORUMGATE_CLASS_ARCHIVE=false"));
    static final List<Setup> ALL = List.of(DEFAULT, THROUGHPUT, WITHOUT_CACHE);

    /** Returns the same setup for the package of another version. */
    Setup of(Path baseline) {
        return new Setup(title + ", baseline", baseline, prefix);
    }

    Path launcher() {
        return home.resolve("bin/quorumgate");
    }

    /** Returns the column heading for this number of nodes. */
    String column(int nodes) {
        return (nodes == 1 ? "1 node, " : nodes + " nodes, ") + title;
    }
}
