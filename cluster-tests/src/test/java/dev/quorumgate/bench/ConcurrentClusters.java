package dev.quorumgate.bench;

import dev.quorumgate.clustertests.harness.TestRun;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Clusters that run at the same time, so that a benchmark can measure them in alternating rounds. */
final class ConcurrentClusters implements AutoCloseable {
    private final List<TestRun> runs = new ArrayList<>();

    /** Starts a cluster of each setup, and returns them by column heading. The caller may add to the map. */
    Map<String, BenchSubject> start(List<NodeSetup> setups, int nodes) throws IOException, InterruptedException {
        Map<String, BenchSubject> subjects = new LinkedHashMap<>();
        for (NodeSetup setup : setups) {
            subjects.put(setup.columnTitle(nodes), QuorumgateSubject.start(newRun(), nodes, setup));
        }
        return subjects;
    }

    /**
     * Creates a {@code TestRun} that owns the directory and processes of an additional cluster, and is closed with this
     * object.
     */
    TestRun newRun() {
        TestRun run = new TestRun(Path.of("bench/side-" + runs.size()));
        runs.add(run);
        return run;
    }

    @Override
    public void close() {
        for (TestRun run : runs) {
            run.close();
        }
    }
}
