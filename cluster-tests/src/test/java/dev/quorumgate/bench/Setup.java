package dev.quorumgate.bench;

import java.util.List;

/** How the launcher of the package starts the nodes. */
enum Setup {
    DEFAULT("burst", List.of()),
    THROUGHPUT("throughput", List.of("env", "QUORUMGATE_PROFILE=throughput")),
    WITHOUT_CACHE("burst, no cache", List.of("env", "QUORUMGATE_CLASS_ARCHIVE=false"));

    private final String title;

    @SuppressWarnings("ImmutableEnumChecker") // List.of
    private final List<String> prefix;

    Setup(String title, List<String> prefix) {
        this.title = title;
        this.prefix = prefix;
    }

    /** The head of the column for so many nodes. */
    String column(int nodes) {
        return (nodes == 1 ? "1 node, " : nodes + " nodes, ") + title;
    }

    /** What stands before the command of each node. */
    List<String> prefix() {
        return prefix;
    }
}
