package dev.quorumgate.bench;

import dev.quorumgate.clustertests.harness.TestRun;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Loads a new cluster beside processes that use all CPU time that they can get. A starved compiler thread delays the
 * JVM's safepoints, and with them the Raft heartbeats.
 */
record NeighborsBench(BenchPlan plan, List<NodeSetup> setups) {
    private static final int BUSY_LOOPS = 4;
    private static final double LOAD_SECONDS = 90;
    private static final Pattern SAFEPOINT_WAIT = Pattern.compile("Reaching safepoint: (\\d+) ns");

    Table run() throws IOException, InterruptedException {
        String[] columns = setups.stream().map(setup -> setup.columnTitle(3)).toArray(String[]::new);
        Table table = new Table(columns[columns.length - 1], columns);
        for (NodeSetup setup : setups) {
            try (TestRun run = new TestRun(Path.of("bench/neighbors"))) {
                measure(run, setup, table);
            }
        }
        return table;
    }

    private void measure(TestRun run, NodeSetup setup, Table table) throws IOException, InterruptedException {
        Path logs = run.directory("safepoints");
        QuorumgateSubject nodes = QuorumgateSubject.startCold(
                run, 3, setup.withVariable("QUORUMGATE_JAVA_OPTS=-Xlog:safepoint:file=" + logs.resolve("%p.log")));
        double firstTerm = readTerm(nodes);
        for (int loop = 0; loop < BUSY_LOOPS; loop++) {
            run.newProcess("busy-" + loop, List.of("sh", "-c", "while :; do :; done"))
                    .start();
        }
        PushLoad.Result result = plan.saturate(nodes, LOAD_SECONDS);
        String column = setup.columnTitle(3);
        table.add("pushes/s beside " + BUSY_LOOPS + " busy loops", column, result.perSecond());
        table.add("maximum latency, s", column, result.latencies().getMaxValue() / 1e6);
        table.add("longest wait for a safepoint, ms", column, findLongestSafepointWaitNanos(logs) / 1e6);
        table.addToSum("elections", column, readTerm(nodes) - firstTerm);
    }

    private static double readTerm(QuorumgateSubject nodes) throws IOException, InterruptedException {
        return nodes.cluster().node("n1").gateway().nodeMetrics().valueOf("quorumgate_raft_term");
    }

    private static long findLongestSafepointWaitNanos(Path logs) throws IOException {
        long longest = 0;
        try (DirectoryStream<Path> files = Files.newDirectoryStream(logs)) {
            for (Path file : files) {
                for (Matcher wait = SAFEPOINT_WAIT.matcher(Files.readString(file)); wait.find(); ) {
                    longest = Math.max(longest, Long.parseLong(wait.group(1)));
                }
            }
        }
        return longest;
    }
}
